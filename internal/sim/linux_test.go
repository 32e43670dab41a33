//go:build linux && amd64

package sim_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// asLinux are the small programs of testdata/c/linux, and what each prints on a real machine.
var asLinux = []struct{ name, want string }{
	{"exec-with-threads", "ENOENT\nThreads:\t1\nthe same process: 1 1\n"},
	{"suspend", "EINTR 1\n"},
	{"processor-timer", "ok ok rang: 0\n"},
	{"signal-driven", "ok ok 1\n"},
	{"restart", "EINTR ok ok\n"},
	{"rest-of-sleep", "EINTR 9 EINTR 9\n"},
	{"child-by-descriptor", "1 1 3\n"},
	{"wait-by-id", "ok 1 1 3 ok ECHILD\n"},
	{"robust", "EOWNERDEAD\n"},
	{"priority", "0 0 first\nsecond\n"},
	{"futex-bits", "2\n"},
	{"stack", "0 1\n"},
	{"by-name", "1 ok 1 1\n"},
	{"busy", "1 1 1 \n"},
	{"short-write", "1 1 1 1\n"},
	{"whole-write", "1 1\n"},
	{"wait-for-all", "5 1\n"},
	{"time-limits", "EAGAIN 1 1\n"},
	{"broken-pipe", "1 EPIPE EPIPE 1\n"},
	{"shared-port", "ok ok EADDRINUSE 1 1\n"},
	{"taken", "EADDRINUSE EADDRINUSE ok\n"},
	{"shut-listener", "EINVAL ECONNREFUSED\n"},
	{"backlog", "4\n"},
	{"connect-again", "EINPROGRESS ECONNREFUSED EINPROGRESS ECONNABORTED EINPROGRESS ECONNREFUSED EALREADY\n"},
	{"gather", "6 6 4 4 cdef\n"},
	{"tables", "0 1 1 1\n"},
	{"whose-socket", "1 1\n"},
	{"linger", "ECONNRESET\n"},
	{"options", "1 6 1 1 1\n"},
	{"datagrams", "2 6 6 1 6 EAGAIN ECONNREFUSED ok\n"},
	{"boundaries", "4 ok 1 2 ok 1 2 ok 1 ok ok 2\n"},
	{"polls", "0x20 0 0x40 1 0 01 0x8 0x10\n"},
	{"semaphore", "1 1 0 \n"},
	{"interfaces", "ok 1 ok 1\n"},
	{"send-file", "8 10 8 3 3 8\n"},
	{"changed", "1 6 7 0\n"},
	{"rare", "ok ok ENODATA ok ok 1 ok\n"},
	{"named-pipe", "ENXIO 3 0\n"},
	{"open-files", "2 1 3\n"},
	{"cut-link", "1 1\n"},
	{"read-again", "1 1\n"},
	{"step-by-step", "ok 1\n"},
	{"watched", "ok ok 1 0x100 a 0x8 a 0x80 b 0x200 b \n"},
	{"select-ends", "0 0 0 1 1 4\n"},
	{"under-mask", "EINTR 1 1 EINTR 1 1 EINTR 1 1 EINTR 1 1 ok 0\n"},
	{"many-waiters", "300\n"},
	{"under-mutex", "1\n"},
	{"local-datagrams", "ENOTCONN ENOENT 100000 EAGAIN 0 1 ECONNREFUSED\n"},
	{"chatter", "2000 2000 2000 1\n"},
	{"script-name", "1\n"},
	{"scatter", "ok 6 45 6789 9 12\n"},
	{"about-itself", "99 0 0 ok 1 1 1 ok\n"},
	{"name-of-another", "0\n"},
	{"small-buffer", "EINVAL 40 1 0\n"},
	{"little-room", "1 1 --- EINVAL ---\n"},
	{"saves-flags", "done\n"},
	{"aio", "ok EINVAL 0 1 3 3 7 5 0 2 2 8 3 2 abcdefgh 1 1 1 EBADF EINVAL ok EINVAL\n"},
	{"aio-waits", "EINTR 1 1 3\n"},
}

// otherwise is what some print in the simulated machine, and why.
var otherwise = map[string]struct{ prints, why string }{
	"signal-driven": {"ok ok 0\n", "no SIGIO is sent: nginx asks for it, and does not need it"},
}

// linuxGuest is the program with all of them.
func linuxGuest(t *testing.T, guest string) *exec.Cmd {
	require.Program(t, "compilers", "gcc")
	if out, err := buildLinux(); err != nil {
		t.Fatalf("build the guest: %v\n%s", err, out)
	}
	return exec.Command("cp", filepath.Join(guests, "linux"), guest)
}

var buildLinux = sync.OnceValues(func() ([]byte, error) {
	sources, _ := filepath.Glob("testdata/c/linux/*.c") // the pattern is right
	return exec.Command("gcc", append([]string{"-O1", "-pthread", "-o", filepath.Join(guests, "linux")}, sources...)...).CombinedOutput()
})

// TestAsLinux runs each on this machine and in the simulated one.
func TestAsLinux(t *testing.T) {
	dir := room(t, linuxGuest)
	for _, one := range asLinux {
		t.Run(one.name, func(t *testing.T) {
			cmd := exec.Command(filepath.Join(dir, "guest"), one.name)
			cmd.Dir = t.TempDir()
			if real, err := cmd.Output(); err != nil || string(real) != one.want {
				t.Errorf("on this machine: got %q, %v, want %q", real, err, one.want)
			}
			want := one.want
			if other, ok := otherwise[one.name]; ok {
				want = other.prints
			}
			got, r := run(t, dir, 1, one.name)
			if got != want || len(r.Passed) > 0 {
				t.Errorf("simulated: got %q, want %q; passed on: %v", got, want, strings.Join(r.Passed, ", "))
			}
		})
	}
}

// TestAsLinuxForRoot does the same with those that begin as root, on a host with an image.
func TestAsLinuxForRoot(t *testing.T) {
	dir, root := room(t, goGuest), tree(t)
	if err := linuxGuest(t, filepath.Join(dir, "linux")).Run(); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"permissions": "ok EACCES EACCES ok EACCES ok EACCES EACCES EEXIST EACCES EACCES EPERM ok 9 ok EACCES ok EACCES EACCES ok EACCES 5 6\n",
		"chroot":      "ENOENT ENOTDIR ok /below ok ok ok ENOENT ok EPERM ok\n",
	} {
		t.Run(name, func(t *testing.T) {
			if got, r := runWith(t, dir, sim.Options{Seed: 1}, root, "scripts", "cd /etc; /sim/linux "+name); got != want || len(r.Passed) > 0 {
				t.Errorf("simulated: got %q, want %q; passed on: %v", got, want, r.Passed)
			}
			if os.Geteuid() != 0 {
				require.Absent(t, "root", "it takes root to be other users")
			}
			cmd := exec.Command(filepath.Join(dir, "linux"), name)
			cmd.Dir = t.TempDir()
			if real, err := cmd.Output(); err != nil || string(real) != want {
				t.Errorf("on this machine: got %q, %v, want %q", real, err, want)
			}
		})
	}
}

// TestPowerCutsOfAsynchronousWrites overwrites a file by calls that have their own ways to ask for a sync.
func TestPowerCutsOfAsynchronousWrites(t *testing.T) {
	dir := room(t, goGuest)
	if err := linuxGuest(t, filepath.Join(dir, "linux")).Run(); err != nil {
		t.Fatal(err)
	}
	for how, want := range map[string]string{"aio": "new old", "aio-sync": "new", "aio-flag": "new", "pwritev2": "new old", "pwritev2-flag": "new"} {
		out, _ := run(t, dir, 1, "overwritten", how)
		if got := strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(out))), " "); got != want {
			t.Errorf("%s: power cuts left %q, want %q", how, got, want)
		}
	}
}

// TestCallsInside counts the stops of a program in C with many threads, which makes calls that it can answer itself.
func TestCallsInside(t *testing.T) {
	if _, r := run(t, room(t, linuxGuest), 1, "chatter"); r.Calls < 14000 || r.Stops > r.Calls/7 {
		t.Errorf("%d of %d calls stopped the machine", r.Stops, r.Calls)
	}
}

// TestLoopsRepeat has threads wait for each other in loops, twice with one seed.
func TestLoopsRepeat(t *testing.T) {
	dir := room(t, linuxGuest)
	_, first := run(t, dir, 1, "busy")
	_, second := run(t, dir, 1, "busy")
	if at, parted := first.Part(second); parted || first.Virtual != second.Virtual || first.Forced+second.Forced > 0 {
		t.Errorf("the runs part at %v; they took %v and %v, and threads were stopped by force %d times", at, first.Virtual, second.Virtual, first.Forced+second.Forced)
	}
}

// TestInstructionsRepeat reads the processor's counter and random numbers, in a program and in a library.
func TestInstructionsRepeat(t *testing.T) {
	dir := room(t, func(t *testing.T, guest string) *exec.Cmd {
		return exec.Command("sh", "-c", `"$0" -shared -fPIC -o "$1.so" "$2" && "$0" -o "$1" "$2" -ldl`, require.Program(t, "compilers", "gcc"), guest, "testdata/c/instructions.c")
	})
	first, _ := run(t, dir, 1)
	second, _ := run(t, dir, 1)
	other, _ := run(t, dir, 2)
	if first != second || first == other || strings.Count(first, "1 ffffffffffff") != 2 {
		t.Errorf("one seed gives %q and %q, another %q", first, second, other)
	}
}

// TestForced has a thread wait in a loop in which it counts: the machine cannot tell that from a long computation.
func TestForced(t *testing.T) {
	require.Seconds(t)
	dir := room(t, linuxGuest)
	if got, r := run(t, dir, 1, "counts"); got != "1\n" || r.Forced == 0 || len(r.Passed) != 1 {
		t.Errorf("got %q, stopped by force %d times, and noted %q", got, r.Forced, r.Passed)
	}
}

// TestNoRings has a program called like PostgreSQL's ask for io_uring.
func TestNoRings(t *testing.T) {
	dir := room(t, linuxGuest)
	if err := os.Rename(filepath.Join(dir, "guest"), filepath.Join(dir, "postgres")); err != nil {
		t.Fatal(err)
	}
	var notes []string
	m, err := sim.New(sim.Options{
		Hosts: []sim.Host{{Name: "n1", Dir: dir, Argv: []string{filepath.Join(dir, "postgres"), "ring"}}},
		Note:  func(text string) { notes = append(notes, text) },
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.Run(); err != nil {
		t.Fatal(err)
	}
	want := "postgres on n1 asks for io_uring, which simulated hosts do not have: if it does not go on without, set io_method=worker"
	if !slices.Equal(notes, []string{want}) {
		t.Errorf("got %q, want %q", notes, want)
	}
}
