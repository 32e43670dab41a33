package cmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/results"
	"github.com/spf13/cobra"
)

// Most runs of a hunt are identical until all nodes serve, and those of shrinking and of fallacy why for longer: see
// continue.go. A worker parks its machine there, and each run continues from a copy. The copy is a process of its own, made by
// fork, which judges its run and ends. It may park at a later step first, so that a worker is a chain of parked machines,
// of which the last reads the orders. One that gets an order with another beginning ends, and the one before it gets the order.

const copierName = "copier"

// copierCommand copies the process that has started it. With --try it has itself copied, and fails if that cannot be done here.
func copierCommand() *cobra.Command {
	var try bool
	cmd := &cobra.Command{
		Use:    copierName,
		Short:  "copy the process that asks for it on standard input",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if try {
				return sim.TryCopy([]string{"fallacy", copierName})
			}
			return sim.Copier()
		},
	}
	cmd.Flags().BoolVar(&try, "try", false, "find out whether processes can be copied here")
	return cmd
}

// lineage is a machine and the copies that descend from it. Each process has its own copy of this value.
type lineage struct {
	*huntServer
	job *job // that is being done; nil: it is done

	depth  int            // parked machines before this process
	at     sim.Checkpoint // where this one parks; step -1: when all nodes serve
	past   []byte         // what its controller has received until then; nil: it has not parked
	stray  bool           // it got an order with another past
	ran    time.Duration  // processor time of this process when its machine began to run
	busy   time.Duration  // processor time of the programs that is accounted for
	broken error          // why no more orders can be read
}

const (
	parkedMost = 5                     // machines in a chain: each keeps the memory of all nodes
	parkAfter  = 80 * time.Millisecond // of the processor: what took less is done again faster than it is copied
)

// run does the job, and those after it that can continue from copies of its machine. The error ends the worker. In a copy
// run does not return.
func (l *lineage) run(ctx context.Context) error {
	err := l.live(ctx)
	switch {
	case errors.Is(err, sim.ErrNoCopy):
	case l.stray:
		err = l.answer(receipt{Resend: true})
	case l.job == nil:
		err = l.broken
	case err != nil:
		err = l.answer(receipt{Failed: err.Error(), Copy: l.depth > 0})
	default:
		err = l.answer(receipt{Copy: l.depth > 0})
	}
	if l.depth > 0 {
		exitCopy(err)
	}
	return err
}

// exitCopy ends a process that is a copy.
func exitCopy(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(exitTrouble)
	}
	os.Exit(0)
}

// live runs the machine. It returns in each copy, with the job's run recorded and judged unless the machine has parked.
func (l *lineage) live(ctx context.Context) error {
	room, o, err := l.job.run.machineIn(cmp.Or(l.job.Home, l.job.Temp))
	if err != nil {
		return err
	}
	if l.at.Step, l.ran = -1, processorTime(); l.job.Start != "" {
		o.Steps = func(n int) []byte { return l.job.run.step(n) }
		o.Branch = &sim.Branch{
			Copier: []string{"fallacy", copierName}, Room: room, Ends: true,
			Wanted: l.parks, Next: l.continuation, Made: l.await, Arrived: l.arrived,
		}
	}
	said := &controllerWords{}
	result, err := runMachine(ctx, room, o, said)
	room = sim.RoomOf(room, result.Copy)
	defer os.RemoveAll(room)
	if l.past != nil || errors.Is(err, sim.ErrNoCopy) {
		return err
	}
	t := l.job.run
	dir, err := t.adopt(room, t.Runs, l.job.began, result, err, said)
	if err != nil {
		return err
	}
	if t.reseed.Seed != 0 {
		return dir.SaveJSON(results.MachineFile, result)
	}
	_, _, err = t.judgeSimulated(ctx, nil, dir, result, l.job.began)
	return err
}

// parks reports whether the machine is worth keeping at a checkpoint: where the next runs will differ, and at the first step
// for those that differ earlier.
func (l *lineage) parks(c sim.Checkpoint) bool {
	j := l.job
	if j.Shared == 0 || c.Step != 0 && c.Step != stepOf(j.Shared) || l.depth >= parkedMost || j.reseedsBy(c.At) {
		return false
	}
	l.at = c
	return processorTime()-l.ran+c.Busy() >= parkAfter
}

// reseedsBy reports whether the job's machine follows another seed at a virtual time.
func (j *job) reseedsBy(at time.Duration) bool { return j.Leave.Seed != 0 && j.Leave.Virtual <= at }

// past returns all that the controller of the job's run receives before a step; before step -1, its first part alone.
func (j *job) past(step int) []byte {
	all := encoded(j.run.opening())
	if step >= 0 {
		all = append(all, encoded(j.run.inside())...)
	}
	for n := range step {
		all = append(all, j.run.step(n)...)
	}
	return all
}

// continuation returns that of the next copy; nil: the machine is no longer needed.
func (l *lineage) continuation(busy time.Duration) *sim.Continuation {
	if l.job != nil {
		l.past = l.job.past(l.at.Step)
	} else if l.job, l.broken = l.next(); l.job == nil {
		return nil
	}
	j := l.job
	if l.stray = j.Start == "" || j.reseedsBy(l.at.At) || !bytes.Equal(j.past(l.at.Step), l.past); l.stray {
		return nil
	}
	then := &sim.Continuation{}
	if l.at.Step < 0 {
		then = j.run.continuation()
	}
	then.Reseed, then.Until = j.Leave.machine(), j.Leave.Until
	now := processorTime()
	l.owed += now - l.used + busy - l.busy
	l.used, l.busy = now, busy
	return then
}

// arrived makes this process a copy, which begins with no processor time of its own.
func (l *lineage) arrived() {
	l.depth++
	l.past, l.used, l.ran, l.busy = nil, 0, 0, 0
}

// await waits until a copy has ended. It has written the receipts of all orders that were read until then.
func (l *lineage) await(pid int) error {
	l.job, l.owed = nil, 0
	return awaitCopy(pid)
}
