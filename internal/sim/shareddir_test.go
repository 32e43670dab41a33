//go:build linux && amd64

package sim_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/sim"
)

// TestSharedDirectory has two hosts pass a file to each other, with its owner, while each loses its power and a third goes on.
// What they wrote beside the shared directory is lost, as ever.
func TestSharedDirectory(t *testing.T) {
	root, lost := tree(t), 0
	dir := room(t, goGuest)
	scripts := []string{
		"shared",
		"echo one > /shared/file; chown 5:6 /shared/file; echo x > /own; stat -c '%u %g' /shared/given",
		"cat /shared/file; stat -c '%u %g' /shared/file; echo two >> /shared/file; mv /shared/file /shared/moved; echo x > /own",
		"cat /shared/moved; [ -s /own ] || echo lost; ls /shared",
	}
	const want = "7 8\n[]\none\n5 6\n[]\none\ntwo\n(lost)given\nmoved\n[]\nhello <nil> EOF <nil>\n"
	for seed := uint64(0); seed < 2 || seed < seedsMost && lost == 0; seed++ {
		first, one := runShared(t, dir, root, seed, scripts)
		if got := strings.Replace(first, "lost\n", "", 1); got != strings.Replace(want, "(lost)", "", 1) {
			t.Fatalf("seed %d: got %q, want %q", seed, first, want)
		}
		if strings.Contains(first, "lost\n") {
			lost++
		}
		if second, two := runShared(t, dir, root, seed, scripts); second != first || one.Fingerprint != two.Fingerprint {
			t.Errorf("seed %d: the second run is another: %q and %q", seed, first, second)
		}
	}
	if lost == 0 {
		t.Error("power cuts took nothing of the host's own")
	}
}

// TestPowerCutsOfSharedDirectories cuts the power of the last host that uses one. A file that was not synced is lost, and one that
// was is not.
func TestPowerCutsOfSharedDirectories(t *testing.T) {
	root, dir, lost := tree(t), room(t, goGuest), 0
	for seed := uint64(0); seed < 4 || seed < seedsMost && lost == 0; seed++ {
		switch got, _ := runShared(t, dir, root, seed, []string{
			"scripts", "cd /shared; echo kept > /a; mv /a a; sync a; mv a b; sync .; echo lucky > c", "cd /shared; cat b; [ ! -e c ] || cat c",
		}); got {
		case "kept\n":
			lost++
		case "kept\nlucky\n":
		default:
			t.Errorf("seed %d: got %q", seed, got)
		}
	}
	if lost == 0 {
		t.Error("power cuts took nothing")
	}
}

func TestFixedMount(t *testing.T) {
	got, _ := runShared(t, room(t, goGuest), tree(t), 1, []string{"scripts", "cd /fixed; echo > a; echo > b; rm -f a; mkdir -p /fixed; cat *"})
	if strings.Count(got, "Read-only file system") != 3 || !strings.HasSuffix(got, "\na\n") {
		t.Errorf("got %q", got)
	}
}

// runShared runs the guest on hosts that share a directory.
func runShared(t *testing.T, dir string, root *sim.Root, seed uint64, scripts []string) (string, sim.Result) {
	t.Helper()
	var out strings.Builder
	hosts := []sim.Host{{
		Name: "controller", Dir: dir, Mounts: []sim.Mount{{At: "/sim", Dir: dir}},
		Argv: append([]string{"/sim/guest"}, scripts...), Stdout: &out, Stderr: &out,
	}}
	both, fixed := t.TempDir(), t.TempDir()
	if err := errors.Join(os.WriteFile(filepath.Join(both, "given"), nil, 0o644), os.WriteFile(filepath.Join(fixed, "a"), []byte("a\n"), 0o644)); err != nil {
		t.Fatal(err)
	}
	given := map[string]sim.Owner{"/given": {UID: 7, GID: 8, Mode: syscall.S_IFREG | 0o644}}
	for _, name := range []string{"n1", "n2", "n3"} {
		hosts = append(hosts, sim.Host{Name: name, Dir: t.TempDir(), Root: root, Mounts: []sim.Mount{{At: "/sim", Dir: dir}, {At: "/shared", Dir: both, Shared: true, Owners: given}, {At: "/fixed", Dir: fixed, Fixed: true}}})
	}
	m, err := sim.New(sim.Options{Seed: seed, Hosts: hosts})
	if err != nil {
		t.Fatal(err)
	}
	r, err := m.Run()
	if err != nil || r.Status != 0 || r.Forced > 0 || len(r.Passed) > 0 {
		t.Fatalf("%v, exit code %d, %d times stopped by force, passed on %v:\n%s", err, r.Status, r.Forced, r.Passed, out.String())
	}
	return out.String(), r
}
