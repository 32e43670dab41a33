//go:build linux && amd64

// Package ptrace asks the kernel about threads that stand still, and has them go on: see ptrace(2). A thread that was
// killed meanwhile refuses all requests; most functions ignore that, as the next [Wait] tells.
package ptrace

import (
	"encoding/binary"
	"syscall"
	"unsafe"
)

// How a thread continues: see [Resume].
const (
	Cont       = 7  // until its next stop
	SingleStep = 9  // for one instruction
	Syscall    = 24 // to the end of its call
)

// Options are those of all simulated threads: SYSGOOD, FORK, VFORK, CLONE, EXEC, EXIT, SECCOMP, EXITKILL.
const Options = 1 | 2 | 4 | 8 | 16 | 64 | 0x80 | 0x100000

// Reasons for which a thread has stopped: see [Reason].
const (
	StopFork    = 1 // to 3, with vfork and clone
	StopClone   = 3
	StopExec    = 4
	StopExit    = 6
	StopSeccomp = 7 // before a call that the filter has stopped
)

// StopCall is the signal with which a thread stops at the end of a call.
const StopCall = syscall.SIGTRAP | 0x80

// WaitAll is what wait4 needs to know of threads too: __WALL.
const WaitAll = 0x40000000

// Request makes a request about a thread.
func Request(req, tid int, addr, data uintptr) error {
	if _, _, e := syscall.RawSyscall6(syscall.SYS_PTRACE, uintptr(req), uintptr(tid), addr, data, 0, 0); e != 0 {
		return e
	}
	return nil
}

// RequestAt makes a request that reads or writes the caller's memory. As a number, the address of a variable would be
// wrong once the stack has moved.
func RequestAt(req, tid int, addr uintptr, data unsafe.Pointer) error {
	if _, _, e := syscall.RawSyscall6(syscall.SYS_PTRACE, uintptr(req), uintptr(tid), addr, uintptr(data), 0, 0); e != 0 {
		return e
	}
	return nil
}

// GetRegs reads a thread's registers.
func GetRegs(tid int, r *syscall.PtraceRegs) {
	_ = RequestAt(syscall.PTRACE_GETREGS, tid, 0, unsafe.Pointer(r))
}

// SetRegs sets a thread's registers.
func SetRegs(tid int, r *syscall.PtraceRegs) {
	_ = RequestAt(syscall.PTRACE_SETREGS, tid, 0, unsafe.Pointer(r))
}

// Resume lets a thread go on as how says, and delivers a signal to it if sig is not 0.
func Resume(how, tid int, sig syscall.Signal) { _ = Request(how, tid, 0, uintptr(sig)) }

// Wait waits for the next stop of a thread, or its end. The Go runtime knows of the wait, as that may need another
// thread of this process: the watchdog's, or all of them to stand still for a moment.
func Wait(tid int) syscall.WaitStatus {
	for {
		var st uint32
		_, _, e := syscall.Syscall6(syscall.SYS_WAIT4, uintptr(tid), uintptr(unsafe.Pointer(&st)), WaitAll, 0, 0, 0)
		switch e {
		case 0:
			return syscall.WaitStatus(st)
		case syscall.EINTR:
		default:
			return syscall.WaitStatus(syscall.SIGKILL) // it is gone
		}
	}
}

// Reason returns which of the stops above it is; 0: a signal's, or the end of a call.
func Reason(st syscall.WaitStatus) int { return int(uint32(st) >> 16) }

// Poke writes where the process itself may not: into its program.
func Poke(tid int, addr uint64, b []byte) error {
	for i := 0; i < len(b); i += 8 {
		var word [8]byte
		if len(b)-i < 8 {
			if _, err := syscall.PtracePeekData(tid, uintptr(addr)+uintptr(i), word[:]); err != nil {
				return err
			}
		}
		copy(word[:], b[i:])
		if err := Request(syscall.PTRACE_POKEDATA, tid, uintptr(addr)+uintptr(i), uintptr(binary.LittleEndian.Uint64(word[:]))); err != nil {
			return err
		}
	}
	return nil
}
