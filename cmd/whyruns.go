package cmd

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"sync"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers"
	"github.com/fallacy-dev/fallacy/internal/jumps"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/nemesis"
	"github.com/fallacy-dev/fallacy/results"
)

// why is a search for the moment at which a failure became inevitable.
type why struct {
	dir      *results.Dir
	run      results.Run
	prepared *prepared
	history  fallacy.History
	machine  sim.Result

	kinds      []string        // of anomalies
	shown      time.Duration   // when the history began to fail
	whole      bool            // only the end of the history shows it
	injections []nemesis.Event // before it showed
	begun      time.Duration   // the history, on the machine's clock

	choices []choice   // of chance in the record that may matter, in order
	axis    jumps.Axis // until it showed

	temp    string
	workers workers
	cores   int
	budget  time.Duration
	tell    func(runs int, spent time.Duration)
	calm    bool // no fault begins after the moment

	samples []jumps.Sample
	runs    int
	spent   time.Duration
	each    time.Duration // processor time of one of the latest runs
}

// openWhy reads a run, and finds when its history began to fail.
func (c Catalogue) openWhy(path string) (*why, error) {
	dir, err := results.Open(path)
	if err != nil {
		return nil, err
	}
	w := &why{dir: dir}
	if w.prepared, w.run, err = c.recordedRun(dir.Path()); err != nil {
		return nil, err
	}
	if w.run.Remote != "sim" {
		return nil, fmt.Errorf("%s ran with --on %s: only what ran with --on sim can be repeated", path, w.run.Remote)
	}
	if w.history, _, err = dir.History(); err != nil {
		return nil, err
	}
	if w.machine, err = machineOf(dir); err != nil {
		return nil, err
	}
	w.begun = w.run.Epoch.Sub(sim.StartOf(w.run.Epoch))
	if err := w.shorten(); err != nil {
		return nil, err
	}
	plan, err := nemesis.PlanOf(w.history, w.run.Seed, min(w.run.Time, w.shown))
	if err != nil {
		return nil, err
	}
	w.injections = slices.DeleteFunc(plan.Events, func(e nemesis.Event) bool { return e.F != "inject" })
	w.axis = jumps.NewAxis(w.shown, nil)
	w.temp, err = os.MkdirTemp("", "fallacy-why-")
	return w, err
}

func (w *why) close() error { return errors.Join(w.workers.close(), os.RemoveAll(w.temp)) }

var errNothingToExplain = errors.New("no checker of the workload sees an anomaly in the history, so that there is nothing to explain")

// judge returns the kinds of anomalies that the workload's checkers see in a history until a time.
func (w *why) judge(h fallacy.History, until time.Duration) (kinds []string) {
	n := sort.Search(len(h), func(i int) bool { return h[i].Time > until })
	for _, j := range checkers.Judge(context.Background(), slices.Clone(h[:n]), w.prepared.test.Workload.Checkers, checkers.Options{Parallel: 1}) {
		for _, a := range j.Finding.Anomalies {
			if j.Finding.Verdict == fallacy.Invalid && !slices.Contains(kinds, a.Name) {
				kinds = append(kinds, a.Name)
			}
		}
	}
	return kinds
}

// shorten finds the operation with which the history began to fail. That something is lost, only its end can say.
func (w *why) shorten() (err error) {
	h := w.history
	if w.kinds = w.judge(h, math.MaxInt64); len(w.kinds) == 0 {
		return fmt.Errorf("%s: %w", w.dir.Path(), errNothingToExplain)
	}
	if slices.Contains(w.kinds, "lost") {
		w.whole = true
		w.shown, err = shownAt(w.dir, w.run)
		return err
	}
	n := sort.Search(len(h)-1, func(i int) bool { return len(w.judge(h, h[i].Time)) > 0 })
	w.shown = h[n].Time
	w.kinds = w.judge(h, w.shown)
	return nil
}

// whyGrace is how much longer than the record other runs have to fail: an answer may come a little later.
const whyGrace = 20 * time.Millisecond

// until is when runs end; 0: by themselves.
func (w *why) until() time.Duration {
	if w.whole || w.shown > w.run.Time {
		return 0
	}
	return w.shown + whyGrace
}

// Where the search begins, and how exactly it ends.
const (
	whyMoments = 12
	whyRounds  = 4 // runs from each moment
	whyFewest  = 2 // rounds without which there is no answer
	whyFine    = 2 * time.Microsecond
)

// search returns the parts of the run with their shares of failures. Until it has found a jump, it leaves a third of the
// budget for the question about faults.
func (w *why) search(ctx context.Context) ([]jumps.Part, error) {
	limit := w.budget
	if len(w.injections) > 0 {
		if always, err := w.alwaysFails(ctx); always || err != nil {
			return w.axis.Parts(w.samples), err
		}
		limit -= limit / 3
	}
	if err := w.survey(ctx, limit); err != nil {
		return nil, err
	}
	if err := w.listChoices(ctx); err != nil {
		return nil, err
	}
	curve, err := w.refine(ctx, limit)
	if err != nil || len(w.causes(curve)) == 0 {
		return curve, err
	}
	return w.refine(ctx, w.budget)
}

// survey has the run continue from moments all over it. It ends at once if the budget is too short for an answer.
func (w *why) survey(ctx context.Context, limit time.Duration) error {
	for round := 0; round < whyFewest || round < whyRounds && w.affords(whyMoments, limit); round++ {
		for i := 0; i < whyMoments; i += w.cores {
			var moments []time.Duration
			for k := i; k < min(i+w.cores, whyMoments); k++ {
				moments = append(moments, w.shown*time.Duration(k)/whyMoments)
			}
			if err := w.try(ctx, moments); err != nil {
				return err
			}
			// The first runs start the nodes, and say little about what the others take.
			if left := (whyFewest-round)*whyMoments - i - len(moments); left > 0 && (w.spent > w.budget || w.runs > w.cores && !w.affords(left/2, w.budget)) {
				return w.lacks(left)
			}
		}
		w.report()
	}
	return nil
}

// affords reports whether n more runs are likely to stay within a limit of processor time.
func (w *why) affords(n int, limit time.Duration) bool { return w.lacks(n).needed <= limit }

// lacks returns the error for a budget that does not suffice for n more runs.
func (w *why) lacks(n int) tooShort {
	return tooShort{run: w.dir.Path(), each: w.each, needed: w.spent + time.Duration(n)*w.each}
}

// tooShort is the error of a budget that does not suffice for an answer.
type tooShort struct {
	run          string
	each, needed time.Duration
}

func (e tooShort) Error() string {
	return fmt.Sprintf("one run takes %v of processor time, and an answer takes many: fallacy why %s --for %v",
		e.each.Round(10*time.Millisecond), e.run, e.enough())
}

// enough is a budget that suffices, with some time to come near the moment.
func (e tooShort) enough() time.Duration { return (2*e.needed + time.Second).Truncate(time.Second) }

// report says how far the search is.
func (w *why) report() {
	if w.tell != nil {
		w.tell(w.runs, w.spent)
	}
}

// refine continues the search until the places of all jumps are known, or the limit of processor time is reached.
func (w *why) refine(ctx context.Context, limit time.Duration) ([]jumps.Part, error) {
	for w.affords(w.cores, limit) {
		next := w.axis.Next(w.samples, w.cores, whyFine)
		if len(next) == 0 {
			break
		}
		if err := w.try(ctx, next); err != nil {
			return nil, err
		}
		w.report()
	}
	return w.axis.Parts(w.samples), nil
}

// try has the run go on otherwise from each of some moments on.
func (w *why) try(ctx context.Context, moments []time.Duration) error {
	made, spent, errs := make([]jumps.Sample, len(moments)), make([]time.Duration, len(moments)), make([]error, len(moments))
	var group sync.WaitGroup
	free := make(chan bool, w.cores)
	for i, at := range moments {
		w.runs++
		seed := w.runs
		free <- true
		group.Go(func() {
			defer func() { <-free }()
			made[i].At = at
			made[i].Failed, spent[i], errs[i] = w.once(ctx, at, seed)
		})
	}
	group.Wait()
	w.samples = append(w.samples, made...)
	before := w.spent
	for _, s := range spent {
		w.spent += s
	}
	w.each = (w.spent - before) / time.Duration(len(moments))
	return errors.Join(errs...)
}

// once reports whether the run fails if it continues with other choices from a time on.
func (w *why) once(ctx context.Context, at time.Duration, n int) (failed bool, spent time.Duration, err error) {
	room := filepath.Join(w.temp, strconv.Itoa(n))
	defer os.RemoveAll(room)
	temp := filepath.Join(room, "tmp")
	if err := os.MkdirAll(temp, 0o755); err != nil {
		return false, 0, err
	}
	o := order{Run: w.prepared.canonical(), Temp: temp, Start: "why", Shared: max(1, at), Home: w.temp}
	o.Run.Runs = filepath.Join(room, "runs")
	o.Leave.At, o.Leave.Seed, o.Leave.Calm = at, fallacy.NewChance(w.run.Seed).At("why").Nth(n).Uint64()|1, w.calm
	o.Leave.Virtual = w.begun + at
	if until := w.until(); until > 0 {
		o.Leave.Until = w.begun + until
	}
	if spent, err = w.workers.run(ctx, o); err != nil {
		return false, spent, err
	}
	made, err := filepath.EvalSymlinks(filepath.Join(o.Run.Runs, "latest"))
	if err != nil {
		return false, spent, err
	}
	dir, err := results.Open(made)
	if err != nil {
		return false, spent, err
	}
	machine, err := machineOf(dir)
	if err != nil {
		return false, spent, err
	}
	spent += machine.CPU
	h, _, err := dir.History()
	if err != nil {
		return false, spent, err
	}
	if err := w.sameUntil(at, h, machine); err != nil {
		return false, spent, err
	}
	end := time.Duration(math.MaxInt64)
	if w.until() > 0 {
		end = w.until()
	}
	kinds := w.judge(h, end)
	return slices.ContainsFunc(kinds, func(k string) bool { return slices.Contains(w.kinds, k) }), spent, nil
}

// sameUntil returns an error if a run was another before the moment at which it was to become one.
func (w *why) sameUntil(at time.Duration, h fallacy.History, machine sim.Result) error {
	other := errors.New("the run does not repeat: it was recorded by another build of fallacy or of the servers")
	for i := range int((w.begun + at) / sim.MarkEvery) {
		if i >= len(w.machine.Marks) || i >= len(machine.Marks) || machine.Marks[i] != w.machine.Marks[i] {
			return fmt.Errorf("%w: system calls differ from %v of simulated time on", other, time.Duration(i)*sim.MarkEvery)
		}
	}
	for i, op := range w.history {
		if op.Time >= at {
			break
		}
		if i >= len(h) || line(h[i]) != line(op) {
			return fmt.Errorf("%w: the histories differ from %v on", other, op.Time)
		}
	}
	return nil
}
