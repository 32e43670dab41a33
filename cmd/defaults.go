package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// The faults of a run for which the user names none. In the simulated machine the power of
// nodes is cut as well, which is not possible elsewhere.
const (
	defaultFaults   = "partition,kill,pause,clock"
	simulatedFaults = defaultFaults + ",power"
)

func usualFaults(on string) string {
	if on == "sim" {
		return simulatedFaults
	}
	return defaultFaults
}

// applyDefaults decides where the nodes run and which faults they meet, if the user left that open.
// The bundled store runs in the simulated machine wherever that works. For a Compose file on the command line
// placeServices has decided; in a suite it runs in containers, so that a job does not change its place by itself.
func (t *prepared) applyDefaults() {
	if t.composed != nil && (t.On == "" || t.Given != nil && !t.isGiven("on")) {
		t.On, t.usual = "docker", "using --on docker: with --on sim the power is cut as well, and the same seed gives the same history"
	}
	if t.On == "" {
		t.On, t.usual = usualPlace(t.target)
	}
	t.steady()
	if !t.FaultsGiven && t.Faults == defaultFaults {
		t.Faults = usualFaults(t.On)
		if t.withoutLinks() {
			t.Faults = strings.TrimPrefix(t.Faults, "partition,")
			t.usual = withoutPartitions
		}
	}
}

const (
	withoutPartitions = "using --on local without partitions, as these nodes bypass fallacy's links there: --on sim and --on docker can cut them"
	linksBypassed     = "with --on local these nodes bypass fallacy's links, so that a fault between two of them has no effect and the verdict is " +
		"unknown at best: use --on sim or --on docker"
)

// oneAddress is a target whose nodes may tell each other one address. On one host that is none of fallacy's links, so
// that a partition would have no effect.
type oneAddress interface{ HasOneAddress() bool }

// withoutLinks reports whether the nodes reach each other past fallacy's links.
func (t *prepared) withoutLinks() bool {
	target, ok := t.target.(oneAddress)
	return ok && target.HasOneAddress() && t.On == "local"
}

// bypassed reports whether the user has asked for faults of links that the nodes do not use. That is no error, as the
// links of clients may be meant.
func (t *prepared) bypassed() bool {
	return t.withoutLinks() && len(t.names) > 1 && slices.ContainsFunc(t.test.Nemeses, func(n fallacy.Nemesis) bool {
		return slices.Contains(n.Needs, fallacy.NeedLinks)
	})
}

// usualPlace returns the place for a target, and why it is not the simulated machine.
func usualPlace(target fallacy.Target) (on, why string) {
	if _, own := target.(fallacy.Images); own {
		return "local", "using --on local: with --on sim, the same seed gives the same history"
	}
	if err := sim.Supported(); err != nil {
		return "local", fmt.Sprintf("using --on local: %v", err)
	}
	return "sim", ""
}

// because adds to an error about the place why it is the usual one.
func (t *prepared) because(err error) error {
	if err == nil || t.usual == "" {
		return err
	}
	return fmt.Errorf("%w (%s)", err, t.usual)
}
