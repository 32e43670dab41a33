package runs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers/internal/evidence"
	"github.com/fallacy-dev/fallacy/internal/words"
)

const exitsDoc = `no process ended by itself

The agent on every node waits for the target's process, and starts it again if it
ends. That it ended though no fault had asked for it is the anomaly "crash", with the
signal or the exit status and the last line that was written before, or the one that
says why. So are crashes found that write nothing, such as a segmentation fault or a
process that the kernel killed to have its memory. A server that another program on
its node has started again counts as well, if it listens at a port of the target's.

Exits that the target declares as expected are ignored. So are those before the run began,
except for a segmentation fault, a bus error, an illegal instruction or an arithmetic fault.

Source: what ScyllaDB's and CockroachDB's testers look for after each run of Jepsen's.`

// End is an end of a node's process that no fault had asked for.
type End struct {
	Node   string
	At     time.Duration // since the run began
	Status string        // "exit status 1", "signal: killed"
	Output string        // the last lines that were written before
}

func (e End) when() string {
	if e.At < 0 {
		return "before the first operation"
	}
	return fmt.Sprint("after ", e.At.Round(100*time.Millisecond))
}

// Exits returns the checker of whether processes ended by themselves, on so many nodes.
func Exits(nodes int, ends []End) *fallacy.Checker {
	return &fallacy.Checker{
		Name:  "exits",
		Doc:   exitsDoc,
		Terms: crashesTerms,
		Check: func(context.Context, fallacy.History) (fallacy.Finding, error) {
			var found evidence.Anomalies
			for _, e := range alike(ends) {
				lines := strings.Split(e.Output, "\n")
				found.Add("crash", nil, "the process on %s ended by itself %s, with %s%s; the last that it wrote: %s",
					e.Node, e.when(), e.Status, repeated(e.count), evidence.Cut(lines[words.Reason(lines)]))
			}
			return found.Finding(nodes, nil), nil
		},
	}
}

// ends is an end with the number of times that it happened.
type ends struct {
	End
	count int
}

// alike returns the first end of each node with each status, with their number.
func alike(all []End) (firsts []*ends) {
	for _, e := range all {
		i := slices.IndexFunc(firsts, func(f *ends) bool { return f.Node == e.Node && f.Status == e.Status })
		if i < 0 {
			i, firsts = len(firsts), append(firsts, &ends{End: e})
		}
		firsts[i].count++
	}
	return firsts
}

func repeated(n int) string {
	if n == 1 {
		return ""
	}
	return fmt.Sprintf(", the first of %d times", n)
}
