package controller

import (
	"fmt"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/schedule"
)

// outages keeps track of nodes that have stopped serving, for [Options.AwaitNodes].
type outages struct {
	left    time.Duration      // for how long faults may still wait; 0: they do not
	nodes   map[string]*outage // those that have served
	counted time.Duration      // the wait until then has been added to the run
	awaited string             // the node that the user was last told of
}

// outage is the time since a node was first asked after its last success.
type outage struct {
	since time.Duration
	asked bool
}

// note records an op of a client at the node that it usually talks to.
func (o *outages) note(op fallacy.Op) {
	switch n := o.nodes[op.Node]; {
	case op.Type == fallacy.OK && n == nil:
		o.nodes[op.Node] = &outage{}
	case op.Type == fallacy.OK:
		n.asked = false
	case op.Type == fallacy.Invoke && n != nil && !n.asked:
		n.since, n.asked = op.Time, true
	}
}

// longest returns the node with the longest outage, if faults are to wait for it, and from when on they are.
func (o *outages) longest(nodes []fallacy.Node, now time.Duration) (node string, from time.Duration) {
	from = now
	for _, one := range nodes {
		if n := o.nodes[one.Name]; n != nil && n.asked && n.since+schedule.RespiteAfter < from {
			node, from = one.Name, n.since+schedule.RespiteAfter
		}
	}
	return node, from
}

// noteOutage passes on an op that says whether a node serves. Tests that run elsewhere do not.
func (r *run) noteOutage(op fallacy.Op) {
	if r.outages.left > 0 && op.IsClient() && op.Node == r.workers[op.Process%len(r.workers)].node.Name {
		r.outages.note(op)
	}
}

// awaitNodes holds back faults while a node has an outage, and prolongs the workload by that time.
func (r *run) awaitNodes(now time.Duration) {
	o := &r.outages
	r.sched.Postponed = false
	if o.left == 0 || r.sched.Until <= o.counted {
		return
	}
	node, from := o.longest(r.front, now)
	if from = max(from, o.counted); node == "" || from >= r.sched.Until {
		o.awaited = ""
		return
	}
	wait := min(now-from, o.left)
	o.left, o.counted = o.left-wait, now
	r.sched.Suspend(now, wait)
	r.sched.Postponed = o.left > 0
	if r.test.Time += wait; r.opts.Prolonged != nil {
		r.opts.Prolonged(r.test.Time)
	}
	switch {
	case o.left == 0:
		r.opts.Note(fmt.Sprintf("%s does not serve, and faults wait no longer: they have for %d times --recovery", node, respites))
	case o.awaited == "":
		r.opts.Note(fmt.Sprintf("faults wait until %s serves again, and the run lasts that much longer", node))
	}
	o.awaited = node
}
