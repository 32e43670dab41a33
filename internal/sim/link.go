//go:build linux && amd64

package sim

import (
	"math"
	"time"

	"github.com/fallacy-dev/fallacy"
)

// link is one direction between two hosts, and what is wrong with it.
type link struct {
	fallacy.Link
	way  int64 // how long it takes on average when nothing is wrong
	free int64 // when the last byte that was sent has left, where the rate is limited
	last int64 // when the last datagram arrives
}

// own is how long a segment takes from a host to itself.
const own = 15 * time.Microsecond

func (m *Machine) link(from, to *host) *link {
	k := [2]int{from.n, to.n}
	if m.links[k] == nil {
		m.links[k] = &link{way: m.way(from, to)}
	}
	return m.links[k]
}

// way draws how long it takes from one host to another, and back.
func (m *Machine) way(a, b *host) int64 {
	pair := fallacy.NewChance(m.opts.Seed).At("way").At(min(a.Name, b.Name)).At(max(a.Name, b.Name))
	return int64(float64(m.opts.Timing.Latency) * math.Pow(float64(max(1, m.opts.Timing.Spread)), pair.Float64()))
}

// travel returns how long a message of so many bytes takes from one host to another,
// where draw draws how long the way itself takes.
func (m *Machine) travel(from, to *host, bytes int, draw func(int64) int64) int64 {
	if from == to {
		return draw(int64(own))
	}
	l := m.link(from, to)
	took := draw(l.way) + int64(l.Delay)
	if l.Jitter > 0 {
		took += m.chance.Int64N(int64(l.Jitter))
	}
	if l.Rate > 0 {
		now := *m.clock.now
		l.free = max(l.free, now) + int64(bytes+overhead)*1e9/int64(l.Rate)
		took += l.free - now
	}
	m.drew(from, Draw{Of: DrawnMessage, Took: time.Duration(took), Usual: time.Duration(l.way), To: to.Name})
	return took
}

// arrived tells who wants to know of a message between hosts.
func (m *Machine) arrived(from, to *host, sent int64, bytes int) {
	if m.opts.Message != nil && from != to {
		m.opts.Message(Message{time.Duration(sent - begin), time.Duration(*m.clock.now - sent), from.Name, to.Name, bytes})
	}
}

// overhead is what headers add to a message.
const overhead = 60

// lost reports whether a message does not get across.
func (m *Machine) lost(from, to *host) bool {
	if from.off || to.off {
		return true
	}
	l := m.link(from, to)
	return l.Cut || l.Stall || m.hits(l.Loss) || m.hits(l.Corrupt)
}

// hits draws whether a share of all has met this one.
func (m *Machine) hits(s fallacy.Share) bool { return s > 0 && m.chance.Float64() < float64(s) }

// setLink makes l what is wrong with the way from one host to another.
func (m *Machine) setLink(from, to *host, l fallacy.Link) {
	on := m.link(from, to)
	slow := on.Rate > 0 && l.Rate == 0
	*on = link{Link: l, way: on.way}
	for _, f := range m.between(from, to) {
		if slow {
			m.hurry(f, from)
		}
		switch {
		case l.Reset:
			m.reset(f, econnreset)
			m.reset(f.peer, econnreset)
		case l.Stall && f.host == from:
			f.out.stalled = true
		case l.Stall:
			f.peer.out.stalled = true
		}
	}
}

// hurry lets what waits for a link of limited rate arrive soon, as the limit was lifted. f is
// one end of a connection.
func (m *Machine) hurry(f *file, from *host) {
	if f.host != from {
		f = f.peer
	}
	if f == nil || f.out == nil || f.out.since != 0 { // what was lost waits for its next attempt
		return
	}
	soon := *m.clock.now + m.link(from, f.out.to).way
	for i := range f.out.queue {
		f.out.queue[i].at = min(f.out.queue[i].at, soon+int64(i))
	}
	if n := len(f.out.queue); n > 0 {
		f.out.last, f.out.armed = f.out.queue[n-1].at, false
		m.arm(f.out, f.out.queue[0].at)
	}
}

// between returns the client's ends of the connections between two hosts, and forgets
// those that are over.
func (m *Machine) between(a, b *host) (found []*file) {
	kept := m.conns[:0]
	for _, f := range m.conns {
		if f.closed || f.peer != nil && f.peer.closed && !f.connected {
			continue
		}
		kept = append(kept, f)
		if f.peer != nil && (f.host == a && f.peer.host == b || f.host == b && f.peer.host == a) {
			found = append(found, f)
		}
	}
	clear(m.conns[len(kept):])
	m.conns = kept
	return found
}
