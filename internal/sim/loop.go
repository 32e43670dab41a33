//go:build linux && amd64

package sim

import (
	"bytes"
	"encoding/binary"
	"slices"
	"syscall"
	"unsafe"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// A thread may wait for another in a loop, without a call: until a lock is free, or a queue has something. Here the
// other would never get its turn. So the watchdog stops who computes for long, and the machine looks, instruction by
// instruction, whether the thread comes to the same place again and again with nothing changed. If so it waits, and
// after how many turns of the loop it was stopped does not matter. It stays at one place of the loop until others have
// run that share its memory, and then does one more turn. A thread that computes notices nothing.

// loop is one in which a thread waits.
type loop struct {
	place registers
	steps int    // instructions of a turn
	moves uint64 // of its host, when it did its last turn
}

// registers are a thread's, in the order of syscall.PtraceRegs.
type registers [unsafe.Sizeof(syscall.PtraceRegs{}) / 8]uint64

const (
	loopSteps = 400 // instructions of the longest loop that is recognised
	loopTurns = 16  // after which it is one: a counter in memory has changed the flags by then
)

// registersOf reads a stopped thread's.
func registersOf(t *thread) (r registers) {
	ptrace.GetRegs(t.tid, (*syscall.PtraceRegs)(unsafe.Pointer(&r)))
	return r
}

func (r *registers) rip() uint64 { return (*syscall.PtraceRegs)(unsafe.Pointer(r)).Rip }
func (r *registers) rsp() uint64 { return (*syscall.PtraceRegs)(unsafe.Pointer(r)).Rsp }

// walk is how a thread does one instruction after the other.
type walk struct {
	m    *Machine
	t    *thread
	at   registers
	stop syscall.WaitStatus // that is not for the walk: a call, a signal, or its end
	over bool               // there was one
}

// next does an instruction, and reports whether the thread is in its program still.
func (w *walk) next() bool {
	t := w.t
	if at := w.at.rip(); inFast(at) || t.p.breakpoints[at] != (breakpoint{}) || slices.ContainsFunc(t.p.races.armed, func(a armed) bool { return a.at == at }) {
		return false
	}
	if w.atFlags() {
		return false
	}
	ptrace.Resume(ptrace.SingleStep, t.tid, 0)
	w.stop = ptrace.Wait(t.tid)
	if !w.stop.Stopped() || ptrace.Reason(w.stop) != 0 || w.stop.StopSignal() != syscall.SIGTRAP {
		w.over = true
		return false
	}
	w.at = registersOf(t)
	return true
}

// atFlags reports whether the next instruction saves or restores the processor's flags. A step sets the trap flag, and
// one over such an instruction leaves it to the program, which then dies of SIGTRAP.
func (w *walk) atFlags() bool {
	const pushf, popf, iret, size, rex = 0x9c, 0x9d, 0xcf, 0x66, 0x40
	var code [3]byte
	w.t.p.mem.Read(w.t.tid, w.at.rip(), code[:])
	for _, b := range code {
		if b != size && b&0xf0 != rex {
			return b == pushf || b == popf || b == iret
		}
	}
	return false
}

// forgetsStep reports whether the SIGTRAP at which a thread stands is that of the trap flag, and clears the flag if so.
// Servers do not step through themselves: the flag is left from a walk, and must not end the program.
func (t *thread) forgetsStep() bool {
	const trace, trapFlag = 2, 0x100 // TRAP_TRACE
	var info [32]int32               // a siginfo_t, whose third number says why
	_, _, e := syscall.RawSyscall6(syscall.SYS_PTRACE, syscall.PTRACE_GETSIGINFO, uintptr(t.tid), 0, uintptr(unsafe.Pointer(&info)), 0, 0)
	if e != 0 || info[2] != trace {
		return false
	}
	var r syscall.PtraceRegs
	ptrace.GetRegs(t.tid, &r)
	r.Eflags &^= trapFlag
	ptrace.SetRegs(t.tid, &r)
	return true
}

// rest is what a thread knows besides its registers: those for numbers with fractions, and the top of its stack.
func (w *walk) rest() []byte {
	const extended, request = 0x202, 0x4204 // NT_X86_XSTATE, PTRACE_GETREGSET
	const stack, red = 1024, 128            // it may use what is below its end
	b := make([]byte, 1<<14)
	into := [2]uint64{uint64(uintptr(unsafe.Pointer(&b[0]))), uint64(len(b) - stack - 8)}
	if ptrace.RequestAt(request, w.t.tid, extended, unsafe.Pointer(&into)) != nil {
		into[1] = 0
	}
	b = b[:into[1]+stack+8]
	w.t.p.mem.Read(w.t.tid, w.at.rsp()-red, b[into[1]:into[1]+stack])
	binary.LittleEndian.PutUint64(b[len(b)-8:], uint64(*w.m.clock.now))
	return b
}

// turns has a thread go on until it has come back to where it is, with nothing changed, so many times. It returns how
// many instructions that took each time; 0: it did not come back, or did something else on the way.
func (w *walk) turns(n, most int) (steps int) {
	place, rest := w.at, w.rest()
	var way uint64
	for turn := range n {
		steps = 0
		now := uint64(0)
		for again := false; !again; again = w.at == place {
			if steps++; steps > most || !w.next() {
				return 0
			}
			for _, r := range w.at {
				now = (now ^ r) * 0x100000001b3
			}
		}
		if turn == 0 {
			way = now
		}
		if now != way || !bytes.Equal(w.rest(), rest) {
			return 0
		}
	}
	return steps
}

// study finds out whether a thread that has computed for long waits in a loop, and if so leaves it at the place
// there that is the same in every run.
func (m *Machine) study(t *thread) (w *walk, waits bool) {
	w = &walk{m: m, t: t, at: registersOf(t)}
	steps := w.turns(loopTurns, loopSteps)
	if steps == 0 {
		return w, false
	}
	first := w.at
	for range steps {
		if !w.next() {
			return w, false
		}
		if before(w.at, first) {
			first = w.at
		}
	}
	for w.at != first {
		if !w.next() {
			return w, false
		}
	}
	t.loop = &loop{place: first, steps: steps}
	m.rests(t)
	return w, true
}

// before orders what threads are at by the place in the program.
func before(a, b registers) bool {
	if a.rip() != b.rip() {
		return a.rip() < b.rip()
	}
	return slices.Compare(a[:], b[:]) < 0
}

// rests has a thread that waits in a loop do nothing for a moment, and then until others have run.
func (m *Machine) rests(t *thread) {
	t.spins++
	t.loop.moves = t.p.host.moves
	t.until = *m.clock.now + m.long(int64(spinPause)<<min(t.spins, spinPauses))
	m.preempt = true
}

// turnOf has a thread that waits in a loop do one more turn of it, and reports whether it still waits.
func (m *Machine) turnOf(t *thread) (w *walk, waits bool) {
	l := t.loop
	w = &walk{m: m, t: t, at: registersOf(t)}
	if w.turns(1, l.steps) > 0 {
		m.rests(t)
		return w, true
	}
	t.loop = nil
	if !w.over && w.at.rip() == l.place.rip() { // something has changed, and it waits for more
		return m.study(t)
	}
	return w, false
}

// idle reports whether a thread waits in a loop for something that cannot have changed.
func (t *thread) idle() bool { return t.loop != nil && t.loop.moves == t.p.host.moves }
