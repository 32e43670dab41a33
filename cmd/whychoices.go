package cmd

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/jumps"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// choice is something that chance decided in the recorded run: a draw of the machine, or an operation. Its times are those
// of the history. Runs that continue from Turn or before decide it anew, and those from any later moment keep it.
type choice struct {
	sim.Draw
	op *fallacy.Op // the invocation, if it is an operation
}

// A sync, a message or a wait is slow if it takes whySlow at least, and whySlower times as long as usual.
const (
	whySlow   = time.Millisecond
	whySlower = 3
)

func (c choice) slow() bool { return c.Took >= max(whySlow, whySlower*c.Usual) }

// weight says how likely a jump is at the choice: the longer a delay, the more it can upset.
func (c choice) weight() float64 {
	switch {
	case c.op != nil:
		return 3
	case c.Of == sim.DrawnBytes:
		return 1
	case c.slow():
		return math.Sqrt(float64(c.Took) / float64(whySlow))
	}
	return 0
}

func (c choice) String() string {
	if c.op != nil {
		return fmt.Sprintf("process %d called %s", c.op.Process, callInWords(c.op))
	}
	switch took := lasting(c.Took); c.Of {
	case sim.DrawnSync:
		return fmt.Sprintf("a sync of %s took %s", c.Host, took)
	case sim.DrawnWait:
		return fmt.Sprintf("a thread of %s waited %s for a processor", c.Host, took)
	case sim.DrawnMessage:
		return fmt.Sprintf("a message from %s to %s took %s", c.Host, c.To, took)
	}
	return c.Host + " drew random numbers"
}

func callInWords(op *fallacy.Op) string {
	if op.Node == "" {
		return fmt.Sprintf("%s (op %d)", op.F, op.Index)
	}
	return fmt.Sprintf("%s at %s (op %d)", op.F, op.Node, op.Index)
}

// listChoices repeats the run until it failed, to learn what chance decided in it, and where jumps are to be expected.
func (w *why) listChoices(ctx context.Context) error {
	t, used := *w.prepared, processorTime()
	t.Runs, t.reseed.Until = filepath.Join(w.temp, "again"), w.begun+w.shown+whyGrace
	t.drew = func(d sim.Draw) {
		d.Turn, d.At = d.Turn-w.begun, d.At-w.begun
		if c := (choice{Draw: d}); c.weight() > 0 {
			w.choices = append(w.choices, c)
		}
	}
	_, machine, err := t.record(ctx, nil, t.Runs, time.Now())
	if err != nil {
		return err
	}
	w.spent += machine.CPU + processorTime() - used
	for c := range w.history.Calls() {
		w.choices = append(w.choices, choice{sim.Draw{Turn: c.Invoke.Time, At: c.Invoke.Time}, c.Invoke})
	}
	slices.SortStableFunc(w.choices, func(a, b choice) int { return cmp.Compare(a.Turn, b.Turn) })
	var suspects []jumps.Suspect
	for _, c := range w.choices {
		suspects = append(suspects, jumps.Suspect{At: c.Turn, Weight: c.weight()})
	}
	w.axis = jumps.NewAxis(w.shown, suspects)
	return nil
}

// decided returns the choices that runs from one moment make anew, and those from a later one keep: the weightiest first.
func (w *why) decided(from, to time.Duration) []choice {
	all := slices.DeleteFunc(slices.Clone(w.choices), func(c choice) bool { return c.Turn < from || c.Turn >= to })
	slices.SortStableFunc(all, func(a, b choice) int { return cmp.Compare(b.weight(), a.weight()) })
	return all
}

// underWay returns the longest delay that began before a moment and had not ended then.
func (w *why) underWay(at time.Duration) (longest choice, ok bool) {
	for _, c := range w.choices {
		if c.slow() && c.Turn < at && c.At+c.Took > at && c.Took > longest.Took {
			longest, ok = c, true
		}
	}
	return longest, ok
}
