package fallacy

import (
	"context"
	"time"
)

// A target may implement any of the interfaces in this file. First how its nodes are reached and
// started, then what they are to each other, then what it knows of its programs.

// Ports is a target that names the ports its nodes listen on. Any other target has one port,
// "client".
type Ports interface {
	// Ports returns the names, which must include "client".
	Ports() []string
}

// NodePorts is a target whose nodes have different ports. It takes the place of [Ports].
type NodePorts interface {
	// PortsOf returns the names of a node's ports, the clients' first.
	PortsOf(node string) []string
}

// Portless is a target that may leave it to its processes where they listen.
type Portless interface {
	// ListensAnywhere reports whether it never tells them.
	ListensAnywhere() bool
}

// Images is a target whose programs are not part of fallacy.
type Images interface {
	// Image returns the source of the programs.
	Image() Image
}

// Image is the source of a target's programs.
type Image struct {
	Name     string   // of the official image, with a tag, as docker pull expects it
	Only     bool     // programs installed here must not replace an image that cannot be had
	Programs []string // looked up in PATH where they are installed; the target's own comes first
	Files    []string // other files they need where they are installed: absolute paths

	Nodes map[string]Container // what is different for the containers of some nodes, by node
}

// Container is what is different for the container of a node.
type Container struct {
	Image   string            // empty: that of the others
	Port    int               // at which its program always listens, as the target's first port; 0: any
	Memory  int64             // limit in bytes; 0: none
	CPUs    float64           // limit in processors; 0: none
	Volumes map[string]string // by absolute path: the name of a volume, which nodes may share
}

// Execs is a target that runs programs on its nodes in addition to its process.
type Execs interface {
	// UseExec is called once, before the first process is started.
	UseExec(exec Exec)
}

// Exec runs a program on a node and waits for it to exit. The program runs beside the target's
// process, with the same user, directory and files. Exec uses Argv, Env and User of p. It
// returns the program's output; an error quotes the end of it.
type Exec func(ctx context.Context, n Node, p Process) (output string, err error)

// ExitError is the error of [Exec] for a program that ran and failed.
type ExitError struct {
	Status string // "exit status 3", "signal: killed"
	Code   int    // exit status; -1: a signal ended it
	Why    string // the program, its status and the last lines of its output
}

// Error returns e.Why.
func (e *ExitError) Error() string { return e.Why }

// Ordered is a target whose nodes start one after another.
type Ordered interface {
	// UseStatus is called once, before the first node is started.
	UseStatus(status StatusOf)

	// Await returns once n may start. It is called for all nodes at the same time.
	Await(ctx context.Context, n Node) error

	// Begun is called when the process of n has started. An error ends the start of all nodes.
	Begun(ctx context.Context, n Node) error
}

// StatusOf tells what became of the target's process on a node.
type StatusOf func(ctx context.Context, n Node) (Status, error)

// Status is what became of the target's process on a node.
type Status struct {
	Started bool   // at least once
	Runs    bool   // now
	Stopped bool   // it runs, but a signal has stopped it
	Done    bool   // it has ended with exit status 0, as a job does, and is not started again
	Exits   int    // how often it has ended by itself
	Ended   string // how it did last: "exit status 1"
	Output  string // the last lines that it wrote before that
	SetUp   bool   // it has said that the system is set up, as programs for Antithesis do

	Quiet time.Time // until which it wants no faults; zero: it never said so
}

// StartTimeout is a target that sets its own limit on the time to start.
type StartTimeout interface {
	// StartTimeout returns how long to wait until all nodes are ready; 0 means the default.
	StartTimeout() time.Duration
}

// Accepting is a target whose Ready may only show that a node accepts connections, and not that
// it answers.
type Accepting interface {
	OnlyAccepts() bool
}

// Casts is a target of which some nodes are not under test.
type Casts interface {
	// Cast returns the nodes under test, and those that use them: faults only affect the links of
	// the latter. It is called once, when every node is ready.
	Cast(ctx context.Context, all []Node) (subjects, users []Node)
}

// Unlike is a target whose nodes differ, as the services of an application do.
type Unlike interface {
	// Layout returns which nodes do the same, and which need each other.
	Layout() Layout
}

// Layout is how the nodes of a target that differ belong together.
type Layout struct {
	Groups [][]string  // of nodes that do the same; each node is in one
	Links  [][2]string // pairs of nodes of which the first uses the second
}

// Roled is a target whose nodes have roles, such as primary and proxy.
type Roled interface {
	// Roles returns the role of each node that has one.
	Roles() map[string]string
}

// Grouped is a target that has names of its own for groups of nodes.
type Grouped interface {
	// Places returns the names that faults can be aimed at, each with its nodes. The names of nodes are among them.
	Places() map[string][]string
}

// Fronted is a target whose clients do not talk to all nodes.
type Fronted interface {
	// Entrances returns the names of the nodes that they talk to; none: these are all.
	Entrances() []string
}

// Primaries is a target that reports which nodes lead.
type Primaries interface {
	// Primaries returns the names of the nodes that believe they lead, possibly none. It should
	// return soon; its answer may be incomplete.
	Primaries(ctx context.Context, cluster []Node) ([]string, error)
}

// LeaderLog is a target whose nodes log which of them leads.
type LeaderLog interface {
	LeaderLines() LeaderLines
}

// LeaderLines are regular expressions that match lines of a node's log. The node leads from a
// line that matches one of Leads to the next line that matches one of Follows.
type LeaderLines struct {
	Leads   []string `json:"leads,omitempty"`   // lines written on becoming the leader; the first group, if there is one, is the term
	Follows []string `json:"follows,omitempty"` // lines written on becoming a follower or a candidate
}

// Membership is a target whose members can be removed and added at run time. Each method asks
// the cluster through any member that answers.
type Membership interface {
	// Members returns the names of the cluster's members, as the cluster reports them. A node
	// that was added but has not started yet is not included.
	Members(ctx context.Context, cluster []Node) ([]string, error)

	// Leave removes n, whether or not it runs. Removing a node that is no member is not an
	// error. An error that wraps ErrFailed proves that n was not removed.
	Leave(ctx context.Context, n Node, cluster []Node) error

	// Join adds n, which is not a member, and returns how to run it with an empty data
	// directory. After an error it may have been added: Leave undoes that.
	Join(ctx context.Context, n Node, cluster []Node) (Process, error)
}

// Maintenance is a target with administrative tasks that run while its nodes serve.
type Maintenance interface {
	// Tasks returns the tasks by name. The faults know "compact", which discards old revisions,
	// and "defrag", which frees disk space.
	Tasks() map[string]Task
}

// Task runs on a node, through the node's own interface, and checks whether it took effect. It
// returns what it saw, optionally with a field "says" that describes it in words. An error
// means that the task had no effect, or that its effect is unknown.
type Task func(ctx context.Context, n Node) (evidence Value, err error)

// Versions is a target whose nodes report their version.
type Versions interface {
	// Version returns the version that n reports, such as "3.6.12".
	Version(ctx context.Context, n Node) (string, error)
}

// Claims is a target whose documentation states what it guarantees.
type Claims interface {
	// Claims returns the documented guarantees that a workload checks, a sentence each, with
	// the source.
	Claims(workload string) []string
}

// Exits is a target whose processes exit now and then and are restarted, without that being a
// crash.
type Exits interface {
	// ExpectedExits returns regular expressions. An exit is expected if one of them matches its
	// status, such as "exit status 1", or the last lines of output before it.
	ExpectedExits() []string
}

// NodeExits is a target that decides node by node which exits are expected. See also [Exits].
type NodeExits interface {
	// Expects reports whether it is no crash if the process of a node ends with a status, such as
	// "exit status 1".
	Expects(node, status string) bool
}

// Services is a target whose nodes are different programs, as those of a Compose file are, and not
// replicas of one.
type Services interface {
	// Front returns the nodes that the clients of a workload connect to; none if there are no such
	// clients.
	Front() []string
}

// CrashPatterns is a target whose crashes can be recognised in its logs.
type CrashPatterns interface {
	// CrashPatterns returns regular expressions that match lines reporting a crash.
	CrashPatterns() []string
}

// Races is a target that knows in which functions of its program a thread that loses the processor
// is likely to show a race.
type Races interface {
	// Races returns a regular expression that matches their names.
	Races() string
}

// Hopeless is a target that detects that continuing a run is useless, because its clients make
// mistakes that they will repeat.
type Hopeless interface {
	// Hopeless returns the reason, or nil if the run may continue.
	Hopeless() error
}

// Inheriting is a target whose nodes read variables of the environment that fallacy runs in. Those that run as
// processes see all of it anyway, simulated ones and containers of this machine's programs only what is named here.
type Inheriting interface {
	// Inherited returns the names of the variables.
	Inherited() []string
}

// Secretive is a target whose clients get environment variables, which may be secrets: no record contains their values.
type Secretive interface {
	// ClientEnv returns them as KEY=value.
	ClientEnv() []string
}
