package controller

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fallacy-dev/fallacy"
	faults "github.com/fallacy-dev/fallacy/nemesis"
)

// restarts is a fault after whose heal n2 takes some time to serve again.
type restarts struct {
	takes time.Duration
	back  *atomic.Pointer[time.Time]
	early *atomic.Int32 // injections that met n2 before it was back
}

func (f restarts) down() bool { return time.Now().Before(*f.back.Load()) }

func (f restarts) Inject(context.Context, *rand.Rand, fallacy.Cluster) (fallacy.Value, error) {
	if f.down() {
		f.early.Add(1)
	}
	f.back.Store(new(time.Now().Add(time.Hour)))
	return fallacy.Nil(), nil
}

func (f restarts) Verify(context.Context, fallacy.Cluster) (fallacy.Value, error) {
	return fallacy.Nil(), nil
}

func (f restarts) Heal(context.Context, fallacy.Cluster) error {
	if back := time.Now().Add(f.takes); back.Before(*f.back.Load()) {
		f.back.Store(&back)
	}
	return nil
}

func TestFaultsWaitForNodes(t *testing.T) {
	const length, recovery = 30 * time.Second, 30 * time.Second
	for _, c := range []struct {
		name         string
		lasts, takes time.Duration // a fault, and the start after it
		await        bool
		early        bool
		least, most  time.Duration // that the workload lasts under faults
	}{
		{"a slow node", time.Second, 10 * time.Second, true, false, length + 24*time.Second, length + 60*time.Second},
		{"unless it is asked for", time.Second, 10 * time.Second, false, true, length, length},
		{"a quick node under long faults", 4 * time.Second, 500 * time.Millisecond, true, false, length, length},
		{"one that stays down", time.Second, time.Minute * 30, true, true, length + outageMost*recovery, length + outageMost*recovery + time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fault := restarts{takes: c.takes, back: new(atomic.Pointer[time.Time]), early: new(atomic.Int32)}
				fault.back.Store(new(time.Now()))
				w := &world{invoke: func(_ context.Context, node string, op fallacy.Op) (fallacy.Value, error) {
					if node == "n2" && fault.down() || node == "n3" { // n3 never serves, as a standby may not
						return fallacy.Nil(), fallacy.ErrFailed
					}
					return op.Value, nil
				}}
				test := testOf(3, reads(0))
				test.Time, test.Recovery, test.Rate = length, recovery, 50
				test.Nemeses = []fallacy.Nemesis{{Name: "kill", Fault: fault, Schedule: faults.Schedule{Quiet: 6 * time.Second, Fault: c.lasts}.Generator()}}
				j, lasted := &journal{}, length
				if err := Run(t.Context(), test, clusterOf(w, 3), Options{Record: j.record, AwaitNodes: c.await, Prolonged: func(until time.Duration) { lasted = until }}); err != nil {
					t.Fatal(err)
				}
				var injections int
				var lastHeal time.Duration
				for call := range j.ops.Faults() {
					if lastHeal = call.Invoke.Time; call.Invoke.F == inject {
						injections++
					}
				}
				if early := fault.early.Load(); early > 0 != c.early || injections < 2 {
					t.Errorf("%d of %d injections met a node that was down", early, injections)
				}
				if lasted < c.least || lasted > c.most || lastHeal != lasted {
					t.Errorf("it is said to have lasted %v, want %v to %v; the last heal came after %v", lasted, c.least, c.most, lastHeal)
				}
			})
		})
	}
}
