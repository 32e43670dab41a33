package controller

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/generator"
)

// The workload continues after the last heal until what worked before works again, and no
// longer than that where something never worked.
func TestRunWaitsForEveryFunction(t *testing.T) {
	const later = 400 * time.Millisecond
	for _, c := range []struct {
		name   string
		worked bool // before the fault
	}{{"writes come back later", true}, {"writes never work", false}} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var broken bool
				var healed time.Time
				w := &world{invoke: func(_ context.Context, _ string, op fallacy.Op) (fallacy.Value, error) {
					if broken {
						healed = time.Now()
					}
					if op.F == "write" && (!c.worked || broken || !healed.IsZero() && time.Since(healed) < later) {
						return fallacy.Nil(), fmt.Errorf("read-only: %w", fallacy.ErrFailed)
					}
					return op.Value, nil
				}}
				writes := generator.From(func(_ fallacy.Chance, n int) (string, fallacy.Value) { return "write", fallacy.Int(n) })
				test := testOf(4, generator.Mix(reads(0), writes))
				test.Nemeses = []fallacy.Nemesis{{Name: "break", Fault: breaker{broken: &broken}, Schedule: turns(600 * time.Millisecond)}}
				j := runIn(t, t.Context(), test, clusterOf(w, 2))
				var healAt, writeAt time.Duration
				for _, op := range j.ops {
					switch {
					case op.F == heal && op.Type == fallacy.Info:
						healAt = op.Time
					case op.F == "write" && op.Type == fallacy.OK:
						writeAt = op.Time
					}
				}
				took := j.ops[len(j.ops)-1].Time - healAt
				if c.worked && writeAt < healAt || took > later+200*time.Millisecond {
					t.Errorf("healed at %v, the last write succeeded at %v, and the run ended %v after the heal", healAt, writeAt, took)
				}
			})
		})
	}
}

// A system that does not serve after the last heal is asked now and then, and not all the time.
func TestRecoveryPausesAfterFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{invoke: func(context.Context, string, fallacy.Op) (fallacy.Value, error) {
			return fallacy.Nil(), fmt.Errorf("no leader: %w", fallacy.ErrFailed)
		}}
		test := testOf(4, generator.Rate(1000, reads(0)))
		j := runIn(t, t.Context(), test, clusterOf(w, 2))
		during, after := 0, 0
		for _, op := range j.ops {
			switch {
			case op.Type != fallacy.Invoke:
			case op.Time < test.Time:
				during++
			default:
				after++
			}
		}
		if during < 500 || after < 5 || after > 50 {
			t.Errorf("%d ops in %v, and then %d in %v; want hundreds and then 5 to 50", during, test.Time, after, test.Recovery)
		}
	})
}

// A test that takes long is waited for however often services are asked for their health; one that runs once is not.
func TestHealthMakesNoFunctionRare(t *testing.T) {
	r := run{test: fallacy.Test{Nemeses: make([]fallacy.Nemesis, 1)}, worked: map[string]int{askHealth: 900, "order": 60, "price": 4, "audit": 2, "first": 1}}
	if got, want := r.usual(), " health order price "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
