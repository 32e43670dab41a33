package hunt

import (
	"strings"
	"testing"
)

// A find that continued from a common start names both its seeds.
func TestIssueNamesBothSeeds(t *testing.T) {
	const both = "seed 51 until all nodes serve, and seed 57 from then on"
	for start, want := range map[uint64]bool{0: false, 51: true} {
		text := Find{Setup: Setup{Seed: 57, Start: start}}.Issue("refstore/set", "fallacy replay found/1", nil)
		if strings.Contains(text, "until all nodes serve") != want || strings.Contains(text, both) != want {
			t.Errorf("start %d: got %s", start, text)
		}
	}
}

func TestIssueEndsItsSentenceOnce(t *testing.T) {
	for _, told := range []string{"it wrote: disk full", "it wrote: disk full."} {
		if text := (Find{Told: told}).Issue("refstore/set", "fallacy replay found/1", nil); !strings.Contains(text, "It wrote: disk full.\n") {
			t.Errorf("%q: got %s", told, text)
		}
	}
}
