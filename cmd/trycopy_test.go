//go:build linux && amd64

package cmd

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/resultstest"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"golang.org/x/sys/unix"
)

// A process that has just begun is still making threads, which have to be copied as well.
func TestTryCopy(t *testing.T) {
	if err := sim.Supported(); err != nil {
		require.Absent(t, "ptrace", err)
	}
	for range 20 {
		resultstest.Must(t, tryCopy(t.Context()))
	}
}

// Where the kernel refuses what copies need, that is said before any node starts, and runs are done from their beginnings.
func TestCopiesAreRefusedFirst(t *testing.T) {
	if err := sim.Supported(); err != nil {
		require.Absent(t, "ptrace", err)
	}
	refuse(t, unix.SYS_KCMP)
	var notes []string
	var all workers
	r := requested(t, "refstore/set", "--on=sim", "--nodes=1", "--time=300ms", "--faults=none", "--seed=2", "--start-seed=1", "--runs", t.TempDir())
	all.say = func(note string) {
		if notes = append(notes, note); exists(filepath.Join(r.Runs, "latest")) {
			t.Error("the note came after the run")
		}
	}
	if _, err := all.run(t.Context(), order{Run: r, Temp: t.TempDir(), Start: "nodes"}); err != nil || !exists(filepath.Join(r.Runs, "latest")) {
		t.Fatalf("no run was recorded: %v", err)
	}
	resultstest.Must(t, all.close())
	if len(notes) != 1 || !strings.HasPrefix(notes[0], "each seed starts its nodes: the running nodes cannot be copied: ") || !strings.Contains(notes[0], "SYS_PTRACE") || all.copied {
		t.Errorf("got the notes %q, copied: %v", notes, all.copied)
	}
}

// refuse has a system call fail in the programs that this goroutine starts, as a container's filter does.
func refuse(t *testing.T, call uint32) {
	t.Helper()
	runtime.LockOSThread() // for good: the thread ends with the test
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: call, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	resultstest.Must(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	if _, _, e := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); e != 0 {
		t.Fatal(e)
	}
}
