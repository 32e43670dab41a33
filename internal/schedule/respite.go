package schedule

import "time"

// respiteAfter is how long no operation must have succeeded before faults are postponed.
const respiteAfter = 3 * time.Second

// respite gives a system that is down time to recover. While no client operation succeeds,
// no further fault is injected, for a limited time, and the quiet time of every nemesis is
// suspended. Otherwise a system that recovers slowly would only be kept down. The history,
// and so the plan, has the actual times of faults.
type respite struct {
	most   time.Duration // maximum time to postpone faults; 0: never
	asked  time.Duration // time of the first invocation since the last success
	asking bool          // there has been such an invocation
	stood  time.Duration // for how long the clock of a nemesis that has done nothing yet was suspended
}

// invoked records an invocation by a client.
func (r *respite) invoked(now time.Duration) {
	if !r.asking {
		r.asked, r.asking = now, true
	}
}

// since returns the time from which faults are postponed, and whether they are at now.
func (r *respite) since(now time.Duration) (from time.Duration, waits bool) {
	from = r.asked + respiteAfter
	return from, r.asking && r.most > 0 && now >= from && now < from+r.most
}

// succeeded ends the respite: the schedules of nemeses continue where they were suspended.
func (r *respite) succeeded(now time.Duration, lanes []lane) {
	from, _ := r.since(now)
	if r.asking && r.most > 0 && now > from {
		r.stood += min(now-from, r.most)
		for i := range lanes {
			if l := &lanes[i]; !l.clients && !l.broken {
				l.stood += min(now-max(from, l.healed), r.most)
			}
		}
	}
	r.asking = false
}

// Suspend takes the time d before now out of the phase, and out of the quiet time of every nemesis.
func (s *Scheduler) Suspend(now, d time.Duration) {
	s.Until += d
	s.respite.stood += d
	s.respite.asked = min(s.respite.asked+d, now) // so that a respite does not count it again
	for i := range s.lanes {
		if l := &s.lanes[i]; !l.clients && !l.broken {
			l.stood += min(d, now-l.healed)
		}
	}
}
