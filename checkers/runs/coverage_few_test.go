package runs_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers"
	"github.com/fallacy-dev/fallacy/checkers/internal/script"
	"github.com/fallacy-dev/fallacy/checkers/runs"
)

// struck is the history of twenty seconds on n1, which is read at an interval. From 4 s to 16 s a fault with the
// given damage begins every period, and is healed 200 ms before the next.
func struck(t *testing.T, damage string, period, interval time.Duration, serves func(at time.Duration) bool) fallacy.History {
	t.Helper()
	const from, to, step = 4 * time.Second, 16 * time.Second, 100 * time.Millisecond
	var b strings.Builder
	fault := func(at time.Duration, f, value string) {
		fmt.Fprintf(&b, "nemesis/fault invoke %s null ~%v\nnemesis/fault info %s %s ~%v\n", f, at, f, value, at)
	}
	for at := step; at < 20*time.Second; at += step {
		switch {
		case at < from || at >= to:
		case (at-from)%period == 0:
			fault(at, "inject", `{"damage":{"n1":`+damage+`}}`)
		case (at-from)%period == period-2*step:
			fault(at, "heal", "null")
		}
		if at%interval == 0 {
			answer := "fail"
			if serves(at) {
				answer = "ok"
			}
			fmt.Fprintf(&b, "0 invoke read null @n1 ~%v\n0 %s read 1 @n1 ~%v\n", at+time.Millisecond, answer, at+2*time.Millisecond)
		}
	}
	h, err := script.History(b.String())
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestFewSuccessesEarnNoPass(t *testing.T) {
	const killed, unharmed, often = `{"process":"killed"}`, `{}`, 100 * time.Millisecond
	outside := func(at time.Duration) bool { return at < 4*time.Second || at >= 16*time.Second }
	for name, c := range map[string]struct {
		damage           string
		period, interval time.Duration
		serves           func(time.Duration) bool
		want             string // in the reason; empty: the pass is earned
	}{
		"blackouts back to back": {killed, 2 * time.Second, often, outside, "0 of 118 operations succeeded in the 11.8s between the first fault and the last heal"},
		"it serves between them": {killed, 2 * time.Second, often, func(at time.Duration) bool { return outside(at) || at%(2*time.Second) >= 1800*time.Millisecond }, ""},
		"one long blackout":      {killed, 12 * time.Second, often, outside, ""},
		"two successes in long slots": {unharmed, 2 * time.Second, often, func(at time.Duration) bool {
			return at == time.Second || at == 5*time.Second || at == 9*time.Second || at >= 16*time.Second
		}, "2 of 118 operations succeeded"},
		"few were asked for": {unharmed, 12 * time.Second, 3 * time.Second, func(time.Duration) bool { return true }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			coverage := runs.CoverageOf(runs.Facts{Faults: []string{"fault"}, Nodes: []string{"n1"}})
			j := checkers.Judge(t.Context(), struck(t, c.damage, c.period, c.interval, c.serves), []*fallacy.Checker{coverage}, checkers.Options{})[0]
			if earned := j.Finding.Verdict == fallacy.Valid; earned != (c.want == "") || !strings.Contains(j.Finding.Reason, c.want) {
				t.Errorf("got %s, %q, want %q", j.Finding.Verdict, j.Finding.Reason, c.want)
			}
		})
	}
}
