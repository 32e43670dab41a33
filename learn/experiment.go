package learn

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers"
	"github.com/fallacy-dev/fallacy/nemesis"
	"github.com/fallacy-dev/fallacy/workloads"
)

// Experiment is a question about distributed systems, with a program that gets it wrong and one
// that does not.
type Experiment struct {
	Name     string
	Question string
	Expected string   // what one expects of the broken program
	Mends    string   // what the mended program does instead
	Costs    string   // what that costs
	Seen     Source   // where it happened; may be zero
	Faults   []string // under which the programs run, as --faults has them; they may be empty

	nodes, workers int           // workers: 0 means two for each node
	behind         int           // how many nodes, the first ones, clients do not talk to
	rate           float64       // operations a second
	latency        time.Duration // mean time that a message takes; 0: a millisecond
	quiet, faulty  time.Duration // mean time between faults, and that each lasts; 0: a second
	time           time.Duration // how long clients and faults act; 0: five seconds
	workload       func() *fallacy.Workload
	connect        func(c conn) fallacy.Conn // the workload's client is over this
	broken, mended func(*node)

	asked string // the workload that judges the programs as nodes of their own; empty: the experiment itself
}

// Source is something that is told elsewhere.
type Source struct{ What, Address string }

// Part is a heading of the catalogue with its experiments.
type Part struct {
	Name        string
	Experiments []*Experiment
}

// Find returns the experiment with the given name; nil if there is none.
func Find(name string) *Experiment {
	for _, p := range Catalogue() {
		for _, e := range p.Experiments {
			if e.Name == name {
				return e
			}
		}
	}
	return nil
}

// Names returns the names of all experiments, in the order of the catalogue.
func Names() (names []string) {
	for _, p := range Catalogue() {
		for _, e := range p.Experiments {
			names = append(names, e.Name)
		}
	}
	return names
}

// Seeds is how many seeds [Experiment.Search] tries.
const Seeds = 50

// Recording is one run of an experiment.
type Recording struct {
	Seed        uint64
	History     fallacy.History
	Workload    *fallacy.Workload
	Nemeses     []fallacy.Nemesis
	Nodes       []string
	Front       []string // the nodes that clients talk to
	Concurrency int
	Rate        float64 // operations a second
	Messages    int     // between nodes
}

// Trial is the former name of [Recording].
type Trial = Recording

// clearer is how many seeds after the first that shows a mistake may show it with fewer operations.
const clearer = 10

// Search returns one of the first recordings of the broken program that its checkers find invalid: the one with
// the anomaly that the fewest operations prove.
func (e *Experiment) Search(ctx context.Context) (best Recording, err error) {
	last, fewest := uint64(Seeds), math.MaxInt
	for seed := uint64(1); seed <= last && fewest > 2; seed++ {
		t, err := e.Run(ctx, seed, false)
		if err != nil {
			return t, err
		}
		for _, j := range checkers.Judge(ctx, t.History, t.Workload.Checkers, checkers.Options{}) {
			for _, a := range j.Finding.Anomalies {
				if j.Finding.Verdict == fallacy.Invalid && len(a.Ops) < fewest {
					best, fewest = t, len(a.Ops)
				}
			}
		}
		if last == Seeds && fewest < math.MaxInt {
			last = seed + clearer
		}
	}
	if fewest == math.MaxInt {
		return best, fmt.Errorf("%s: none of %d seeds shows the mistake", e.Name, Seeds)
	}
	return best, nil
}

// Run runs the mended program, or the broken one. The same seed has the same history.
func (e *Experiment) Run(ctx context.Context, seed uint64, mended bool) (Recording, error) {
	e = e.withDefaults()
	program := e.broken
	if mended {
		program = e.mended
	}
	t := Recording{Seed: seed, Workload: e.workload(), Concurrency: e.workers, Rate: e.rate}
	chance := fallacy.NewChance(seed)
	w := newWorld(e.nodes, e.latency, program, chance.At("world"))
	defer w.stop()
	t.Nodes, t.Front = slices.Clone(w.names), slices.Clone(w.names[e.behind:])
	for _, name := range e.Faults {
		n, err := nemesis.At(name, nemesis.Schedule{Quiet: e.quiet, Fault: e.faulty}, nemesis.NodePlaces(w.names))
		if err != nil {
			return t, fmt.Errorf("%s: %w", e.Name, err)
		}
		t.Nemeses = append(t.Nemeses, n)
	}
	d := newDriver(ctx, w, t, chance)
	if err := d.connect(e.connect); err != nil {
		return t, fmt.Errorf("%s: %w", e.Name, err)
	}
	d.run(e.time)
	t.History, t.Messages = d.history, w.sent
	return t, ctx.Err()
}

func (e *Experiment) withDefaults() *Experiment {
	with := *e
	if with.workers == 0 {
		with.workers = 2 * with.nodes
	}
	for field, usual := range map[*time.Duration]time.Duration{
		&with.latency: time.Millisecond, &with.quiet: time.Second, &with.faulty: time.Second, &with.time: 5 * time.Second,
	} {
		if *field == 0 {
			*field = usual
		}
	}
	return &with
}

// offered returns a workload with one of its weaker models, or "", and without some of its
// functions.
func offered(w *fallacy.Workload, model string, without ...string) func() *fallacy.Workload {
	return func() *fallacy.Workload {
		part, err := workloads.Offered(w, fallacy.Offer{Model: model, Without: without})
		if err != nil {
			panic(err) // the catalogue is wrong, which its test finds
		}
		return part
	}
}
