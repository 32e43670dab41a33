package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy/internal/resultstest"
	"github.com/spf13/cobra"
)

// What a description says about its start changes what seeds draw, unless flags say otherwise.
func TestHuntOfASlowStarter(t *testing.T) {
	for _, c := range []struct {
		says     string
		flags    []string
		recovery time.Duration
		rare     []string
	}{
		{"", nil, 15 * time.Second, nil},
		{"start_timeout: 3m", nil, 90 * time.Second, nil},
		{"start_timeout: 3m", []string{"--recovery=5s"}, 5 * time.Second, nil},
		{"slow_restart: true", nil, 15 * time.Second, []string{"kill", "power"}},
		{"slow_restart: true", []string{"--faults=kill,pause"}, 15 * time.Second, nil},
	} {
		h, cmd := newHunting(Builtin()), &cobra.Command{}
		h.flags(cmd)
		resultstest.Must(t, cmd.ParseFlags(c.flags))
		h.What = filepath.Join(t.TempDir(), "slow.yaml")
		resultstest.Must(t, os.WriteFile(h.What, []byte("node: {argv: [server]}\nclient: {protocol: memcached}\n"+c.says), 0o644))
		common, err := h.common(cmd.Flags())
		resultstest.Must(t, err)
		s, err := h.space(cmd.Flags(), common)
		resultstest.Must(t, err)
		if s.Recovery != c.recovery || !slices.Equal(s.Rare, c.rare) {
			t.Errorf("%q with %v: %v to recover, and rarely %v; want %v and %v", c.says, c.flags, s.Recovery, s.Rare, c.recovery, c.rare)
		}
	}
}
