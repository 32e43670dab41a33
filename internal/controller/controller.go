package controller

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/schedule"
)

// Options are the parameters of a run besides the test and the cluster.
type Options struct {
	// Record is called with ops in the order of the history, with index and time set. When
	// it returns, the ops must be safe from a crash of this process. An error ends the run.
	Record func(ops []fallacy.Op) error

	// Note is called with messages for the user; may be nil.
	Note func(text string)

	// Ready is called once every node is ready, before the first op; may be nil.
	Ready func(ctx context.Context)

	// Final is called with the index of the first of the workload's final ops, if it has
	// any; may be nil.
	Final func(index int)

	// Unready is called with the reason if not every node is ready in time after the final
	// heal; may be nil.
	Unready func(err error)

	// ReadyTimeout limits the wait until every node is ready at the start.
	ReadyTimeout time.Duration

	Reseed Reseed

	// Longer has the workload go on until that time, after it was the same as without. 0: it ends when the test says so.
	Longer time.Duration

	// AwaitNodes has faults wait while a node that has served does not, and the workload last that much longer: for at most
	// twice the test's Recovery at a time, and four times in all. Faults without a schedule do not wait.
	AwaitNodes bool

	// Prolonged is called with the new end of the workload under faults whenever that has moved; may be nil.
	Prolonged func(until time.Duration)

	// Steps returns the nth step of the run, from 0 on; may be nil.
	Steps func(n int) (Step, error)
}

// Reseed has clients choose by another seed from a time in the history on. Faults come as they did.
type Reseed struct {
	At   time.Duration
	Seed uint64 // 0: nothing changes
	Calm bool   // no fault begins after it
}

// run is a test in progress.
type run struct {
	test    fallacy.Test
	cluster fallacy.Cluster
	front   []fallacy.Node // of the cluster, those that clients talk to
	opts    Options

	sched   *schedule.Scheduler
	workers []*worker
	nemeses map[string]*nemesis
	done    *completions
	hasty   bool           // the phase does not wait for outstanding ops at its end
	under   []fallacy.Op   // by worker: the last op handed out
	worked  map[string]int // by function: ops that succeeded
	outages outages
	began   time.Time
	index   int
	steps   int             // that were asked for
	open    bool            // steps may add nemeses, and name the end of this phase
	work    context.Context // context of all operations; an interrupt does not cancel it
	goros   sync.WaitGroup
}

// Run runs test on cluster. When ctx is done it ends the workload early, but still heals,
// waits for recovery and performs the final ops. It only returns errors of its own, such as
// nodes that never became ready or a record that cannot be written.
func Run(ctx context.Context, test fallacy.Test, cluster fallacy.Cluster, opts Options) error {
	if err := check(test, cluster, opts); err != nil {
		return err
	}
	if opts.Note == nil {
		opts.Note = func(string) {}
	}
	if err := awaitReady(ctx, cluster, opts.ReadyTimeout); err != nil {
		return err
	}
	if opts.Ready != nil {
		opts.Ready(ctx)
	}
	r := newRun(test, cluster, opts)
	// Outstanding ops end by their own timeout, as cancelling them on an interrupt would
	// create more unknown outcomes.
	work, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	r.start(work)
	err := r.phases(ctx)
	stop()
	r.stop()
	return err
}

func check(test fallacy.Test, cluster fallacy.Cluster, opts Options) error {
	switch {
	case len(cluster.Nodes) == 0:
		return errors.New("the cluster has no nodes")
	case test.Concurrency < 1:
		return fmt.Errorf("concurrency is %d, want at least 1", test.Concurrency)
	case test.Workload == nil || test.Workload.Generator == nil || test.Workload.Client == nil:
		return errors.New("the test has no workload with a generator and a client")
	case test.OpTimeout <= 0:
		return fmt.Errorf("the operation timeout is %v, want more than 0", test.OpTimeout)
	case opts.Record == nil:
		return errors.New("Options.Record is nil")
	}
	return nil
}

// phases performs the phases of a run.
func (r *run) phases(ctx context.Context) error {
	r.began = time.Now()
	workload := r.test.Workload
	r.sched.Plan(workload.Generator)
	r.hasty = r.test.OpTimeout >= longOps
	r.open = r.test.Time == OpenEnd
	err := r.phase(ctx, r.test.Time)
	r.open = false
	if more := r.opts.Longer - r.test.Time; err == nil && more > 0 && ctx.Err() == nil {
		r.test.Time += more
		err = r.phase(ctx, more)
	}
	r.outages.left = 0
	if err != nil {
		return errors.Join(err, r.healUnrecorded(context.WithoutCancel(ctx)))
	}
	r.hasty, r.sched.Held = false, true
	r.sched.Last(func() fallacy.Generator { return healOnce{} })
	ctx = context.WithoutCancel(ctx)
	if err := r.phase(ctx, 2*faultTimeout); err != nil {
		return errors.Join(err, r.healUnrecorded(ctx))
	}
	r.sched.Held = false
	gen := r.sched.Rest() // continued after the heal
	r.sched.Plan(nil)
	if r.test.Recovery > 0 {
		if err := r.awaitRecovery(ctx, gen); err != nil {
			return err
		}
	}
	r.sched.Plan(workload.Final)
	if r.opts.Final != nil && workload.Final != nil {
		r.opts.Final(r.index)
	}
	return r.phase(ctx, finalTimeout)
}

// healUnrecorded heals after an error, when ops cannot be recorded any more.
func (r *run) healUnrecorded(ctx context.Context) error {
	var errs []error
	for _, n := range r.test.Nemeses {
		ctx, cancel := context.WithTimeout(ctx, faultTimeout)
		errs = append(errs, n.Fault.Heal(ctx, r.cluster))
		cancel()
	}
	return errors.Join(errs...)
}

// longOps is the operation timeout from which the final heal does not wait for outstanding operations,
// such as a test of some seconds: faults would go on for as long as the slowest one.
const longOps = 10 * time.Second

// finalTimeout limits the time for the workload's final ops.
const finalTimeout = time.Minute

func (r *run) now() time.Duration { return time.Since(r.began) }

// phase hands out ops until the generators are exhausted, limit is over or ctx is done, and
// then waits until no op is outstanding.
func (r *run) phase(ctx context.Context, limit time.Duration) error {
	r.sched.Until = r.now() + limit
	timer := time.NewTimer(0)
	defer timer.Stop()
	var taken []completion
	for {
		if ctx.Err() != nil {
			r.sched.Until = 0
		}
		if err := r.takeSteps(); err != nil {
			return err
		}
		taken = r.done.take(taken)
		wait, over, err := r.step(taken)
		if over || err != nil {
			return err
		}
		if r.open && (wait < 0 || wait > r.untilStep()) {
			wait = r.untilStep()
		}
		resetTimer(timer, wait)
		select {
		case <-r.done.signal:
		case <-timer.C:
		case <-interrupted(ctx, r.sched.Until):
		}
	}
}

// interrupted returns ctx.Done(), or nil if the interrupt has been handled.
func interrupted(ctx context.Context, until time.Duration) <-chan struct{} {
	if until == 0 {
		return nil
	}
	return ctx.Done()
}

// giveUpEvery is the interval at which hanging workers are looked for.
const giveUpEvery = 100 * time.Millisecond

func resetTimer(t *time.Timer, wait time.Duration) {
	if wait < 0 || wait > giveUpEvery {
		wait = giveUpEvery
	}
	t.Reset(wait)
}

// step records the completions in taken together with the next invocations, and only then
// hands out the new ops.
func (r *run) step(taken []completion) (wait time.Duration, over bool, err error) {
	r.awaitNodes(r.now())
	var batch []fallacy.Op
	for _, c := range taken {
		if op, ok := r.accept(c); ok {
			batch = append(batch, r.answered(op))
		}
	}
	for _, op := range r.giveUp() {
		batch = append(batch, r.answered(op))
	}
	completed := len(batch)
	var d schedule.Decision
	for {
		if d = r.sched.Next(r.now()); d.Op == nil {
			break
		}
		if d.Note {
			r.opts.Note(d.Op.Value.String())
			continue
		}
		op := *d.Op
		if op.IsClient() && op.Node == "" {
			op.Node = r.workers[op.Process%len(r.workers)].node.Name
		}
		op.Index = r.index
		r.index++
		r.noteOutage(op)
		batch = append(batch, op)
	}
	if len(batch) > 0 {
		if err := r.opts.Record(batch); err != nil {
			return 0, true, fmt.Errorf("record the history: %w", err)
		}
	}
	for _, op := range batch[completed:] {
		r.handOut(op)
	}
	return d.Wait, d.Done && (r.hasty || r.sched.Outstanding() == 0), nil
}

// answered sets the index and time of a completion and passes it to the scheduler. The time
// is that of the recording, which is slightly late: in the worst case, ops appear
// concurrent that were not.
func (r *run) answered(op fallacy.Op) fallacy.Op {
	op.Index, op.Time = r.index, r.now()
	r.index++
	if op.IsClient() && op.Type == fallacy.OK {
		r.worked[op.F]++
	}
	r.noteOutage(op)
	r.sched.Complete(op)
	return op
}
