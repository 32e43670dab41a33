package agent

import (
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/agent/proc"
)

// Probe is the name of the port at which every agent answers probes. Probes pass through
// the same gates as traffic to the target's ports.
const Probe = "probe"

// Hello tells an agent which node it is on. It is the first call on a stream.
type Hello struct {
	Node     string        // name of the node
	Ports    []string      // names of the ports the target listens on
	Seed     uint64        // seed of the run
	Deadline time.Duration // of the dead man's switch: the agent heals the node after this long without a call
}

// Greeting is an agent's reply to Hello.
type Greeting struct {
	PID     int               // of the agent
	System  string            // "linux/amd64"
	Dir     string            // the target's data directory
	Listen  map[string]string // by port name: where the target must listen, and where the agent listens for Probe
	Packets string            // why packets cannot be filtered; empty if they can
	Lacks   map[string]string // by part name: why the part cannot be harmed
}

// Routes tells an agent where its peers listen, by node and port name.
type Routes struct {
	Peers map[string]map[string]string
	// Packets says that nodes talk to each other directly, and that faults on links are
	// made by filtering packets.
	Packets bool
}

// Doors are the addresses at which an agent's links begin.
type Doors struct {
	Peers  map[string]map[string]string // by peer and port name: for this node
	Public map[string]string            // by port name: for clients
}

// Started describes how the target was started on a node.
type Started struct {
	Argv    []string // including the image's entrypoint
	Program string   // path of the program file
	Dir     string   // working directory
	User    string   // uid and gid; empty: the agent's
}

// Errand is a program to run on a node beside the target.
type Errand struct {
	fallacy.Process               // Argv, Env and User
	Limit           time.Duration // it is killed after this time
	ID              string        // names it for Stop; may be empty
}

// Ended is how an errand ended.
type Ended struct {
	Output string // the end of it
	Failed string // the program, its status and the last lines of its output, if it failed
	Status string // as the system words it, if it failed: "exit status 3"
	Code   int    // exit status; -1: a signal killed it
}

// State is everything that is wrong with a node, of all faults together. Each State is
// complete, not a change to the one before.
type State struct {
	Seq               uint64                  // increases with each state; a state with a lower number than the last is rejected
	fallacy.Condition                         // Links holds the outgoing links
	In                map[string]fallacy.Link // the incoming links, by peer name or fallacy.Clients
}

// Ping asks an agent to probe its peers.
type Ping struct {
	Seq   uint64         // increases with each ping
	Bytes map[string]int // by peer name: extra bytes to send, to measure a rate
	Many  map[string]int // by peer name: number of datagrams to send, where packets are counted; 0: a few
}

// Report is the state of a node, as seen from inside.
type Report struct {
	Now       time.Time // by the node's clock, as are the exit times of the process
	Process   proc.Status
	Parts     map[string]Seen          // by part name: the parts that were asked for
	Heard     map[string]uint64        // by peer name, or fallacy.Clients: the last ping received
	Echoed    map[string]uint64        // by peer name: the last ping that the peer answered
	RTT       map[string]time.Duration // round trip time of that ping
	Tallies   map[string]Tally         // by peer name, or fallacy.Clients: counts for the last ping received
	Carried   map[string]int           // by peer name: number of the target's connections through proxies to it
	Relayed   map[string]int           // by peer name: number of datagrams that the target sent through proxies to it
	Sockets   []proc.Socket            // connections of the target's processes, if asked for
	Datagrams []uint16                 // UDP ports at which they receive, if sockets were asked for
	Elsewhere string                   // if they listen, but not at the port client, and sockets were asked for: where
	Trips     []string                 // a message for each time that the dead man's switch has tripped
	Tripped   string                   // the last of these messages, if it tripped since the last state was applied
	SetUp     bool                     // a program of a service has said that the system is set up
	Quiet     time.Time                // until which a program of a service wants no faults
	Spared    []string                 // files that the target relies on and that no power cut has damaged, as they are not in its directory
	Overran   bool                     // its programs have used more memory than its limit, and nothing has killed them
}

// Seen is what was observed of a part of a node.
type Seen struct {
	What    fallacy.Value
	Trouble string // how it differs from the state; empty if it does not
	Idle    bool   // that is only so as the target did nothing which the state could affect
}

// Look says what a report should include. Observing takes a bounded time.
type Look struct {
	Parts   []string // names of parts
	Sockets bool
}

// File is a log on a node.
type File struct {
	Name string // slash-separated path, relative to the node's log directory
	Size int64
	Gone string // why it cannot be read, if the target named it; otherwise empty
}

// Chunk identifies a part of a log.
type Chunk struct {
	Name   string
	Offset int64
	Max    int
}
