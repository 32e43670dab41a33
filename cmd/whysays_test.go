package cmd

import (
	"regexp"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/jumps"
	"github.com/fallacy-dev/fallacy/internal/resultstest"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/results"
)

// A cause is named only if the runs from just before it and from just after it differ.
func TestWhySays(t *testing.T) {
	const ms = time.Millisecond
	dir, err := results.Create(t.TempDir(), "test", time.Now())
	resultstest.Must(t, err)
	h := fallacy.History{
		{Index: 0, Time: 700 * ms, Process: 0, Type: fallacy.Invoke, F: "read", Node: "n1"},
		{Index: 1, Time: 800 * ms, Process: 1, Type: fallacy.Invoke, F: "write", Node: "n2"},
		{Index: 2, Time: 900 * ms, Process: 1, Type: fallacy.OK, F: "write", Node: "n2"},
		{Index: 3, Time: 1000 * ms, Process: 0, Type: fallacy.OK, F: "read", Node: "n1"},
	}
	choices := []choice{
		{Draw: sim.Draw{Of: sim.DrawnSync, Turn: 200 * ms, At: 200 * ms, Took: 340 * ms, Usual: ms, Host: "n1"}},
		{Draw: sim.Draw{Of: sim.DrawnMessage, Turn: 200*ms + 50*time.Microsecond, At: 201 * ms, Took: 20 * ms, Usual: ms, Host: "n2", To: "n1"}},
		{sim.Draw{Turn: h[0].Time}, &h[0]}, {sim.Draw{Turn: h[1].Time}, &h[1]},
	}
	for _, c := range []struct {
		from, to time.Duration // of the jump
		want     string
	}{
		{200 * ms, 200*ms + 1, `^Until 0.2000 s none of 20 runs failed, from 0.2000 s on 20 of 20. In between a sync of n1 took 340 ms. It showed 800 ms later.$`},
		{200*ms + 1, 201 * ms, `20. In between a message from n2 to n1 took 20 ms. It showed`},
		{300 * ms, 300*ms + 1, `20. In between nothing was slow, .* That was while a sync of n1 took 340 ms, from 0.2000 s on.`},
		{100 * ms, 300 * ms, `20. What decided it takes longer to find out: --for 40s. It showed`},
		{700 * ms, 700*ms + 1, `^Nothing led up to it: .* None of 20 runs did so at other moments.$`},
		{800 * ms, 800*ms + 1, `In between process 1 called write at n2 \(op 1\) during process 0's read at n1 \(op 0\).`},
		{600 * ms, 1000 * ms, `What decided it takes longer`},
	} {
		w := &why{dir: dir, history: h, shown: time.Second, choices: choices, axis: jumps.NewAxis(time.Second, nil), budget: whyFor}
		for range 20 {
			w.samples = append(w.samples, jumps.Sample{At: c.from}, jumps.Sample{At: c.to, Failed: true})
		}
		if got := w.says(w.axis.Parts(w.samples)); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("a jump from %v to %v: got %q, want %s", c.from, c.to, got, c.want)
		}
	}
}

// A delay that opens a window is a cause although most runs still miss the window; a share that only grows a little is none.
func TestLowRises(t *testing.T) {
	for _, c := range []struct {
		before, after jumps.Part
		named         bool
	}{
		{jumps.Part{Failed: 0, Of: 73}, jumps.Part{Failed: 22, Of: 80}, true},
		{jumps.Part{Failed: 0, Of: 10}, jumps.Part{Failed: 3, Of: 10}, false},
		{jumps.Part{Failed: 0, Of: 73}, jumps.Part{Failed: 12, Of: 80}, false},
		{jumps.Part{Failed: 16, Of: 80}, jumps.Part{Failed: 40, Of: 80}, false},
	} {
		if named := len(risesOf([]jumps.Part{c.before, c.after})) > 0; named != c.named {
			t.Errorf("from %s to %s: named is %v", share(c.before, "failing"), share(c.after, "failing"), named)
		}
	}
}
