package clock

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy"
)

const (
	// followEvery is the interval at which Follow searches for newly executed programs.
	followEvery = 250 * time.Millisecond
	// settledAfter is how old a program must be to be adopted: one that was just executed
	// may soon execute another, or exit.
	settledAfter = 20 * time.Millisecond
	// settleWithin limits how long Set waits for programs to reach that age.
	settleWithin = 500 * time.Millisecond
)

// Adopt gives a running process the clock c, with the skew in force, until c is closed. It
// stops one thread of the process for some milliseconds by ptrace; the others continue.
// Forks of the process have the clock too, but programs that it executes do not. If the
// process has the clock of another Clock, of this program or of one that died, c replaces
// it. Linux on amd64 only.
//
// This program must be allowed to trace the process: they have the same user and, with
// kernel.yama.ptrace_scope=1, the process is a descendant; or this program has
// CAP_SYS_PTRACE. The process must be able to open the page by its path. While a child of
// this program is being adopted, its stops may be reported to a waiter as if it had exited:
// wait with WNOWAIT first.
func (c *Clock) Adopt(pid int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.page == nil {
		return fmt.Errorf("give process %d another clock: %w", pid, errClosed)
	}
	return c.adopt(pid)
}

func (c *Clock) adopt(pid int) error {
	if err := adopt(pid, c.page, c.start()); err != nil {
		return fmt.Errorf("give process %d another clock: %w", pid, err)
	}
	c.adopted = append(slices.DeleteFunc(c.adopted, func(l life) bool { return !l.lasts() }), lifeOf(pid))
	return nil
}

// Disown gives a process the machine's clock back, whichever program had replaced it, at
// its start or later. Linux on amd64 only. It stops the process as Adopt does, with the
// same effect on waiters.
func Disown(pid int) error {
	if err := disown(pid); err != nil {
		return fmt.Errorf("give process %d the machine's clock: %w", pid, err)
	}
	return nil
}

// Follow adopts programs that the process started with c, or its descendants, execute while
// a skew is in force. It returns when ctx is done. A new program has the machine's clock
// until it is noticed, for up to a quarter of a second.
func (c *Clock) Follow(ctx context.Context) {
	tick := time.NewTicker(followEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		c.mu.Lock()
		if c.page != nil && c.want.skew() != (fallacy.Skew{}) {
			c.follow()
		}
		c.mu.Unlock()
	}
}

// program is a process that has executed a program and lacks the clock since.
type program struct {
	seen time.Time
	err  error // why it could not be given the clock
}

// follow searches for programs without the clock and adopts those that are old enough. It
// reports whether there are younger ones. Errors are kept for Verify.
func (c *Clock) follow() (unsettled bool) {
	c.loose = nil
	now := time.Now()
	defer func() { c.looked = time.Now() }() // among thousands of processes the search itself takes longer than settledAfter
	if c.pid == 0 {
		return false
	}
	found, err := strangers(c.roots, c.page)
	if err != nil {
		c.loose = fmt.Errorf("look for the process's programs: %w", err)
		return false
	}
	next := make(map[string]program)
	for _, s := range found {
		p, known := c.strangers[s.id]
		switch {
		case !known:
			p.seen, unsettled = now, true
		case now.Sub(p.seen) < settledAfter:
			unsettled = true
		default:
			if p.err = c.adopt(s.pid); p.err == nil {
				c.roots[s.pid] = s.born
				continue
			}
			if !s.lasts() {
				continue
			}
			c.loose = errors.Join(c.loose, fmt.Errorf("process %d has executed %s, which has the machine's clock: %w", s.pid, s.exe, p.err))
		}
		next[s.id] = p
	}
	c.strangers = next
	return unsettled
}

// followSoon calls follow until all programs are old enough, for a limited time.
func (c *Clock) followSoon() {
	if len(c.strangers) == 0 && time.Since(c.looked) < settledAfter {
		return
	}
	overdue := time.After(settleWithin)
	tick := time.NewTicker(settledAfter)
	defer tick.Stop()
	for c.follow() {
		select {
		case <-tick.C:
		case <-overdue:
			c.follow() // programs found by the first call are old enough now
			return
		}
	}
}
