package run

import (
	"context"

	"github.com/fallacy-dev/fallacy/results"
)

// goOn asks what the run is, now that the target serves, and has that from here on. What has been recorded of the nodes
// stays.
func (t *Trial) goOn(ctx context.Context, c Cluster, run *results.Run) error {
	next, err := t.Continue(ctx)
	if err != nil {
		return err
	}
	next.Test.Target = t.Test.Target // it knows the nodes
	t.Test, t.About, t.Pace, t.AwaitNodes, t.Lenient = next.Test, next.About, next.Pace, next.AwaitNodes, next.Lenient
	if err := t.refuse(c); err != nil {
		return err
	}
	t.sayWhat()
	members := run.Members
	*run = t.record(run.Started, c)
	run.Members = members
	return nil
}
