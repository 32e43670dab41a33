package run

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/results"
)

func TestExitsBeforeTheRun(t *testing.T) {
	for status, want := range map[string]fallacy.Verdict{
		"signal: segmentation fault (core dumped)": fallacy.Invalid,
		"exit status 139":                          fallacy.Invalid,
		"exit status 1":                            fallacy.Valid, // its database was not there yet
		"signal: aborted":                          fallacy.Valid, // the same, in C++
	} {
		all := General(results.Run{Nodes: []string{"n1"}, Members: []results.Member{{Node: "n1", Exits: []results.Exit{{At: -time.Second, Status: status}}}}}, nil)
		f, err := all[slices.IndexFunc(all, func(c *fallacy.Checker) bool { return c.Name == "exits" })].Check(t.Context(), nil)
		if err != nil || f.Verdict != want || want == fallacy.Invalid && !strings.Contains(f.Anomalies[0].Why, "before the first operation") {
			t.Errorf("%s: got %+v, %v, want %s", status, f, err, want)
		}
	}
}
