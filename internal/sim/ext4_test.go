//go:build linux && amd64

package sim_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/sim/testdata/operate"
)

// mountsOfItsOwn is set in the test's second process, whose mounts nobody else sees.
const mountsOfItsOwn = "FALLACY_TEST_MOUNTS"

// TestPowerCutsAsExt4 compares what power cuts leave of the files of small random programs with what a real ext4 has: its
// disk is copied after the program, and the copy mounted. That is done for all that the kernel may write meanwhile.
func TestPowerCutsAsExt4(t *testing.T) {
	require.Seconds(t)
	if os.Getenv(mountsOfItsOwn) == "" {
		mounting(t)
		return
	}
	dir, disk := room(t, goGuest), newExt4(t)
	chance := rand.New(rand.NewPCG(1, 2))
	for range 10 {
		program := operations(chance)
		can, ways := map[string]int{}, disturbed(program)
		for _, one := range ways {
			can[disk.cut(one)]++
		}
		args := []string{"operated"}
		for range 50 {
			args = append(args, strings.Join(program, ","))
		}
		shows, first := map[string]int{}, chance.Uint64()
		lacks := func(state string) bool { return can[state] >= len(ways)/4 && shows[state] == 0 } // though ext4 leaves it often
		for i := uint64(0); i == 0 || i < 10 && slices.ContainsFunc(slices.Collect(maps.Keys(can)), lacks); i++ {
			out, _ := run(t, dir, first+i, args...)
			for line := range strings.Lines(out) {
				shows[strings.TrimSuffix(line, "\n")]++
			}
		}
		for state, n := range shows {
			if can[state] == 0 && state != "torn" {
				t.Errorf("%s\nleft %q %d times, which ext4 does not: %q", strings.Join(program, ","), state, n, slices.Sorted(maps.Keys(can)))
			}
		}
		for state, n := range can {
			if lacks(state) {
				t.Errorf("%s\nnever left %q, which ext4 does in %d of %d ways: %v", strings.Join(program, ","), state, n, len(ways), shows)
			}
		}
	}
}

// TestSyncsPreventStatesAsOnExt4 has programs that can leave a bad state if the kernel does something by itself just before the
// power is cut, and that cannot with a sync in the right place.
func TestSyncsPreventStatesAsOnExt4(t *testing.T) {
	require.Seconds(t)
	if os.Getenv(mountsOfItsOwn) == "" {
		mounting(t)
		return
	}
	dir, disk := room(t, goGuest), newExt4(t)
	for _, c := range []struct{ name, program, sync, kernel, bad string }{
		{"a header without its record", "append a p8192,sync a,append a r100,%sover a h100", "data a,", ",flush a 0", "a:h100p8092"},
		{"an extent without the one before it", "append a p4096,sync a,append a r4096,%sapart a s100,commit other", "data a,", ",flush a 3,commit other", "a:p4096-8192s100"},
		{"a file that is open to all again", "append a p100,sync a,close a,%sdata a", "sync a,", "", "a:p100"},
	} {
		for sync, want := range map[string]bool{"": true, c.sync: false} {
			program := fmt.Sprintf(c.program, sync)
			if left := disk.cut(program + c.kernel); left == c.bad != want {
				t.Errorf("%s: %s: ext4 left %q", c.name, program, left)
			}
			out, _ := run(t, dir, 1, append([]string{"operated"}, slices.Repeat([]string{program}, 60)...)...)
			if slices.Contains(strings.Fields(out), c.bad) != want {
				t.Errorf("%s: %s: the machine left %q", c.name, program, slices.Compact(slices.Sorted(slices.Values(strings.Fields(out)))))
			}
		}
	}
}

// mounting runs the test again where it can mount what it likes.
func mounting(t *testing.T) {
	require.Program(t, "mounts", "mkfs.ext4")
	cmd := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$", "-test.v")
	cmd.Env = append(os.Environ(), mountsOfItsOwn+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	out, err := cmd.CombinedOutput()
	switch {
	case errors.Is(err, syscall.EPERM):
		require.Absent(t, "root", "mounts of its own: ", err)
	case strings.Contains(string(out), "--- SKIP"):
		require.Absent(t, "mounts", string(out))
	case err != nil:
		t.Errorf("%v\n%s", err, out)
	}
}

// ext4 is a file system in a file.
type ext4 struct {
	t                *testing.T
	image, copy      string
	mounted, scratch string
}

func newExt4(t *testing.T) *ext4 {
	dir := t.TempDir()
	d := &ext4{t, filepath.Join(dir, "disk"), filepath.Join(dir, "copy"), filepath.Join(dir, "mounted"), filepath.Join(dir, "scratch")}
	for _, name := range []string{d.mounted, d.scratch} {
		if err := os.Mkdir(name, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.WriteFile(d.image, nil, 0o644), os.Truncate(d.image, 16<<20)); err != nil {
		t.Fatal(err)
	}
	d.do("mkfs.ext4", "-q", "-F", "-b", "4096", "-J", "size=4", d.image)
	if out, err := exec.Command("mount", "-o", "loop", d.image, d.mounted).CombinedOutput(); err != nil {
		require.Absent(t, "mounts", "mount a file: ", string(out))
	}
	t.Cleanup(func() { d.do("umount", d.mounted) })
	return d
}

func (d *ext4) do(program string, args ...string) string {
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		d.t.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, out)
	}
	return strings.TrimSuffix(string(out), "\n")
}

// cut does a program and returns what is left of its files if the power fails then.
func (d *ext4) cut(program string) string {
	if err := errors.Join(operate.Do(d.mounted, program), sparse(d.image, d.copy)); err != nil {
		d.t.Fatal(err)
	}
	d.do("mount", "-o", "loop", d.copy, d.scratch)
	left, err := operate.Left(d.scratch)
	if err = errors.Join(err, syscall.Unmount(d.scratch, 0), operate.Clear(d.mounted)); err != nil {
		d.t.Fatal(err)
	}
	d.do("sync", "-f", d.mounted)
	return left
}

// sparse copies a file but for what was never written.
func sparse(from, to string) error {
	const data, hole = 3, 4
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	defer out.Close()
	for at := int64(0); ; {
		start, err := in.Seek(at, data)
		if err != nil {
			break
		}
		if at, err = in.Seek(start, hole); err != nil {
			return err
		}
		if _, err := io.Copy(io.NewOffsetWriter(out, start), io.NewSectionReader(in, start, at-start)); err != nil {
			return err
		}
	}
	info, err := in.Stat()
	if err != nil {
		return err
	}
	return out.Truncate(info.Size())
}

// operations draws a program: see operate of the guest.
func operations(chance *rand.Rand) (all []string) {
	names := []string{"a", "b", "d/a"}
	name := func() string { return names[chance.IntN(len(names))] }
	for i := range 4 + chance.IntN(2) {
		text := fmt.Sprintf("%c%d", 'p'+i, []int{100, 3000, 5000}[chance.IntN(3)])
		switch min(chance.IntN(15), 12) {
		case 0, 1, 2:
			all = append(all, "append "+name()+" "+text)
		case 3:
			all = append(all, "replace "+name()+" "+text)
		case 4:
			all = append(all, "over "+name()+" "+text)
		case 5:
			all = append(all, "cut "+name())
		case 6, 12:
			all = append(all, "sync "+name())
		case 7:
			all = append(all, "data "+name())
		case 8:
			all = append(all, "rename "+name()+" "+name())
		case 9:
			all = append(all, "link "+name()+" "+name())
		case 10:
			all = append(all, "remove "+name())
		case 11:
			all = append(all, "mkdir d")
		}
	}
	return all
}

// disturbed returns the program with all that the kernel may do by itself meanwhile: commit the journal after some
// operation, and before or after that write back each file as it is after some.
func disturbed(program []string) (all []string) {
	at := map[string][]int{} // by file, the operations after which it has something new
	for i, one := range program {
		if f := strings.Fields(one); len(f) > 2 && f[0] != "rename" && f[0] != "link" {
			at[f[1]] = append(at[f[1]], i)
		}
	}
	ways := [][]string{make([]string, len(program))} // what follows each operation
	for name, after := range at {
		for _, way := range slices.Clone(ways) {
			for _, i := range after {
				other := slices.Clone(way)
				other[i] += ",flush " + name
				ways = append(ways, other)
			}
		}
	}
	for _, way := range ways {
		for commit := range len(program) + 1 {
			text := ""
			for i, one := range program {
				if text += "," + one + way[i]; i == commit {
					text += ",commit " + operate.Other
				}
			}
			all = append(all, text[1:])
		}
	}
	return all
}
