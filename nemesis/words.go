package nemesis

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/words"
)

// ConditionsOf parses the damage that a nemesis reports; nil if it has another form.
func ConditionsOf(damage fallacy.Value) Conditions {
	var c Conditions
	if damage.IsNil() || json.Unmarshal(damage.AppendJSON(nil), &c) != nil {
		return nil
	}
	return c
}

// Kinds of damage, from which reports choose colours.
const (
	KindLinks = "partition" // faults on links
	KindKill  = "kill"      // faults that end processes
	KindPause = "pause"
	KindClock = "clock"
	KindDisk  = "disk"
	KindOther = "other"
)

// KindOf returns the kind of damage caused by the nemesis called name.
func KindOf(name string) string {
	if f, ok := familyOf(name); ok && f.Kind != "" {
		return f.Kind
	}
	return KindOther
}

// Kind returns the worst kind of damage; empty if there is none, or only an administrative
// task.
func (d Conditions) Kind() string {
	kind := ""
	for _, c := range d {
		switch {
		case c.Process >= fallacy.Terminated:
			return KindKill
		case c.Process == fallacy.Paused:
			kind = KindPause
		case c.Clock != fallacy.Skew{} && kind == "":
			kind = KindClock
		case c.Disk != fallacy.Disk{} && kind == "":
			kind = KindDisk
		case len(c.Links) > 0 && kind == "":
			kind = KindLinks
		}
	}
	return kind
}

// state is the faulty state of a part of a node.
type state struct{ part, is string }

// statesOf returns what is wrong with a node itself.
func statesOf(c fallacy.Condition) (all []state) {
	switch {
	case c.Task != "" && c.Process != fallacy.Running:
		all = append(all, state{"", taskWords(c.Task) + " and " + c.Process.String()})
	case c.Task != "":
		all = append(all, state{"", taskWords(c.Task)})
	case c.Process != fallacy.Running:
		all = append(all, state{"", c.Process.String()})
	}
	if c.Clock != (fallacy.Skew{}) {
		all = append(all, state{"clock", skewWords(c.Clock)})
	}
	if c.Disk != (fallacy.Disk{}) {
		all = append(all, state{"disk", diskWords(c.Disk)})
	}
	return all
}

// taskWords describes an administrative task; the text follows the nodes' names.
func taskWords(task string) string {
	if f, ok := familyOf(task); ok && f.did != "" {
		return f.did
	}
	return "had “" + task + "” done to it"
}

// String describes the damage: "n1 and n3 cut off from n2, n4 and n5".
func (d Conditions) String() string { return strings.Join(d.Clauses(), "; ") }

// Clauses returns the parts of [Conditions.String]: one for each kind of damage, with the nodes that have it.
func (d Conditions) Clauses() []string {
	nodes := make(map[state][]string)
	for _, name := range slices.Sorted(maps.Keys(d)) {
		for _, s := range statesOf(d[name]) {
			nodes[s] = append(nodes[s], name)
		}
	}
	var parts []string
	for s, names := range nodes {
		if s.part != "" {
			s.part += " of "
		}
		parts = append(parts, s.part+words.Listing(names)+" "+s.is)
	}
	slices.Sort(parts)
	return append(parts, d.linkWords()...)
}

// linkWords describes the damage to links. It groups nodes with the same damage towards the
// same peers.
func (d Conditions) linkWords() []string {
	type group struct{ effect, peers string }
	towards := make(map[string]map[string][]string) // by effect and node: peers
	for name, c := range d {
		for _, peer := range slices.Sorted(maps.Keys(c.Links)) {
			for _, e := range Effects(c.Links[peer]) {
				if towards[e] == nil {
					towards[e] = make(map[string][]string)
				}
				towards[e][name] = append(towards[e][name], peer)
			}
		}
	}
	var parts []string
	for _, effect := range slices.Sorted(maps.Keys(towards)) {
		nodes := towards[effect]
		same := make(map[group][]string)
		var order []group
		for _, name := range slices.Sorted(maps.Keys(nodes)) {
			g := group{effect, words.Listing(nodes[name])}
			if same[g] == nil {
				order = append(order, g)
			}
			same[g] = append(same[g], name)
		}
		told := make(map[string]bool)
		for _, g := range order {
			from := words.Listing(same[g])
			back := g.peers + "\x00" + from
			if told[back] { // the other direction has been described already
				continue
			}
			told[from+"\x00"+g.peers] = true
			these, those, both := same[g], g.peers, mutual(nodes, same[g])
			if peers := nodes[these[0]]; both && len(peers) < len(these) && same[group{effect, from}] != nil {
				these, those = peers, from // name the smaller group first
			}
			parts = append(parts, linkSentence(these, those, effect, both))
		}
	}
	return parts
}

func linkSentence(from []string, peers, effect string, mutual bool) string {
	if effect == "cut off from" && !mutual {
		return words.Listing(from) + " cannot send to " + peers
	}
	return words.Listing(from) + " " + effect + " " + peers
}

// mutual reports whether each peer has the same damage towards the nodes.
func mutual(nodes map[string][]string, from []string) bool {
	for _, name := range from {
		for _, peer := range nodes[name] {
			if !slices.Contains(nodes[peer], name) {
				return false
			}
		}
	}
	return true
}

// On describes briefly the damage to one node; empty if there is none.
func (d Conditions) On(node string) string {
	var parts []string
	c := d[node]
	for _, s := range statesOf(c) {
		parts = append(parts, strings.TrimSpace(s.part+" "+s.is))
	}
	out, in := d.links(node)
	switch {
	case len(out) > 0 && slices.Equal(out, in):
		parts = append(parts, "cut from "+strings.Join(out, " "))
	case len(out) > 0:
		parts = append(parts, "cannot send to "+strings.Join(out, " "))
	case len(in) > 0:
		parts = append(parts, "cannot hear "+strings.Join(in, " "))
	}
	for _, peer := range slices.Sorted(maps.Keys(c.Links)) {
		if l := c.Links[peer]; !l.Cut && l != (fallacy.Link{}) {
			parts = append(parts, Effects(l)...)
			parts[len(parts)-1] += " " + peer
			if len(c.Links) > 1 {
				parts[len(parts)-1] += " …"
			}
			break
		}
	}
	return strings.Join(parts, ", ")
}

// links returns the peers that node's traffic does not reach, and those whose traffic does
// not reach node.
func (d Conditions) links(node string) (out, in []string) {
	for _, peer := range slices.Sorted(maps.Keys(d[node].Links)) {
		if d[node].Links[peer].Cut {
			out = append(out, peer)
		}
	}
	for _, other := range slices.Sorted(maps.Keys(d)) {
		if d[other].Links[node].Cut {
			in = append(in, other)
		}
	}
	return out, in
}

// Words describes one field of the evidence that this package's faults collect themselves,
// as a list of clauses: the members, and the effects of tasks. A task may provide its own
// description in the field "says". ok is false for other fields.
func Words(f fallacy.Field) ([]string, bool) {
	if f.Name == "members" {
		list, _ := f.Value.List()
		names := make([]string, len(list))
		for i, v := range list {
			names[i], _ = v.Str()
		}
		return []string{"members are " + words.Listing(names)}, true
	}
	if family, ok := familyOf(f.Name); !ok || family.did == "" {
		return nil, false
	}
	each, _ := f.Value.Fields()
	var all []string
	for _, node := range each {
		text, ok := node.Value.Get("says").Str()
		if !ok {
			if text, ok = node.Value.Str(); !ok {
				text = node.Value.String()
			}
		}
		all = append(all, node.Name+": "+text)
	}
	return all, true
}
