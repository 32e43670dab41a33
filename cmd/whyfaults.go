package cmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy/internal/hunt"
	"github.com/fallacy-dev/fallacy/internal/jumps"
	"github.com/fallacy-dev/fallacy/nemesis"
)

// Where the faults alone bring a failure out, its chance can only jump at an injection. Finding which takes a few runs,
// where the search for an instant takes a hundred.

// How many runs that agree answer a question: if the budget allows, and at least.
const (
	whyAgree      = 10
	whyAgreeLeast = 3
)

// alwaysFails reports whether every run fails that has the same faults, and other choices from the first operation on.
func (w *why) alwaysFails(ctx context.Context) (bool, error) {
	for w.runs < whyAgreeLeast || w.runs < whyAgree && w.spent < w.budget/4 {
		if err := w.try(ctx, make([]time.Duration, min(w.cores, whyAgreeLeast))); err != nil {
			return false, err
		}
		if slices.ContainsFunc(w.samples, func(s jumps.Sample) bool { return !s.Failed }) {
			return false, nil
		}
		if w.runs < whyAgreeLeast && !w.affords(1, w.budget) {
			return false, w.lacks(3 * whyAgreeLeast)
		}
	}
	return true, nil
}

// decisiveFault looks for the injection after which runs fail without any further one. It returns the runs before and after it,
// and a sentence; none if there is no such injection.
func (w *why) decisiveFault(ctx context.Context) (parts []jumps.Part, says string, err error) {
	var moments []time.Duration
	for _, e := range w.injections {
		moments = append(moments, e.At)
	}
	w.calm, w.samples = true, nil
	pairs := make([]int, len(moments)) // of runs from just before and just after each injection
	k := jumps.Likeliest(nil, moments)
	for ; pairs[k] < whyAgree && w.affords(2, w.budget); k = jumps.Likeliest(w.samples, moments) {
		if err := w.try(ctx, []time.Duration{max(0, moments[k]-whyFine), moments[k] + whyFine}); err != nil {
			return nil, "", err
		}
		pairs[k]++
		w.report()
	}
	if pairs[k] < whyAgreeLeast {
		return nil, "", w.lacks(2 * whyAgreeLeast)
	}
	before, after := jumps.SplitAt(w.samples, moments[k], w.shown)
	if parts = []jumps.Part{before, after}; len(risesOf(parts)) == 0 {
		return nil, "", nil
	}
	return parts, fmt.Sprintf("These faults bring it out. Without further ones %s until %s, and from %s on %d of %d: %s.",
		share(before, "failed"), instant(before.To), instant(after.From), after.Failed, after.Of, w.inWords(w.injections[k])), nil
}

// inWords describes an injection.
func (w *why) inWords(e nemesis.Event) string {
	setup := hunt.Setup{Resolved: true, Time: w.run.Time, Faults: []hunt.Fault{{Nemesis: e.Nemesis, At: e.At, Until: w.run.Time, Conditions: e.Conditions}}}
	return strings.TrimSuffix(setup.Story(damageWords), ", until the end")
}
