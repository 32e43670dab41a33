package learn

import (
	"context"
	"errors"
	"reflect"
	"strconv"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/schedule"
)

// driver lets clients and nemeses act on a world, and records what they do.
type driver struct {
	ctx       context.Context
	world     *world
	recording Recording
	sched     *schedule.Scheduler
	chance    fallacy.Chance
	clients   []fallacy.Client // by worker
	history   fallacy.History
}

func newDriver(ctx context.Context, w *world, t Recording, chance fallacy.Chance) *driver {
	d := &driver{ctx: ctx, world: w, recording: t, chance: chance.At("nemesis"), sched: schedule.New(t.Concurrency, chance.At("generator"))}
	d.sched.Pace(t.Rate, chance.At("pace"))
	for _, n := range t.Nemeses {
		d.sched.Nemesis(n.Name, n.Schedule, chance.At(n.Name))
	}
	return d
}

// conn is a client's connection to a node.
type conn struct {
	client *node
	to     string
	apart  Asker // instead of these: a node of its own; see Workload
}

// Close implements fallacy.Conn.
func (c conn) Close() error {
	if c.apart != nil {
		return c.apart.Close()
	}
	return nil
}

// patience is how long clients wait for an answer.
const patience = time.Second

// request sends a client's request and waits for the answer.
func request[A any](ctx context.Context, c conn, m any) (answer A, err error) {
	if c.apart != nil {
		err = c.apart.Ask(ctx, reflect.TypeOf(m).Name(), m, &answer)
		return answer, err
	}
	return ask[A](c.client, c.to, m, patience)
}

// connect opens a client for each worker. Workers take turns with the nodes in front.
func (d *driver) connect(open func(conn) fallacy.Conn) error {
	for i := range d.recording.Concurrency {
		n := &node{name: "c" + strconv.Itoa(i+1), client: true, world: d.world}
		d.world.nodes[n.name] = n
		n.start()
		client, err := d.recording.Workload.ClientOver(open(conn{client: n, to: d.nodeOf(i)}))
		if err != nil {
			return err
		}
		d.clients = append(d.clients, client)
	}
	return nil
}

func (d *driver) nodeOf(worker int) string { return d.recording.Front[worker%len(d.recording.Front)] }

// Limits on the phases after the operations under faults.
const (
	healTime  = 5 * time.Second
	finalTime = 60 * time.Second
)

// run lets clients and faults act for a while, then heals all, then lets clients read what is left.
// These are the phases of any other run.
func (d *driver) run(length time.Duration) {
	d.sched.Plan(d.recording.Workload.Generator)
	d.phase(length)
	d.sched.Held = true
	d.sched.Last(func() fallacy.Generator { return healOnce{} })
	d.phase(healTime)
	d.sched.Held = false
	d.sched.Plan(d.recording.Workload.Final)
	d.phase(finalTime)
}

// phase acts until there is nothing more to do, or no longer than the given time.
func (d *driver) phase(length time.Duration) {
	w := d.world
	d.sched.Until = w.now + length
	for d.ctx.Err() == nil {
		next := d.sched.Next(w.now)
		switch {
		case next.Note:
			d.record(*next.Op)
		case next.Op != nil && next.Op.IsClient():
			d.invoke(*next.Op)
		case next.Op != nil:
			d.act(*next.Op)
		case next.Done && d.sched.Outstanding() == 0:
			return
		default:
			then := d.sched.Until
			if next.Done {
				then = w.now + 2*patience // whatever is outstanding has ended by then
			}
			if next.Wait >= 0 {
				then = min(then, w.now+next.Wait)
			}
			was := len(d.history)
			w.advance(then, func() bool { return len(d.history) > was })
		}
	}
}

func (d *driver) record(op fallacy.Op) fallacy.Op {
	op.Index, op.Time = len(d.history), d.world.now
	d.history = append(d.history, op)
	return op
}

func (d *driver) complete(op fallacy.Op) { d.sched.Complete(d.record(op)) }

// invoke lets a client perform op.
func (d *driver) invoke(op fallacy.Op) {
	worker := op.Process % d.recording.Concurrency
	op.Node = d.nodeOf(worker)
	op = d.record(op)
	d.world.nodes["c"+strconv.Itoa(worker+1)].spawn(func() {
		value, err := d.clients[worker].Invoke(d.ctx, op)
		switch {
		case err == nil:
			op.Type, op.Value = fallacy.OK, value
		case errors.Is(err, fallacy.ErrFailed):
			if op.Type = fallacy.Fail; !value.IsNil() {
				op.Value = value
			}
			op.Error = err.Error()
		default:
			op.Type, op.Error = fallacy.Info, err.Error()
		}
		d.complete(op)
	})
}

// act lets a nemesis perform op.
func (d *driver) act(op fallacy.Op) {
	op = d.record(op)
	op.Type = fallacy.Info
	cluster := fallacy.Cluster{Control: d.world}
	for _, name := range d.world.names {
		cluster.Nodes = append(cluster.Nodes, fallacy.Node{Name: name})
	}
	for _, n := range d.recording.Nemeses {
		if n.Name != op.Nemesis {
			continue
		}
		var err error
		if op.F == schedule.Inject {
			var damage, evidence fallacy.Value
			if damage, err = n.Fault.Inject(d.ctx, d.chance.Nth(op.Index).Rand(), cluster); err == nil {
				evidence, err = n.Fault.Verify(d.ctx, cluster)
			}
			op.Value = fallacy.Object(fallacy.Field{Name: "damage", Value: damage}, fallacy.Field{Name: "evidence", Value: evidence})
		} else {
			err = n.Fault.Heal(d.ctx, cluster)
		}
		if err != nil {
			op.Error = err.Error()
		}
	}
	d.complete(op)
}

// healOnce generates the last heal of a nemesis.
type healOnce struct{}

// Next returns the heal as soon as the nemesis is idle.
func (g healOnce) Next(now fallacy.Moment) (*fallacy.Op, fallacy.Generator) {
	if len(now.Idle) == 0 {
		return nil, g
	}
	return &fallacy.Op{Time: now.Time, Process: fallacy.NemesisProcess, Nemesis: now.Idle[0], F: "heal"}, nil
}

// Update implements fallacy.Generator.
func (g healOnce) Update(fallacy.Moment, fallacy.Op) fallacy.Generator { return g }
