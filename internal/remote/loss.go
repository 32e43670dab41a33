package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy/internal/agent"
	"github.com/fallacy-dev/fallacy/internal/agent/proc"
	"github.com/fallacy-dev/fallacy/internal/words"
)

// Loss is an unexpected end of an agent or of the connection to it. The node has healed
// itself and its target does not run any more, unless Tripped or Unlike is set.
type Loss struct {
	Node string
	At   time.Time
	Err  error

	Tripped bool // the agent is still there, but has healed the node because it had lost its controller
	Unlike  bool // the node is still there, but has been spared what a real one would have met: Err says what, and names it
}

// Losses returns the losses so far.
func (c *Cluster) Losses() []Loss {
	c.lossesMu.Lock()
	defer c.lossesMu.Unlock()
	return slices.Clone(c.losses)
}

// heartbeat renews the lease of a node's agent until ctx is done or the agent is lost.
func (c *Cluster) heartbeat(ctx context.Context, node string, a *agent.Client, every time.Duration) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if err := a.Alive(ctx); err != nil && ctx.Err() == nil {
			c.lossesMu.Lock()
			c.losses = append(c.losses, Loss{Node: node, At: time.Now(), Err: err})
			c.lossesMu.Unlock()
			return
		}
	}
}

// noteTrips records that a node has healed itself for want of calls from the controller:
// faults that the history shows as in force have ended there.
func (c *Cluster) noteTrips(node string, all []string) {
	c.lossesMu.Lock()
	defer c.lossesMu.Unlock()
	known := 0
	for _, l := range c.losses {
		if l.Node == node && l.Tripped {
			known++
		}
	}
	for _, text := range all[min(known, len(all)):] {
		c.losses = append(c.losses, Loss{Node: node, At: time.Now(), Err: errors.New(text), Tripped: true})
	}
}

// noteUnlike records once what a simulated node was spared: that power cuts did not touch its data, or that it went on
// with more memory than it may have.
func (c *Cluster) noteUnlike(node string, r agent.Report) {
	c.lossesMu.Lock()
	defer c.lossesMu.Unlock()
	if slices.ContainsFunc(c.losses, func(l Loss) bool { return l.Node == node && l.Unlike }) {
		return
	}
	note := func(format string, args ...any) {
		c.losses = append(c.losses, Loss{Node: node, At: time.Now(), Err: fmt.Errorf(format, args...), Unlike: true})
	}
	if len(r.Spared) > 0 {
		note("power cuts took nothing from %s's %s, which is not in its directory: keep data in {{.Dir}}", node, words.Listing(r.Spared))
	}
	if r.Overran {
		note("%s used more memory than its limit, which a simulated host does not enforce: --on docker shows whether it is killed for that", node)
	}
}

// Exits returns the unexpected exits of the target's processes, in the order of the nodes.
// If a node does not answer, the error says so, and the other nodes' exits are still
// returned.
func (c *Cluster) Exits(ctx context.Context) ([][]proc.Exit, error) {
	all := make([][]proc.Exit, len(c.nodes))
	err := c.each(func(i int) error {
		r, err := c.agents[i].Report(ctx, agent.Look{})
		all[i] = r.Process.Exits
		c.noteTrips(c.nodes[i].Name, r.Trips)
		c.noteUnlike(c.nodes[i].Name, r)
		for j := range all[i] { // convert to this machine's clock
			all[i][j].At = time.Now().Add(all[i][j].At.Sub(r.Now))
		}
		return err
	})
	return all, err
}
