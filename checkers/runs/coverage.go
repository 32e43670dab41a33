package runs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
)

const coverageDoc = `the run exercised the system enough to support a verdict

Valid means that a pass by the other checkers means something:

  - At least one operation succeeded, and of every function that was invoked at
    least one did.
  - Every fault that was asked for took effect at least once while clients invoked
    operations, and not much less often than it was injected. That it did is what
    its own verification found, and that nothing was answered while every node was
    killed, paused or cut off from clients. An injection that came too late, as
    other faults had ended all that it was about, does not count.
  - Between the first fault and the last heal the system served for a twentieth or
    more of the time in which faults did not keep all nodes from it at once, and
    every node did that was left alone for long enough. Services that cannot stand in
    for each other each served for a twentieth of the time, whatever was done to them.
    Five operations succeeded in that time, or half of all, also if faults followed
    each other too closely to leave it any. None of this is asked of less than 3 s.
  - Every node was asked, and after the last heal each served again, every function that
    had worked before the first fault did, and the workload's final operations
    succeeded. Clients that are answered by other nodes do not show that.
  - Where there was no fault, every node and every function worked until the end.
  - Nothing was lost on the way: no node, no connection to one, no log.

Otherwise the verdict is unknown, and the reason names all that was lacking. It is
never invalid. A fault's name stands for all of its variants: partition for
partition:halves. The details have the figures: for each fault how often it took
effect and what became of the operations that were invoked under it, for each node
how long it served. The last four are asked of runs, and not of histories alone.

It cannot see whether the operations were of a kind that the fault could have
harmed.

Source: Jepsen's stats checker, which asks whether every function succeeded.`

// Facts is what is known of a run besides its history.
type Facts struct {
	Faults []string // names of the nemeses that were asked for
	Nodes  []string // that were to serve; none: a history of unknown origin, of which less is asked
	Final  int      // index of the first of the workload's final operations; 0: there are none
	Lost   []string // what was lost on the way, in a clause each

	OpTimeout time.Duration // after which the run gave a call up; 0: not known
	Waited    bool          // whether the run went on until every usual function had succeeded after the last heal, or gave up

	// OnlyAccepts says that nodes counted as ready as soon as they accepted connections, so that
	// only their clients show that they served again.
	OnlyAccepts bool

	// Unlike says that the nodes are services that cannot stand in for each other: each has to serve
	// between the first fault and the last heal.
	Unlike bool
	// Front are the nodes that the workload's clients connect to, if those are only some: what these
	// answer to other functions than AskHealth shows whether the system serves.
	Front []string

	// LastWords returns the last line that a node's process wrote; nil: not known.
	LastWords func(node string) string
}

// AskHealth is the function that only asks a service whether it is healthy.
const AskHealth = "health"

// front returns the nodes that show whether the system serves.
func (f Facts) front() []string {
	if len(f.Front) > 0 {
		return f.Front
	}
	return f.Nodes
}

// asked returns the nodes that have to answer. Services that clients do not connect to are at least asked for
// their health.
func (f Facts) asked() []string {
	if f.Unlike {
		return f.Nodes
	}
	return f.front()
}

// shows reports whether the success of a call shows that the system serves. A test that runs beside the
// system is sent to no node, and may succeed without reaching one.
func (f Facts) shows(c fallacy.Call) bool {
	return !elsewhere(c, f.front()) && (len(f.Front) == 0 || c.Invoke.F != AskHealth)
}

// Coverage returns the checker of whether the history supports a verdict. Faults are the names of the nemeses
// that were asked for.
func Coverage(faults []string) *fallacy.Checker {
	return CoverageOf(Facts{Faults: slices.Clone(faults)})
}

// CoverageOf returns the checker of whether a run supports a verdict.
func CoverageOf(facts Facts) *fallacy.Checker {
	return &fallacy.Checker{
		Name: "coverage",
		Doc:  coverageDoc,
		Check: func(ctx context.Context, h fallacy.History) (fallacy.Finding, error) {
			return checkCoverage(supported(h), facts), ctx.Err()
		},
	}
}

// Tried counts how often something was asked for and how often it worked.
type Tried struct {
	Asked  int `json:"asked"`
	Worked int `json:"worked"`
}

// UnderFault counts the injections of a fault, and the operations that were invoked while it was in force.
type UnderFault struct {
	Tried
	Overtaken int `json:"overtaken,omitempty"` // injections that came too late, as other faults had done as much
	Invoked   int `json:"invoked"`             // operations while it was in force
	OK        int `json:"ok"`                  // of them
}

// Served measures how a node served between the first fault and the last heal.
type Served struct {
	Tried
	Time  time.Duration `json:"served_ns"`          // in which it served
	Well  time.Duration `json:"well_ns"`            // the longest in which nothing was done to it
	After int           `json:"ok_after_last_heal"` // operations that succeeded after that
}

// Covered is the details of what [Coverage] finds.
type Covered struct {
	Functions map[string]Tried      `json:"functions"`
	Faults    map[string]UnderFault `json:"faults,omitempty"`
	Nodes     map[string]*Served    `json:"nodes,omitempty"`
	Period    time.Duration         `json:"period_ns,omitempty"` // from the first fault to the last heal
	Time      time.Duration         `json:"served_ns,omitempty"` // of it, in which the system served
	Ceased    bool                  `json:"ceased,omitempty"`    // not all nodes and functions served again after the last heal
}

func checkCoverage(h fallacy.History, facts Facts) fallacy.Finding {
	details := Covered{Functions: make(map[string]Tried), Faults: make(map[string]UnderFault)}
	var calls []fallacy.Call
	succeeded := 0
	for c := range h.Calls() {
		calls = append(calls, c)
		f := details.Functions[c.Invoke.F]
		f.Asked++
		if c.Type() == fallacy.OK {
			f.Worked++
			succeeded++
		}
		details.Functions[c.Invoke.F] = f
	}
	var lacks []string
	if len(calls) == 0 {
		lacks = append(lacks, "no operation was invoked")
	} else if succeeded == 0 {
		lacks = append(lacks, "no operation succeeded")
	}
	lacks = append(lacks, idleFunctions(details.Functions)...)
	open := windows(h)
	for _, name := range facts.Faults {
		t, lack := faultTried(name, open, calls)
		details.Faults[name] = t
		if lack != "" {
			lacks = append(lacks, lack)
		}
	}
	if lack := absent(details.Faults); lack != "" {
		lacks = append(lacks, lack)
	}
	lacks = append(lacks, answeredWhileDown(open, facts.front(), calls)...)
	if len(facts.Nodes) > 0 && succeeded > 0 {
		s := service{facts: facts, open: open, calls: calls, heals: healsOf(h)}
		lacks = append(lacks, s.judge(&details)...)
	}
	lacks = append(lacks, facts.Lost...)
	finding := fallacy.Finding{Verdict: fallacy.Valid, Examined: len(calls), Details: details}
	if len(lacks) > 0 {
		finding.Verdict, finding.Reason, finding.Reasons = fallacy.Unknown, strings.Join(lacks, "; "), lacks
	}
	return finding
}

// idleFunctions returns a clause for each function that never succeeded.
func idleFunctions(functions map[string]Tried) []string {
	var lacks []string
	for f, t := range functions {
		if t.Worked == 0 {
			lacks = append(lacks, fmt.Sprintf("%s never succeeded in %d calls", f, t.Asked))
		}
	}
	slices.Sort(lacks)
	return lacks
}
