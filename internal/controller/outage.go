package controller

import (
	"fmt"
	"time"

	"github.com/fallacy-dev/fallacy"
)

// Faults wait for a node that has not served for outageLeast, and for outageGrace after the heal of what may have caused that.
// The grace is shorter than the usual pause between faults, and long enough for a quick restart.
const (
	outageLeast = 2 * time.Second
	outageGrace = time.Second
	outageMost  = 2 // times the recovery time, after which a node is not expected back
)

// outages keeps track of nodes that have stopped serving, for [Options.AwaitNodes].
type outages struct {
	left    time.Duration      // for how long faults may still wait; 0: they do not
	nodes   map[string]*outage // those that have served
	faults  map[string]span    // by nemesis: its last fault
	counted time.Duration      // the wait until then has been added to the run
}

// outage is the time since a node was first asked after its last success.
type outage struct {
	since  time.Duration
	asked  bool
	waited time.Duration // by faults
}

// span is the time for which a fault was in force.
type span struct {
	began, ended time.Duration
	healed       bool
}

// note records an op of a nemesis, or of a client at the node that it usually talks to.
func (o *outages) note(op fallacy.Op) {
	switch n, last := o.nodes[op.Node], o.faults[op.Nemesis]; {
	case !op.IsClient() && op.F == inject && op.Type == fallacy.Invoke:
		o.faults[op.Nemesis] = span{began: op.Time}
	case !op.IsClient() && op.F == heal && op.Type == fallacy.Info:
		o.faults[op.Nemesis] = span{last.began, op.Time, true}
	case !op.IsClient():
	case op.Type == fallacy.OK && n == nil:
		o.nodes[op.Node] = &outage{}
	case op.Type == fallacy.OK:
		*n = outage{}
	case op.Type == fallacy.Invoke && n != nil && !n.asked:
		n.since, n.asked = op.Time, true
	}
}

// due returns from when on faults wait for an outage; false while a fault that may have caused it is in force.
func (o *outages) due(n *outage) (from time.Duration, ok bool) {
	from = n.since + outageLeast
	for _, f := range o.faults {
		if f.began > n.since+outageGrace {
			continue
		}
		if !f.healed {
			return 0, false
		}
		from = max(from, f.ended+outageGrace)
	}
	return from, true
}

// longest returns the node that faults have had to wait for the longest, if any, and since when.
func (o *outages) longest(nodes []fallacy.Node, now time.Duration) (node string, from time.Duration) {
	from = now
	for _, one := range nodes {
		if n := o.nodes[one.Name]; n != nil && n.asked {
			if due, ok := o.due(n); ok && due < from {
				node, from = one.Name, due
			}
		}
	}
	return node, from
}

// noteOutage passes on an op, unless it is a test that ran elsewhere than at its worker's node.
func (r *run) noteOutage(op fallacy.Op) {
	if r.outages.left > 0 && (!op.IsClient() || op.Node == r.workers[op.Process%len(r.workers)].node.Name) {
		r.outages.note(op)
	}
}

// awaitNodes holds back faults while a node has an outage, and prolongs the workload by that time.
func (r *run) awaitNodes(now time.Duration) {
	o := &r.outages
	waiting := r.sched.Postponed
	r.sched.Postponed = false
	if o.left == 0 || r.sched.Until <= o.counted {
		return
	}
	node, from := o.longest(r.front, now)
	if from = max(from, o.counted); node == "" || from >= r.sched.Until {
		return
	}
	wait := min(now-from, o.left)
	o.left, o.counted = o.left-wait, now
	r.sched.Suspend(now, wait)
	r.sched.Postponed = o.left > 0
	r.test.Time += wait
	if r.opts.Prolonged != nil {
		r.opts.Prolonged(r.test.Time)
	}
	o.nodes[node].waited += wait
	switch {
	case o.left == 0 || o.nodes[node].waited >= outageMost*r.test.Recovery:
		delete(o.nodes, node)
		r.opts.Note(fmt.Sprintf("%s does not serve, and faults wait no longer: a longer --recovery gives it more time", node))
	case !waiting:
		r.opts.Note(fmt.Sprintf("faults wait until %s serves again, and the run lasts that much longer", node))
	}
}
