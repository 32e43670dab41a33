package cmd

import (
	"fmt"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/nemesis"
)

// The usual faults suit systems that start in a moment. One that takes longer than slowStart would be killed
// again before it serves, and be down for most of the run.
const (
	slowStart  = 6 * time.Second
	quietMost  = 40 * time.Second
	pacedTurns = 5 // injections of each fault that a run has time for
)

// awaitsNodes reports whether faults wait for nodes that do not serve. They do for systems that may take long to start,
// unless the command that repeats the run sets their times.
func (t *prepared) awaitsNodes() bool {
	_, slow := t.target.(fallacy.StartTimeout)
	r := t.canonical()
	return slow && t.Given != nil && t.Plan == "" && !t.Stepwise && !r.isGiven("quiet-time") && !r.isGiven("fault-time")
}

// keepPace returns what changes a test to the pace of a system that takes long to start; nil if the user has
// set the times, or a plan has them.
func (r request) keepPace(awaits bool, say func(format string, args ...any)) func(test *fallacy.Test, start time.Duration) {
	was := defaultRequest()
	if r.Given == nil || r.Plan != "" || r.Stepwise || r.Quiet != was.Quiet || r.isGiven("quiet-time") {
		return nil
	}
	return func(test *fallacy.Test, start time.Duration) {
		if start < slowStart || len(test.Nemeses) == 0 {
			return
		}
		quiet := start / 2
		if !awaits { // a pause has to cover a start
			quiet += start
		}
		quiet = min(quiet, quietMost).Round(time.Second)
		if length := pacedTurns * (quiet + r.Fault); r.isGiven("time") {
			quiet = max(r.Quiet, min(quiet, test.Time/4))
		} else {
			test.Time = max(test.Time, length.Round(time.Second))
		}
		if !r.isGiven("recovery") {
			test.Recovery = max(test.Recovery, 4*start.Round(time.Second))
		}
		for i := range test.Nemeses {
			test.Nemeses[i].Schedule = nemesis.Schedule{Quiet: quiet, Fault: r.Fault}.Generator()
		}
		say("%s", fmt.Sprintf("it took %v to start, so that faults pause for %v and the workload lasts %v: --quiet-time and --time say otherwise", start.Round(time.Second), quiet, test.Time))
	}
}
