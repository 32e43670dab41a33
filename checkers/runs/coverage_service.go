package runs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers/internal/evidence"
	"github.com/fallacy-dev/fallacy/internal/lazyregexp"
	"github.com/fallacy-dev/fallacy/internal/words"
)

// Requirements on how a system serves between the first fault and the last heal.
const (
	// leastServed is the minimum share of that time in which it served.
	leastServed = 0.05
	// leastPeriod is the shortest time for which that is required.
	leastPeriod = 3 * time.Second
	// leastSuccesses is the number of operations that have to succeed in it, unless half of all did: where slots
	// are long, one or two would fill the share.
	leastSuccesses = 5
	// A node must have served if it was left alone for wellFor at a stretch, and for wellTimes the time that
	// the slowest node took to serve after the last heal.
	wellFor   = 10 * time.Second
	wellTimes = 4
	// Time is divided into slots, and the system served in a slot if an operation succeeded that was invoked
	// in it. A slot lasts slotLeast, or slotGaps times the average time between two successes before the
	// first fault, if that is longer.
	slotLeast = 500 * time.Millisecond
	slotGaps  = 4
)

// service judges whether the system served, under faults and afterwards.
type service struct {
	facts Facts
	open  []window
	calls []fallacy.Call
	heals []fallacy.Call

	from, to time.Duration // of the first fault, and of the last heal
	slot     time.Duration
}

// healsOf returns the heals that completed.
func healsOf(h fallacy.History) (heals []fallacy.Call) {
	for c := range h.Faults() {
		if c.Invoke.F == "heal" && c.Complete != nil {
			heals = append(heals, c)
		}
	}
	return heals
}

func (s *service) judge(details *Covered) (lacks []string) {
	details.Nodes = make(map[string]*Served)
	for _, n := range s.facts.asked() {
		details.Nodes[n] = &Served{}
	}
	first := slices.IndexFunc(s.open, func(w window) bool { return w.err == "" })
	if first >= 0 && len(s.heals) > 0 {
		s.from, s.to = s.open[first].Certain.From, s.heals[len(s.heals)-1].Invoke.Time
		lacks = s.underFaults(details)
	} else if len(s.open) == 0 {
		lacks = s.stopped()
	}
	after := s.afterwards(details)
	details.Ceased = len(after) > 0
	return slices.Concat(lacks, s.unasked(), after)
}

// unasked returns a clause that names the nodes to which no operation was sent: nothing shows that they serve.
func (s *service) unasked() (lacks []string) {
	asked := make(map[string]bool)
	for _, c := range s.calls {
		asked[evidence.NodeOf(c)] = true
	}
	names := slices.DeleteFunc(slices.Clone(s.facts.asked()), func(n string) bool { return asked[n] })
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("no operation was sent to %s: each node needs a client, as with --concurrency 1n", words.Listing(names))}
}

// underFaults judges the time from the first fault to the last heal.
func (s *service) underFaults(details *Covered) (lacks []string) {
	details.Period = max(0, s.to-s.from)
	s.slot = slotLeast
	before := 0
	for _, c := range s.calls {
		if c.Type() == fallacy.OK && c.Complete.Time < s.from {
			before++
		}
	}
	if before > 0 {
		s.slot = max(s.slot, slotGaps*s.from/time.Duration(before))
	}
	invoked, ok := 0, 0
	for _, c := range s.calls {
		if c.Invoke.Time < s.from || c.Invoke.Time >= s.to {
			continue
		}
		invoked++
		n := details.Nodes[evidence.NodeOf(c)]
		if n != nil {
			n.Asked++
		}
		if c.Type() == fallacy.OK {
			ok++
			if n != nil {
				n.Worked++
			}
		}
	}
	details.Time = s.served("")
	could := details.Period - s.dark()
	switch share := float64(details.Time) / float64(max(1, could)); {
	case could >= leastPeriod && share < leastServed:
		lacks = append(lacks, fmt.Sprintf("the system was down for %.0f %% of the time in which it could have served (%d of %d operations succeeded): %s",
			100*(1-share), ok, invoked, s.remedy()))
	case (could >= leastPeriod || details.Period >= leastPeriod && s.faultsCameAgain()) && (ok == 0 || ok < leastSuccesses && 2*ok < invoked):
		lacks = append(lacks, fmt.Sprintf("%d of %d operations succeeded in the %v between the first fault and the last heal, so that the faults met a system that hardly served: %s",
			ok, invoked, details.Period.Round(100*time.Millisecond), s.remedy()))
	}
	for _, name := range s.facts.asked() {
		n := details.Nodes[name]
		n.Time, n.Well = s.served(name), s.well(name)
		if s.facts.Unlike && n.Asked > 0 && details.Period >= leastPeriod && float64(n.Time) < leastServed*float64(details.Period) {
			lacks = append(lacks, fmt.Sprintf("%s served for %v of the %v between the first fault and the last heal, and no other service stands in for it: %s",
				name, n.Time.Round(100*time.Millisecond), details.Period.Round(100*time.Millisecond), s.remedy()))
			continue
		}
		if len(lacks) == 0 && n.Asked > 0 && n.Worked == 0 && n.Well >= max(wellFor, wellTimes*s.slowest()) {
			lacks = append(lacks, fmt.Sprintf("%s served none of %d operations between the first fault and the last heal, though nothing was done to it for %v: %s",
				name, n.Asked, n.Well.Round(time.Second), s.remedy()))
		}
	}
	return lacks
}

// faultsCameAgain reports whether a fault began after another had been healed. A system need not serve during one
// blackout, however long it is. Faults that follow each other too closely for it to come back test only the first.
func (s *service) faultsCameAgain() bool {
	healed, last := s.to, s.from
	for _, w := range s.open {
		if w.err == "" {
			healed, last = min(healed, w.Certain.To), max(last, w.Certain.From)
		}
	}
	return last >= healed
}

// served returns the time under faults in which a node answered; for "", any node.
func (s *service) served(node string) (sum time.Duration) {
	slots := make(map[time.Duration]bool)
	for _, c := range s.calls {
		if c.Type() == fallacy.OK && c.Invoke.Time >= s.from && c.Invoke.Time < s.to && (node == "" && s.facts.shows(c) || evidence.NodeOf(c) == node) {
			slots[(c.Invoke.Time-s.from)/s.slot] = true
		}
	}
	for n := range slots {
		sum += min(s.slot, s.to-s.from-n*s.slot)
	}
	return sum
}

// dark returns the time in which faults silenced all nodes, so that the system could not serve.
func (s *service) dark() (sum time.Duration) {
	marks := []time.Duration{s.from, s.to}
	silenced := make([]map[string]bool, len(s.open))
	for i, w := range s.open {
		if w.err == "" {
			silenced[i] = w.silenced()
			marks = append(marks, min(w.Certain.From, s.to), min(w.Certain.To, s.to))
		}
	}
	slices.Sort(marks)
	for i, at := range marks[1:] {
		if s.allDown(silenced, marks[i]) {
			sum += at - marks[i]
		}
	}
	return sum
}

// allDown reports whether the faults that were in force at a time silenced all nodes together.
func (s *service) allDown(silenced []map[string]bool, at time.Duration) bool {
	down := make(map[string]bool)
	for i, w := range s.open {
		if w.Certain.From <= at && at < w.Certain.To {
			maps.Copy(down, silenced[i])
		}
	}
	return !slices.ContainsFunc(s.facts.front(), func(n string) bool { return !down[n] })
}

// well returns the longest time between the first fault and the last heal in which no fault can have touched a
// node or its links.
func (s *service) well(node string) (longest time.Duration) {
	at := s.from
	open := evidence.Ordered(s.open, func(a, b window) int { return cmp.Compare(a.Possible.From, b.Possible.From) })
	for _, w := range open {
		damage := w.damage()
		touched := damage[node].Process != fallacy.Running || len(damage[node].Links) > 0
		for _, c := range damage {
			_, linked := c.Links[node]
			touched = touched || linked
		}
		if touched {
			longest = max(longest, min(w.Possible.From, s.to)-at)
			at = max(at, w.Possible.To)
		}
	}
	return max(longest, s.to-at)
}

// slowest returns how long the slowest node took to serve after the last heal.
func (s *service) slowest() (most time.Duration) {
	last := s.heals[len(s.heals)-1].Complete
	first := make(map[string]time.Duration)
	for _, c := range s.calls {
		if _, known := first[evidence.NodeOf(c)]; !known && c.Type() == fallacy.OK && c.Invoke.Index > last.Index {
			first[evidence.NodeOf(c)] = c.Complete.Time - last.Time
		}
	}
	for _, took := range first {
		most = max(most, took)
	}
	return most
}

// remedy returns how often faults were injected, how long the system took to serve again, and the flags that give
// it enough time.
func (s *service) remedy() string {
	every := (s.to - s.from) / time.Duration(max(1, len(s.open)))
	text := fmt.Sprintf("a fault came every %v", every.Round(100*time.Millisecond))
	took := s.slowest()
	if took == 0 {
		return text + ", and it never served again after the last heal"
	}
	const step = 5 * time.Second
	quiet := (took + every).Truncate(step) + step
	return fmt.Sprintf("%s, and it took %v to serve again after the last heal; try --quiet-time %v and a longer --time", text, took.Round(100*time.Millisecond), quiet)
}

// afterwards judges the time after the last heal, and the final operations.
func (s *service) afterwards(details *Covered) (lacks []string) {
	asked, serves := make(map[string]int), make(map[string]bool)
	final := make(map[string]*Tried)
	why := make(map[string]string)
	for _, c := range s.calls {
		node, good := evidence.NodeOf(c), answered(c)
		if len(s.heals) > 0 && c.Invoke.Index > s.heals[len(s.heals)-1].Complete.Index && details.Nodes[node] != nil {
			asked[node]++
			serves[node] = serves[node] || good || foundHeld(c)
			if good {
				details.Nodes[node].After++
			}
		}
		if s.facts.Final > 0 && c.Invoke.Index >= s.facts.Final {
			f := final[c.Invoke.F]
			if f == nil {
				f = &Tried{}
				final[c.Invoke.F] = f
			}
			f.Asked++
			if good {
				f.Worked++
			} else if c.Complete != nil {
				why[c.Invoke.F] = c.Complete.Error
			}
		}
	}
	for _, node := range s.facts.asked() {
		if asked[node] > 0 && !serves[node] {
			lacks = append(lacks, fmt.Sprintf("%s never served again after the last heal, in %d operations%s", node, asked[node], s.lastWords(node)))
		}
	}
	if node := s.strayed(); s.facts.OnlyAccepts && node != "" {
		lacks = append(lacks, fmt.Sprintf("nothing shows that %s served again: its clients were answered by other nodes while it was down, and it counts as ready if it accepts connections: set ready in the description to a request that only a working node answers", node))
	}
	lacks = append(lacks, s.ceased()...)
	for _, f := range evidence.SortedKeys(final) {
		if t := final[f]; t.Worked == 0 {
			lacks = append(lacks, strings.TrimSuffix(fmt.Sprintf("none of the %d final operations %s succeeded: %s", t.Asked, f, why[f]), ": "))
		}
	}
	return lacks
}

// strayed returns a node whose clients were answered while it was killed, paused or cut off
// from them; "" if there is none.
func (s *service) strayed() string {
	for _, w := range s.open {
		if w.err != "" {
			continue
		}
		down := w.silenced()
		asked, ok := make(map[string]int), make(map[string]int)
		for _, c := range invokedIn(s.calls, w) {
			if node := evidence.NodeOf(c); down[node] {
				asked[node]++
				if c.Type() == fallacy.OK && c.Complete.Index < w.Certain.ToOp {
					ok[node]++
				}
			}
		}
		for _, node := range evidence.SortedKeys(ok) {
			if ok[node] >= answeredLeast && 2*ok[node] > asked[node] {
				return node
			}
		}
	}
	return ""
}

// answered reports whether a call succeeded, or was told that a queue is empty.
func answered(c fallacy.Call) bool {
	return c.Type() == fallacy.OK || c.Type() == fallacy.Fail && c.Invoke.F == "dequeue" && evidence.FoundEmpty(c.Complete)
}

// foundHeld reports whether a node refused a lock because it is held, which shows that the node serves.
func foundHeld(c fallacy.Call) bool {
	return c.Type() == fallacy.Fail && c.Invoke.F == "acquire" && saysTaken().MatchString(c.Complete.Error)
}

var saysTaken = lazyregexp.New(`(?i)\b(held|locked|taken)\b`)

func (s *service) lastWords(node string) string {
	if s.facts.LastWords == nil {
		return ""
	}
	return "; the last line of its log: " + evidence.Cut(s.facts.LastWords(node))
}
