package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/schedule"
)

// respites is the maximum time that faults are postponed, as a multiple of the recovery time.
const respites = 4

func newRun(test fallacy.Test, cluster fallacy.Cluster, opts Options) *run {
	chance := fallacy.NewChance(test.Seed)
	r := &run{
		test: test, cluster: cluster, opts: opts,
		sched:   schedule.New(test.Concurrency, chance.At("clients")),
		nemeses: make(map[string]*nemesis),
		done:    newCompletions(),
		under:   make([]fallacy.Op, test.Concurrency),
		worked:  make(map[string]int),
	}
	r.sched.Pace(test.Rate, chance.At("rate"))
	r.sched.Respite(respites * test.Recovery)
	r.sched.Reseed(schedule.Reseed(opts.Reseed))
	if opts.AwaitNodes && len(test.Nemeses) > 0 {
		r.outages = outages{left: respites * test.Recovery, nodes: make(map[string]*outage), faults: make(map[string]span)}
	}
	r.front = front(cluster)
	for w := range test.Concurrency {
		r.workers = append(r.workers, r.newWorker(w, 0))
	}
	for _, n := range test.Nemeses {
		r.addNemesis(n)
	}
	return r
}

func (r *run) addNemesis(n fallacy.Nemesis) *nemesis {
	at := fallacy.NewChance(r.test.Seed).At("nemesis").At(n.Name)
	r.sched.Nemesis(n.Name, n.Schedule, at.At("schedule"))
	r.nemeses[n.Name] = &nemesis{Nemesis: n, cluster: r.cluster, chance: at.At("fault"), done: r.done, in: make(chan order, 1)}
	return r.nemeses[n.Name]
}

// front returns the nodes that clients talk to: all, unless the target names some.
func front(c fallacy.Cluster) []fallacy.Node {
	target, ok := c.Target.(fallacy.Fronted)
	if !ok || len(target.Entrances()) == 0 {
		return c.Nodes
	}
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n fallacy.Node) bool { return !slices.Contains(target.Entrances(), n.Name) })
}

func (r *run) newWorker(w, life int) *worker {
	return &worker{
		node: r.front[w%len(r.front)],
		open: func(ctx context.Context, n fallacy.Node) (fallacy.Client, error) {
			conn, err := r.cluster.Target.Open(ctx, n)
			if err != nil {
				return nil, err
			}
			client, err := r.test.Workload.ClientOver(conn)
			if err != nil {
				return nil, errors.Join(err, conn.Close())
			}
			return client, nil
		},
		timeout: r.test.OpTimeout,
		done:    r.done,
		life:    life,
		in:      make(chan fallacy.Op, 1),
	}
}

// start starts one goroutine per worker and one per nemesis.
func (r *run) start(ctx context.Context) {
	r.work = ctx
	for _, w := range r.workers {
		r.goros.Go(func() { w.run(ctx) })
	}
	for _, n := range r.nemeses {
		r.goros.Go(func() { n.run(ctx) })
	}
}

// stop ends the goroutines. If one hangs in a client or a fault, it is abandoned after a while.
func (r *run) stop() {
	for _, w := range r.workers {
		close(w.in)
	}
	for _, n := range r.nemeses {
		close(n.in)
	}
	ended := make(chan struct{})
	go func() { r.goros.Wait(); close(ended) }()
	select {
	case <-ended:
	case <-time.After(grace):
		r.opts.Note("a client or a fault did not return and was abandoned")
	}
}

func (r *run) handOut(op fallacy.Op) {
	if op.IsClient() {
		w := op.Process % len(r.workers)
		r.under[w] = op
		r.workers[w].in <- op
		return
	}
	n := r.nemeses[op.Nemesis]
	n.under = op
	n.in <- order{op, n.injected}
	if op.F == inject {
		n.injected++
	}
}

// accept returns the op of a completion; ok is false if its worker or nemesis has been given
// up.
func (r *run) accept(c completion) (fallacy.Op, bool) {
	if c.op.IsClient() {
		return c.op, r.workers[c.op.Process%len(r.workers)].life == c.life
	}
	return c.op, r.nemeses[c.op.Nemesis].life == c.life
}

// grace is how long a client may take to return after its context was done.
const grace = 2 * time.Second

// giveUp returns an Info completion for every op whose client or fault should have returned
// long ago, and replaces the worker or nemesis that hangs in it.
func (r *run) giveUp() []fallacy.Op {
	var lost []fallacy.Op
	now := r.now()
	for w := range r.workers {
		if !r.sched.Busy(w) || now-r.under[w].Time < r.test.OpTimeout+grace {
			continue
		}
		old := r.workers[w]
		close(old.in)
		r.workers[w] = r.newWorker(w, old.life+1)
		next := r.workers[w]
		r.goros.Go(func() { next.run(r.work) })
		op := r.under[w]
		op.Type = fallacy.Info
		op.Error = fmt.Sprintf("the client did not return within %v after its timeout", grace)
		lost = append(lost, op)
	}
	for name, old := range r.nemeses {
		if !r.sched.Working(name) || now-old.under.Time < faultTimeout+grace {
			continue
		}
		old.givenUp.Store(true)
		close(old.in)
		next := old.next()
		r.nemeses[name] = next
		r.goros.Go(func() { next.run(r.work) })
		op := old.under
		op.Type = fallacy.Info
		op.Error = fmt.Sprintf("the fault did not return within %v after its timeout", grace)
		lost = append(lost, op)
	}
	return lost
}
