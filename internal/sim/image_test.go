//go:build linux && amd64

package sim_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/sim"
)

// libraries finds the files that ldd names.
var libraries = regexp.MustCompile(`/\S+`)

// tree is the file system of an image with a shell and a few programs, and all that they load.
func tree(t *testing.T) *sim.Root {
	t.Helper()
	root := t.TempDir()
	put := func(from, to string) {
		b, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		to = filepath.Join(root, to)
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(to, b, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"sh", "sleep", "cat", "mv", "rm", "touch", "ln", "chmod", "chown", "mkdir", "rmdir", "ls", "id", "readlink", "stat", "truncate", "sync", "cp", "mkfifo"} {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Fatal(err)
		}
		put(path, "/usr/bin/"+name)
		needs, err := exec.Command("ldd", path).Output()
		if err != nil {
			t.Fatal(err)
		}
		for _, lib := range libraries.FindAllString(string(needs), -1) {
			put(lib, lib)
		}
	}
	for name, text := range map[string]string{"etc/passwd": "root:x:0:0::/:/bin/sh\n", "etc/group": "root:x:0:\n"} {
		if err := os.MkdirAll(filepath.Join(root, "etc"), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Symlink("usr/bin", filepath.Join(root, "bin")), os.MkdirAll(filepath.Join(root, "dev", "shm"), 0o755)); err != nil {
		t.Fatal(err)
	}
	return &sim.Root{Dir: root, Owners: map[string]sim.Owner{"/etc/group": {UID: 7, GID: 8, Mode: syscall.S_IFREG | 0o4640}}}
}

// TestInAnImage has the guest do everything on hosts with an image.
func TestInAnImage(t *testing.T) {
	root := tree(t)
	for _, s := range shows {
		t.Run(s.what, func(t *testing.T) {
			dir := room(t, goGuest)
			got, r := runWith(t, dir, sim.Options{Seed: 1}, root, s.what)
			if s.what == "paths" { // it has what the host changes of the image, too
				got = strings.Replace(got, "root ", "", 1)
			}
			if s.want != "" && got != s.want {
				t.Errorf("got %q, want %q", got, s.want)
			}
			if r.Forced > 0 || len(r.Passed) > 0 {
				t.Errorf("stopped by force %d times; passed on: %v", r.Forced, r.Passed)
			}
		})
	}
}

// list returns all that is in a directory, with what it has and how it is.
func list(t *testing.T, dir string) (all []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		content, _ := os.ReadFile(path) // a directory has none
		all = append(all, fmt.Sprintf("%s %v %v %x", path, info.Mode(), info.ModTime(), sha256.Sum256(content)))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestImagesStayAsTheyAre has a host do what it can to its image. It sees that, and nobody else does.
func TestImagesStayAsTheyAre(t *testing.T) {
	root := tree(t)
	before := list(t, root.Dir)
	dir := room(t, goGuest)
	for _, c := range []struct {
		name, script, want string
	}{
		{"write", "cat /etc/passwd; echo more >> /etc/passwd; cat /etc/passwd", "root:x:0:0::/:/bin/sh\nroot:x:0:0::/:/bin/sh\nmore\n"},
		{"cut off", "truncate -s 4 /etc/passwd; cat /etc/passwd; echo; : > /etc/group; stat -c %s /etc/group", "root\n0\n"},
		{"move", "mkdir /a; mv /etc /a/b; ls /a/b; cat /a/b/group; ls /etc", "group\npasswd\nroot:x:0:\nls: cannot access '/etc': No such file or directory\nexit status 2\n"},
		{"remove", "rmdir /etc; rm -r /etc /dev; ls /", "rmdir: failed to remove '/etc': Directory not empty\nbin\nlib\nlib64\nusr\n"},
		{"by a link", "ln /etc/passwd /etc/other; echo x > /etc/other; cat /etc/passwd; ln -s /etc/passwd /l; echo y > /l; cat /etc/other; readlink /l", "x\ny\n/etc/passwd\n"},
		{"by a descriptor", "exec 3< /etc/passwd; echo x > /proc/self/fd/3; cat /etc/passwd; touch -d @5 /proc/self/fd/3; stat -c %Y /etc/passwd", "x\n5\n"},
		{"by a descriptor of a file that was replaced", "exec 3< /etc/passwd 4< /etc/group; : > /etc/new; exec 5< /etc/group; rm /etc/group; echo x > /proc/self/fd/4; echo y > /proc/self/fd/5; cat /etc/group", "y\n"},
		{"out of it", "ls /proc/self/root/etc /../../etc/; ls /proc/self/cwd/etc", "/../../etc/:\ngroup\npasswd\n\n/proc/self/root/etc:\ngroup\npasswd\n" +
			"ls: cannot access '/proc/self/cwd/etc': No such file or directory\nexit status 2\n"},
		{"owners", "stat -c '%u %g %a' /etc/group /etc/passwd; chown 5:6 /etc/passwd; chmod 4711 /etc/passwd; umask 27; mkdir /d; : > /e; stat -c '%u %g %a' /etc/passwd /d /e",
			"7 8 4640\n0 0 644\n5 6 4711\n0 0 750\n0 0 640\n"},
		{"owner of a directory that changes later", ": > /a; chown 5 /etc; : > /etc/a; stat -c %u /etc", "5\n"},
		{"scripts", "echo '#!/bin/sh -e' > /s; echo 'echo $0 $*; false; echo never' >> /s; chmod 755 /s; /s a b; cp /s /t; echo '#! /s' > /u; chmod 755 /u; /u c", "/s a b\n/s /u c\nexit status 1\n"},
		{"itself", "readlink /proc/self/exe; id -u; /bin/none", "/usr/bin/readlink\n0\nsh: 1: /bin/none: not found\nexit status 127\n"},
		{"output", "echo a > /dev/stdout; echo b > /dev/stderr; echo c > /dev/null; echo d > /proc/sys/kernel/hostname", "a\nb\nsh: 1: cannot create /proc/sys/kernel/hostname: Read-only file system\nexit status 2\n"},
		{"nothing of the real machine's", "readlink /proc/self/fd/1 > /l; read l < /l; echo ${l#/}; exec 3>&1 > /dev/null; echo lost > /dev/stdout; echo told >&3", "l\ntold\n"},
	} {
		if got, r := runWith(t, dir, sim.Options{Seed: 1}, root, "scripts", c.script); got != c.want || len(r.Passed) > 0 {
			t.Errorf("%s: got %q, want %q; passed on: %v", c.name, got, c.want, r.Passed)
		}
	}
	if after := list(t, root.Dir); !slices.Equal(before, after) {
		t.Errorf("the image was\n%s\nand is\n%s", strings.Join(before, "\n"), strings.Join(after, "\n"))
	}
}

// TestPowerCutsOfImages looks at what is left of changes that were synced, and of others.
func TestPowerCutsOfImages(t *testing.T) {
	root := tree(t)
	dir := room(t, goGuest)
	seen := map[string]int{}
	for seed := uint64(0); seed < 6 || seed < seedsMost && len(seen) < 3; seed++ {
		got, _ := runWith(t, dir, sim.Options{Seed: seed}, root, "scripts",
			"echo synced > /etc/passwd; mkdir /a; mv /etc/group /a/g; sync; rm /a/g; echo new > /etc/new", "cat /etc/passwd /a/g /etc/new; ls /etc")
		if !strings.HasPrefix(got, "synced\n") || strings.Contains(got, "\ngroup\n") {
			t.Errorf("seed %d: what was synced is gone: %q", seed, got)
		}
		seen[got]++
	}
	if len(seen) < 3 {
		t.Errorf("power cuts left only this: %v", seen)
	}
}

// A power cut takes changes of owners and modes in their order, of the image's files and of the host's own, unless they were synced.
func TestPowerCutsOfOwners(t *testing.T) {
	dir, root := room(t, goGuest), tree(t)
	const change = "echo > /own; sync; chown 5 /etc/passwd; chmod 600 /own; mv /own /moved; chown 6 /moved"
	const look = "stat -c %u /etc/passwd; stat -c %u:%a /own /moved 2> /dev/null; true"
	can := []string{"0\n0:644\n", "5\n0:644\n", "5\n0:600\n", "5\n6:600\n"}
	seen := map[string]bool{}
	for seed := uint64(0); seed < seedsMost && len(seen) < len(can); seed++ {
		got, _ := runWith(t, dir, sim.Options{Seed: seed}, root, "scripts", change, look)
		if seen[got] = true; !slices.Contains(can, got) {
			t.Fatalf("seed %d: got %q, want one of %q", seed, got, can)
		}
		if got, _ := runWith(t, dir, sim.Options{Seed: seed}, root, "scripts", change+"; sync /moved", look); got != can[len(can)-1] {
			t.Fatalf("seed %d: after a sync: got %q", seed, got)
		}
	}
	if len(seen) < len(can) {
		t.Errorf("power cuts left only this: %v", seen)
	}
}
