package external

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// StartTimeout returns how long the nodes may take until all are ready; 0 means the
// default.
func (t *target) StartTimeout() time.Duration { return t.base.StartTimeout }

// RestartsSlowly reports whether starting a node takes seconds of processor time.
func (t *target) RestartsSlowly() bool { return t.base.SlowRestart }

// HasOneAddress reports whether nodes on one host reach each other past fallacy's links.
func (t *target) HasOneAddress() bool { return t.base.OneAddress }

// ExpectedExits returns the description's patterns for exits that are no crash.
func (t *target) ExpectedExits() []string { return t.base.Node.Exits }

// Inherited returns the variables of fallacy's environment that nodes read.
func (t *target) Inherited() []string { return t.Inherit }

// ListensAnywhere reports whether the description never says where a node must listen: the
// program of an image then listens on the ports of its EXPOSE.
func (t *target) ListensAnywhere() bool {
	nodes := []Node{t.base.Node}
	for _, r := range t.roles {
		nodes = append(nodes, r.Node)
	}
	var texts []string
	for _, n := range nodes {
		texts = slices.Concat(texts, n.Argv, slices.Collect(maps.Values(n.Env)), slices.Collect(maps.Values(n.Files)))
	}
	return !slices.ContainsFunc(texts, func(s string) bool {
		return strings.Contains(s, ".Listen") || strings.Contains(s, ".Members") || strings.Contains(s, ".Nodes")
	})
}

// ClientEnv returns the clients' environment variables that the description sets, as
// KEY=value.
func (t *target) ClientEnv() (env []string) {
	for name, value := range t.base.Client.Env {
		env = append(env, name+"="+value)
	}
	return env
}

// OnlyAccepts reports whether a node counts as ready as soon as it accepts connections.
func (t *target) OnlyAccepts() bool {
	for i := range t.names {
		if t.systemOf(i).Ready.TCP != "" {
			return true
		}
	}
	return false
}
