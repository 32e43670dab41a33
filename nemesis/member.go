package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/fallacy-dev/fallacy"
)

const memberDoc = `remove nodes from the cluster, and add them again at the heal, empty

The target is asked to remove a node, as by an operator, and the node's process is ended.
At the heal its data directory is emptied, and it is added as a new member, started, and
waited for until the others confirm that it is a member. A majority of all nodes always
remain members. While the others have no majority, no node can be removed or added: an
injection waits for that for some seconds, a heal for longer.`

// Timeouts of requests to the target. An injection and a heal have 30 seconds each.
const (
	leavePatience  = 10 * time.Second // for the removal of one node
	leaveFor       = 8 * time.Second  // for the first removal: other faults may have ended a majority, which will return
	memberPatience = 5 * time.Second  // for a list of the members
	rejoinPatience = 15 * time.Second // for a heal: it may have to wait until the injection of another fault fails
	startPatience  = 6 * time.Second  // for a node that was added to start as a member
	rejoinAfter    = 250 * time.Millisecond
)

// membership returns the family of faults that remove members.
func membership() *Family {
	needs := []fallacy.Need{fallacy.NeedProcess, fallacy.NeedMembers}
	f := &Family{Name: "member", Doc: memberDoc, Fallacy: stableTopology, Kind: KindKill, did: "removed from the cluster", Needs: needs, Nodes: 3}
	f.carriesOut = func(name string, choose choose, _ int) fallacy.Fault { return &member{name: name, choose: choose} }
	ended := func(*rand.Rand) fallacy.Condition { return fallacy.Condition{Process: fallacy.Killed} }
	var anyhow []pick
	for _, p := range picks() {
		switch p.name {
		case "one", "minority":
			anyhow = append(anyhow, p)
			fallthrough
		case "leader", "follower":
			f.Variants = append(f.Variants, variantOf(p, ended))
		}
	}
	f.choose = func(ctx context.Context, rng *rand.Rand, c fallacy.Cluster) (Conditions, error) {
		return conditionsOf(ctx, rng, c, anyhow[rng.IntN(len(anyhow))], ended)
	}
	f.named = func(p pick) Variant { return variantOf(p, ended) }
	return f
}

// member removes the chosen nodes from the cluster. It records which ones, as another fault
// may have removed others, which that fault restores.
type member struct {
	name   string
	choose choose

	mu   sync.Mutex
	away map[string]bool // nodes that may be no members; true: added again, but not confirmed to have started
}

// Inject removes members, then ends their processes. The damage is that of a kill of all
// nodes that were, or may have been, removed.
func (f *member) Inject(ctx context.Context, rng *rand.Rand, c fallacy.Cluster) (fallacy.Value, error) {
	target, err := membersOf(c)
	if err != nil {
		return fallacy.Nil(), err
	}
	again, cancel := context.WithTimeout(ctx, leaveFor)
	defer cancel()
	for {
		damage, err := f.once(ctx, rng, c, target)
		if !damage.IsNil() || errors.Is(err, errNoneSpare) || !wait(again, rejoinAfter) {
			return damage, err
		}
	}
}

// once chooses nodes and removes them. If it returns no damage, no node was removed.
func (f *member) once(ctx context.Context, rng *rand.Rand, c fallacy.Cluster, target fallacy.Membership) (fallacy.Value, error) {
	chosen, err := f.choose(ctx, rng, c)
	if err != nil {
		return fallacy.Nil(), err
	}
	names, err := spare(ctx, c, target, shuffled(rng, slices.Sorted(maps.Keys(chosen))))
	if err != nil {
		return fallacy.Nil(), err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	gone, failed := f.remove(ctx, c, target, names)
	damage, err := gone.value()
	if len(gone) == 0 {
		return fallacy.Nil(), failed
	}
	return damage, errors.Join(failed, err, c.Impose(ctx, f.name, f.ended()))
}

// errNoneSpare reports that none of the chosen nodes can be removed.
var errNoneSpare = errors.New("none of the chosen nodes can be removed")

// spare returns those of names that are members and can be removed while a majority of the
// nodes remains.
func spare(ctx context.Context, c fallacy.Cluster, target fallacy.Membership, names []string) ([]string, error) {
	members, err := askMembers(ctx, c, target)
	if err != nil {
		return nil, err
	}
	names = slices.DeleteFunc(names, func(n string) bool { return !slices.Contains(members, n) })
	majority := len(c.Nodes)/2 + 1
	names = names[:max(0, min(len(names), len(members)-majority))]
	if len(names) == 0 {
		return nil, fmt.Errorf("%w: of %d nodes %v are members, and %d are a majority", errNoneSpare, len(c.Nodes), members, majority)
	}
	return names, nil
}

// remove removes the nodes one after the other, until a removal fails.
func (f *member) remove(ctx context.Context, c fallacy.Cluster, target fallacy.Membership, names []string) (gone Conditions, err error) {
	gone = make(Conditions)
	if f.away == nil {
		f.away = make(map[string]bool)
	}
	for _, name := range names {
		ctx, cancel := context.WithTimeout(ctx, leavePatience)
		err := target.Leave(ctx, nodeOf(c, name), c.Nodes)
		cancel()
		if err != nil && errors.Is(err, fallacy.ErrFailed) {
			return gone, fmt.Errorf("%s was not removed: %w", name, err)
		}
		f.away[name] = false
		gone[name] = fallacy.Condition{Process: fallacy.Killed, Task: "member"}
		if err != nil {
			return gone, fmt.Errorf("remove %s: %w", name, err)
		}
	}
	return gone, nil
}

// ended returns the conditions of the nodes that were removed and not added again.
func (f *member) ended() Conditions {
	conditions := make(Conditions)
	for name, added := range f.away {
		if !added {
			conditions[name] = fallacy.Condition{Process: fallacy.Killed}
		}
	}
	if len(conditions) == 0 {
		return nil
	}
	return conditions
}

// Verify asks the other nodes for the members, and verifies that the processes of the
// removed ones have ended.
func (f *member) Verify(ctx context.Context, c fallacy.Cluster) (fallacy.Value, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	seen, err := c.Verify(ctx, f.name)
	fields, _ := seen.Fields()
	target, targetErr := membersOf(c)
	if targetErr != nil {
		return seen, errors.Join(err, targetErr)
	}
	var members []string
	removed := retry(ctx, memberPatience, func(ctx context.Context) (err error) {
		if members, err = target.Members(ctx, c.Nodes); err != nil {
			return err
		}
		for _, name := range members {
			if added, away := f.away[name]; away && !added {
				return fmt.Errorf("%s is still a member according to %v", name, members)
			}
		}
		return nil
	})
	list := make([]fallacy.Value, len(members))
	for i, name := range members {
		list[i] = fallacy.String(name)
	}
	fields = append([]fallacy.Field{{Name: "members", Value: fallacy.List(list...)}}, fields...)
	return fallacy.Object(fields...), errors.Join(err, removed)
}

// Heal adds the removed nodes as new members, one after the other. It waits until each has
// started: a node that is added while another one is starting would be given a wrong list
// of members.
func (f *member) Heal(ctx context.Context, c fallacy.Cluster) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	limited, cancel := context.WithTimeout(ctx, rejoinPatience)
	defer cancel()
	for _, name := range slices.Sorted(maps.Keys(f.away)) {
		if err := f.rejoin(limited, c, name); err != nil {
			return fmt.Errorf("add %s again: %w", name, err)
		}
		delete(f.away, name)
	}
	if err := c.Impose(ctx, f.name, nil); err != nil {
		return err
	}
	_, err := c.Verify(ctx, f.name)
	return err
}

// rejoin adds a node as a new member and waits until the others confirm that it has
// started. It does not wait until the node serves, as this may depend on other faults. If
// the node does not start, it is removed and added again: it may have asked a peer that did
// not know of it yet, and assumed its old identity.
func (f *member) rejoin(ctx context.Context, c fallacy.Cluster, name string) error {
	target, err := membersOf(c)
	if err != nil {
		return err
	}
	n := nodeOf(c, name)
	for started := false; !started; {
		if !f.away[name] || !isMember(ctx, c, target, name) {
			// Start from the beginning, whatever was done before: remove the node first if
			// it still is a member.
			f.away[name] = false
			if err := retry(ctx, rejoinPatience, func(ctx context.Context) error { return replace(ctx, c, target, n) }); err != nil {
				return err
			}
			f.away[name] = true
		}
		imposed := c.Impose(ctx, f.name, f.ended()) // errors that concern other nodes do not matter here
		err := retry(ctx, startPatience, func(ctx context.Context) error {
			if !isMember(ctx, c, target, name) {
				return errors.New("it was added, but has not started as a member")
			}
			return nil
		})
		if started = err == nil; !started && ctx.Err() != nil {
			return errors.Join(err, imposed)
		}
	}
	return nil
}

// replace removes n if it is a member, adds it again, and starts it with an empty
// directory.
func replace(ctx context.Context, c fallacy.Cluster, target fallacy.Membership, n fallacy.Node) error {
	ctx, cancel := context.WithTimeout(ctx, leavePatience)
	defer cancel()
	if err := target.Leave(ctx, n, c.Nodes); err != nil {
		return err
	}
	p, err := target.Join(ctx, n, c.Nodes)
	if err != nil {
		return err
	}
	return c.Replace(ctx, n.Name, p)
}

func isMember(ctx context.Context, c fallacy.Cluster, target fallacy.Membership, name string) bool {
	members, err := target.Members(ctx, c.Nodes)
	return err == nil && slices.Contains(members, name)
}

// membersOf returns the target's methods for changing its members.
func membersOf(c fallacy.Cluster) (fallacy.Membership, error) {
	target, ok := c.Target.(fallacy.Membership)
	if !ok {
		return nil, fmt.Errorf("the target's members cannot be changed: %T has no methods Members, Leave and Join", c.Target)
	}
	return target, nil
}

// askMembers asks for the members until a node answers.
func askMembers(ctx context.Context, c fallacy.Cluster, target fallacy.Membership) (members []string, err error) {
	err = retry(ctx, memberPatience, func(ctx context.Context) (err error) {
		members, err = target.Members(ctx, c.Nodes)
		return err
	})
	return members, err
}

func nodeOf(c fallacy.Cluster, name string) fallacy.Node {
	i := slices.IndexFunc(c.Nodes, func(n fallacy.Node) bool { return n.Name == name })
	return c.Nodes[i] // choose picks from these nodes
}

// retry calls try until it succeeds, for a limited time. It returns the last error that
// says more than that the time is over.
func retry(ctx context.Context, patience time.Duration, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	tick := time.NewTicker(rejoinAfter)
	defer tick.Stop()
	var last error
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		// A dialer goes by the deadline, and may fail for that reason before ctx is done.
		late := ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
		if !late || last == nil {
			last = err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return last
		}
	}
}
