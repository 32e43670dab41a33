package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
)

// lastLook is the time limit for checking that nodes are ready if no time is left.
const lastLook = 5 * time.Second

// awaitRecovery continues the workload gen until every node has answered and every usual
// function has succeeded, and then waits until the target reports every node ready. Answers
// alone are not enough: two nodes that both believe they lead answer at once, and the final
// reads would see data that one of them is about to discard.
func (r *run) awaitRecovery(ctx context.Context, gen fallacy.Generator) error {
	r.opts.Note("waiting until every node serves again")
	until := r.now() + r.test.Recovery
	if gen != nil {
		r.sched.Plan(recovering{
			gen: gen, until: until, nodes: r.front,
			serves: strings.Repeat("0", min(len(r.front), r.test.Concurrency)), lacks: r.usual(),
		})
		if err := r.phase(ctx, r.test.Recovery); err != nil {
			return err
		}
	}
	// Ask them once even if no time is left. Mistakes of clients are no reason to stop waiting: a
	// node that has had less than its time would count as one that does not come back.
	cluster := r.cluster
	cluster.Target = asked{cluster.Target}
	if err := awaitReady(ctx, cluster, max(until-r.now(), lastLook)); err != nil {
		r.opts.Note(fmt.Sprintf("continuing after %v: %v", r.test.Recovery, err))
		if r.opts.Unready != nil {
			r.opts.Unready(err)
		}
	}
	return nil
}

// usualShare is the least share of all successful ops, one in so many, of a function that is
// waited for: a rare one may not be invoked for long.
const usualShare = 20

// askHealth is the function that asks a service whether it is healthy. Its calls are so frequent that a slow test would
// count as rare beside them, so they do not count against a function that has succeeded more than once. Health alone
// does not show that the system has recovered: a proxy is healthy before it serves.
const askHealth = "health"

// usual returns the functions that have worked so far and are not rare, each with a space
// before and after it. Without faults there is nothing that they have to recover from.
func (r *run) usual() string {
	if len(r.test.Nemeses) == 0 {
		return " "
	}
	all := 0
	for _, n := range r.worked {
		all += n
	}
	names := " "
	for _, f := range slices.Sorted(maps.Keys(r.worked)) {
		if n := r.worked[f]; usualShare*n >= all || n > 1 && usualShare*n >= all-r.worked[askHealth] {
			names += f + " "
		}
	}
	return names
}

// How long the workload pauses after an op that did not succeed in this phase: at first, and at
// most. A system that takes long to recover is not asked hundreds of times a second.
const (
	firstPause = 10 * time.Millisecond
	mostPause  = 100 * time.Millisecond
)

// recovering is a workload that continues until every node has answered an op that was
// invoked in this phase and every usual function has succeeded, or until its time is over. It
// has strings where a set would do, as a generator must be a value.
type recovering struct {
	gen    fallacy.Generator
	until  time.Duration
	nodes  []fallacy.Node
	serves string // by node: '1' if it has answered
	lacks  string // the functions that have not succeeded yet, as usual returns them
	pause  time.Duration
	next   time.Duration // when it is over
}

// Next returns the workload's next op until everything works.
func (r recovering) Next(now fallacy.Moment) (*fallacy.Op, fallacy.Generator) {
	if now.Time >= r.until || r.all() {
		return nil, nil
	}
	op, rest := r.gen.Next(now)
	if op != nil && op.Time < r.next {
		later := *op
		later.Time = r.next
		op = &later
	}
	if rest == nil {
		return op, nil
	}
	r.gen = rest
	return op, r
}

func (r recovering) all() bool {
	for i := range len(r.serves) {
		if r.serves[i] != '1' {
			return false
		}
	}
	return r.lacks == " "
}

// Update records which node has answered, and to what. No op from before the heal is outstanding in this
// phase, so every completion belongs to an op that was invoked in it.
func (r recovering) Update(now fallacy.Moment, event fallacy.Op) fallacy.Generator {
	r.gen = r.gen.Update(now, event)
	switch event.Type {
	case fallacy.Fail, fallacy.Info:
		r.pause = min(max(2*r.pause, firstPause), mostPause)
		r.next = now.Time + r.pause
	case fallacy.OK:
		r.pause, r.next = 0, 0
		node := event.Process % now.Concurrency % len(r.nodes)
		// Workers beyond the first of each node may be sent elsewhere, as to the tests of a system of services.
		if event.Process%now.Concurrency == node || event.Node == "" || event.Node == r.nodes[node].Name {
			r.serves = r.serves[:node] + "1" + r.serves[node+1:]
		}
		r.lacks = strings.Replace(r.lacks, " "+event.F+" ", " ", 1)
	}
	return r
}
