//go:build linux && amd64

package sim

import (
	"slices"
	"syscall"
	"time"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// races are the functions of a process in which it may lose the processor. A few of them at a
// time have breakpoints, drawn again every now and then, so that functions that are called all the
// time cost no more than others, and are not the only ones that are met.
type races struct {
	functions []uint64 // addresses
	armed     []armed
	next      int64 // when others get their turn
}

// armed is a function with a breakpoint.
type armed struct {
	at    uint64
	hides byte
}

const (
	// racesArmed is how many functions have breakpoints at the same time.
	racesArmed = 16
	// racesEvery is how long they have them, on average.
	racesEvery = time.Millisecond
	// racesTurn: one thread in so many that come to one has to wait there.
	racesTurn = 8
)

func (r *races) clone() *races {
	return &races{functions: r.functions, armed: slices.Clone(r.armed), next: r.next}
}

// race tells a process that has just executed its program where it may lose the processor.
func (m *Machine) race(p *process, functions []uint64, moved uint64) {
	p.races = &races{}
	if p.host.n == 0 {
		return
	}
	for _, at := range functions {
		if at += moved; p.breakpoints[at] == (breakpoint{}) {
			p.races.functions = append(p.races.functions, at)
		}
	}
}

// armRaces gives other functions their breakpoints when it is time.
func (m *Machine) armRaces(t *thread) {
	r := t.p.races
	if len(r.functions) == 0 || *m.clock.now < r.next {
		return
	}
	r.next = *m.clock.now + 1 + m.races.Int64N(2*int64(racesEvery))
	for _, a := range r.armed {
		t.p.mem.Write(t.tid, a.at, []byte{a.hides})
	}
	r.armed = r.armed[:0]
	for range min(racesArmed, len(r.functions)) {
		at := r.functions[m.races.IntN(len(r.functions))]
		var was [1]byte
		if t.p.mem.Read(t.tid, at, was[:]) == 1 && was[0] != trapInstruction { // it may have been drawn before
			t.p.mem.Write(t.tid, at, []byte{trapInstruction})
			r.armed = append(r.armed, armed{at, was[0]})
		}
	}
}

// raced reports whether a thread has come to one of these functions, and takes the breakpoint
// away. With m.preempt set the thread has to wait.
func (m *Machine) raced(t *thread, regs *syscall.PtraceRegs) bool {
	r := t.p.races
	i := slices.IndexFunc(r.armed, func(a armed) bool { return a.at == regs.Rip-1 })
	if i < 0 {
		return false
	}
	regs.Rip--
	ptrace.SetRegs(t.tid, regs)
	t.p.mem.Write(t.tid, r.armed[i].at, []byte{r.armed[i].hides})
	r.armed = slices.Delete(r.armed, i, i+1)
	m.watch.turns.Add(1)
	if m.races.IntN(racesTurn) == 0 {
		m.preempt = true
		t.until = *m.clock.now + m.races.Int64N(int64(m.opts.Races.Hold)+1)
		m.drew(t.on, Draw{Of: DrawnWait, Took: time.Duration(t.until - *m.clock.now), Usual: m.opts.Timing.Wake})
	}
	return true
}
