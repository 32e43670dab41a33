package cmd

import (
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
)

// A system that starts slowly has the time to serve between faults, unless the user says how long that is.
func TestPace(t *testing.T) {
	for _, c := range []struct {
		name        string
		given       []string
		start       time.Duration
		paced, long bool
	}{
		{"a quick start", nil, time.Second, false, false},
		{"a slow start", nil, 10 * time.Second, true, true},
		{"its own time", []string{"time"}, 10 * time.Second, true, false},
		{"its own pauses", []string{"quiet-time"}, 10 * time.Second, false, false},
	} {
		r := defaultRequest()
		r.give(c.given...)
		test := fallacy.Test{Time: r.Time, Recovery: r.Recovery, Nemeses: []fallacy.Nemesis{{Name: "kill"}}}
		if pace := r.keepPace(false, func(string, ...any) {}); pace != nil {
			pace(&test, c.start)
		}
		if paced, long := test.Nemeses[0].Schedule != nil, test.Time > r.Time; paced != c.paced || long != c.long {
			t.Errorf("%s: paced %v, longer %v (%v); want %v, %v", c.name, paced, long, test.Time, c.paced, c.long)
		}
	}
}
