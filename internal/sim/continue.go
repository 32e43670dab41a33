//go:build linux && amd64

package sim

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy/internal/sim/guest"
)

// onward is what the machine knows of its continuation.
type onward struct {
	asked  bool                 // a program waits for it
	began  bool                 // it has come to that moment
	orders json.RawMessage      // for the program
	copy   int                  // which copy this is; 0: the original
	made   int                  // copies
	blank  map[sharedPiece]bool // see room
	rooms  []room               // the directories from which and to which this copy and those before it were made

	checkpoint bool // a program is about to ask for step
	step       int

	turn time.Duration // the latest virtual time at which a [Reseed] could take effect
}

// askedToContinue has a program wait for the continuation.
func (m *Machine) askedToContinue(t *thread, a args) {
	m.onward.asked = true
	m.await(t, -1, 0, func() (int64, bool) {
		if !m.onward.began {
			return 0, false
		}
		out, err := json.Marshal(guest.Answer{Orders: m.onward.orders})
		if err != nil || len(out) > int(a[3]) {
			return einval, true
		}
		t.write(a[2], out)
		return int64(len(out)), true
	})
}

// continues reports whether the machine has come to that moment, or to one at which it branches. No thread may be in the
// real kernel, as none can be copied there.
func (m *Machine) continues() bool {
	if !m.waitsForOrders() && !m.branchesNow() && !m.onward.checkpoint {
		return false
	}
	return !slices.ContainsFunc(m.threads, func(t *thread) bool { return t.inKernel }) &&
		!slices.ContainsFunc(m.procs, func(p *process) bool { return p.vforkParent != nil })
}

func (m *Machine) waitsForOrders() bool { return m.onward.asked && !m.onward.began }

func (m *Machine) branchesNow() bool {
	b := m.opts.Branch
	return b != nil && len(b.At) > 0 && *m.clock.now-begin >= int64(b.At[0])
}

// goOn has the machine go on: once, or in several copies. It returns in each.
func (m *Machine) goOn() error {
	b := m.opts.Branch
	if m.onward.checkpoint {
		if m.onward.checkpoint = false; !b.Wanted(Checkpoint{m.onward.step, time.Duration(*m.clock.now - begin), m.spent}) {
			return nil
		}
		return m.branch()
	}
	if m.waitsForOrders() {
		m.dirty = true
		if m.onward.began = true; b == nil || len(b.At) > 0 {
			m.adopt(m.opts.Continue)
			return nil
		}
		return m.branch()
	}
	b.At = b.At[1:]
	return m.branch()
}

// adopt has a continuation take effect; nil: all stays as it is.
func (m *Machine) adopt(c *Continuation) {
	if c == nil {
		return
	}
	if m.onward.orders = c.Orders; c.Seed != 0 {
		m.opts.Seed = c.Seed
		m.reseed(c.Seed)
	}
	if c.Reseed.Seed != 0 {
		m.opts.Reseed = c.Reseed
	}
	m.opts.Until = cmp.Or(c.Until, m.opts.Until)
	if c.Timing != (Timing{}) {
		c.Timing.Processors = m.opts.Timing.Processors
		m.opts.Timing = c.Timing
		m.fast.pace(c.Timing)
	}
	for ends, l := range m.links {
		l.way = m.way(m.hosts[ends[0]], m.hosts[ends[1]])
	}
}

// reseed has all that chance decides from now on come from a seed.
func (m *Machine) reseed(seed uint64) {
	*m.chance = *rand.New(rand.NewPCG(seed, 1))
	*m.secret = *rand.New(rand.NewPCG(seed, 2))
	*m.races = *rand.New(rand.NewPCG(seed, 3))
}

// drew tells who wants to know of a choice of chance on a host.
func (m *Machine) drew(h *host, d Draw) {
	d.Host, d.Turn, d.At = h.Name, m.onward.turn, time.Duration(*m.clock.now-begin)
	if m.opts.Drew != nil {
		m.opts.Drew(d)
	}
	if m.opts.Waited == nil || d.Took < time.Millisecond {
		return
	}
	switch d.Of {
	case DrawnSync:
		m.opts.Waited(Wait{d.At, d.Took, d.Host, "the disk"})
	case DrawnWait:
		m.opts.Waited(Wait{d.At, d.Took, d.Host, "a processor"})
	}
}
