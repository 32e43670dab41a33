package learn

import (
	"runtime/debug"
	"slices"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers"
)

// TestBrokenAreFoundAndMendedAreValid is what makes an experiment honest: its checkers, which know
// nothing of the two programs, find the mistake, and nothing without it.
func TestBrokenAreFoundAndMendedAreValid(t *testing.T) {
	percent := debug.SetGCPercent(1000) // thousands of runs that keep nothing: collecting garbage would take half of the time
	t.Cleanup(func() { debug.SetGCPercent(percent) })
	seeds := uint64(200)
	if testing.Short() {
		seeds = 10
	}
	for _, name := range Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := Find(name)
			broken, err := e.Search(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("found with seed %d", broken.Seed)
			for seed := uint64(1); seed <= seeds; seed++ {
				recording, err := e.Run(t.Context(), seed, true)
				if err != nil {
					t.Fatal(err)
				}
				all := checkers.Judge(t.Context(), recording.History, recording.Workload.Checkers, checkers.Options{})
				if v := checkers.Overall(all); v != fallacy.Valid {
					t.Fatalf("the mended program is %v with seed %d: %+v", v, seed, all)
				}
			}
		})
	}
}

// TestSeedsRepeat finds programs that depend on anything but the seed, such as the order of a map.
func TestSeedsRepeat(t *testing.T) {
	t.Parallel()
	for _, name := range Names() {
		for _, mended := range []bool{false, true} {
			var before fallacy.History
			for range 3 {
				recording, err := Find(name).Run(t.Context(), 5, mended)
				if err != nil {
					t.Fatal(err)
				}
				if err := recording.History.Validate(); err != nil {
					t.Errorf("%s, mended %v: %v", name, mended, err)
				}
				same := slices.EqualFunc(before, recording.History, func(a, b fallacy.Op) bool { return a.String() == b.String() })
				if before != nil && !same {
					t.Errorf("%s, mended %v: one seed has two histories", name, mended)
				}
				before = recording.History
			}
		}
	}
}

// TestFaultsTakeEffect checks that each fault that an experiment names is injected and healed.
func TestFaultsTakeEffect(t *testing.T) {
	t.Parallel()
	for _, name := range Names() {
		e := Find(name)
		recording, err := e.Run(t.Context(), 1, false)
		if err != nil {
			t.Fatal(err)
		}
		for _, fault := range e.Faults {
			damaged, healed := 0, 0
			for c := range recording.History.Faults() {
				switch {
				case c.Invoke.Nemesis != fault:
				case c.Complete == nil || c.Complete.Error != "":
					t.Errorf("%s: %v ended with %v", name, c.Invoke, c.Complete)
				case c.Invoke.F == "heal":
					healed++
				case len(c.Complete.Value.Get("damage").String()) > len("{}"):
					damaged++
				}
			}
			if damaged == 0 || healed < damaged {
				t.Errorf("%s: %s took effect %d times and was healed %d times", name, fault, damaged, healed)
			}
		}
	}
}
