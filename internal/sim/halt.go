//go:build linux && amd64

package sim

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// settleFor is how long threads that are new may take to begin.
const settleFor = 2 * time.Second

// settle stops all threads of a process that runs this program, the leader first, and returns where the Go runtime keeps the number
// of each. A thread that was just made has not noted its number yet: then all go on, and are stopped again.
func settle(pid int) (all []int, numbers []uint64, err error) {
	mem, err := memoryOf(pid)
	if err != nil {
		return nil, nil, err
	}
	defer mem.f.Close()
	for began := time.Now(); ; {
		if all, err = halt(pid); err != nil {
			return nil, nil, err
		}
		numbers = numbers[:0]
		for _, tid := range all {
			numbers = append(numbers, numberPlace(mem, tid))
		}
		if !slices.Contains(numbers, 0) {
			return all, numbers, followNew(all)
		}
		for _, tid := range all {
			_ = ptrace.Request(ptraceDetach, tid, 0, 0) // if it fails, so does the next halt
		}
		if time.Since(began) > settleFor {
			return nil, nil, errors.New("this release of Go keeps the numbers of threads elsewhere: see numberPlace in internal/sim/halt.go")
		}
		_, _, _ = syscall.RawSyscall(syscall.SYS_SCHED_YIELD, 0, 0, 0)
	}
}

// halt stops all threads of a process, and returns them with the leader first.
func halt(pid int) (all []int, err error) {
	for found := true; found; {
		found = false
		entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			tid, _ := strconv.Atoi(e.Name()) // they are numbers
			if slices.Contains(all, tid) {
				continue
			}
			switch stands, err := haltThread(tid); {
			case err != nil:
				return nil, err
			case stands:
				all, found = append(all, tid), true
			}
		}
	}
	i := slices.Index(all, pid)
	if i < 0 {
		return nil, errors.New("it has ended")
	}
	all[0], all[i] = all[i], all[0]
	return all, nil
}

// haltThread stops a thread, unless it has ended. Signals that it was about to get are delivered.
func haltThread(tid int) (stands bool, err error) {
	if err := ptrace.Request(ptraceSeize, tid, 0, 0); errors.Is(err, syscall.ESRCH) {
		return false, nil
	} else if err != nil {
		return false, fmt.Errorf("trace thread %d: %w", tid, err)
	}
	_ = ptrace.Request(ptraceInterrupt, tid, 0, 0) // if it has ended, Wait says so
	st := ptrace.Wait(tid)
	for ; st.Stopped() && ptrace.Reason(st) == 0; st = ptrace.Wait(tid) {
		_ = ptrace.Request(ptraceInterrupt, tid, 0, 0) // any stop uses the last request up
		ptrace.Resume(ptrace.Cont, tid, st.StopSignal())
	}
	return st.Stopped(), nil
}

// followNew has the processes and threads that some threads make traced as well.
func followNew(all []int) error {
	for _, tid := range all {
		if err := syscall.PtraceSetOptions(tid, syscall.PTRACE_O_TRACEFORK|syscall.PTRACE_O_TRACECLONE); err != nil {
			return fmt.Errorf("trace thread %d: %w", tid, err)
		}
	}
	return nil
}

// Where the Go runtime keeps what a thread runs, below the thread's own memory, and the thread's number.
const (
	currentG  = 8  // the goroutine, before the end of the memory
	machineOf = 48 // in a goroutine: what describes the thread
	numberMax = 512
)

// numberPlace returns where the Go runtime keeps the number of a thread that stands still; 0: nowhere.
func numberPlace(mem memory, tid int) uint64 {
	word := func(at uint64) uint64 {
		var b [8]byte
		_, _ = mem.f.ReadAt(b[:], int64(at)) // 0 is what is found nowhere
		return binary.LittleEndian.Uint64(b[:])
	}
	var r syscall.PtraceRegs
	ptrace.GetRegs(tid, &r)
	m := word(word(r.Fs_base-currentG) + machineOf)
	for at := m; m != 0 && at < m+numberMax; at += 8 {
		if word(at) == uint64(tid) {
			return at
		}
	}
	return 0
}
