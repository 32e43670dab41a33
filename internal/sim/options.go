package sim

import (
	"errors"
	"io"
	"net/netip"
	"regexp"
	"time"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/symbols"
)

// ErrUnsupported is wrapped by errors that say why the machine cannot run here.
var ErrUnsupported = errors.New("the simulated machine cannot run here")

// Options say what a machine is like and what runs in it.
type Options struct {
	Seed uint64 // all chance comes from it

	// Hosts are the machines in the room. The run ends with the program of the first,
	// which is the controller's. A host without a program is there for what the
	// controller starts on it.
	Hosts []Host

	Start  time.Time     // what all wall clocks say at the beginning; zero: [Epoch]
	Limit  time.Duration // of virtual time, after which the run is given up; 0: a day
	Timing Timing        // zero: [DefaultTiming]
	Races  Races         // zero: none

	// Until is the virtual time at which the run stops as if it were over; 0: never. With
	// Core, the name of a host, dumps of all that runs there then are written to CoreDir.
	Until   time.Duration
	Core    string
	CoreDir string

	Reseed Reseed
	Waited func(Wait) // gets every long wait; may be nil
	Drew   func(Draw) // gets the choices of chance; may be nil

	// Continue takes effect when the first host's program asks for it; nil: nothing changes then.
	Continue *Continuation
	// Steps answers [guest.NextStep]; may be nil.
	Steps func(step int) []byte
	// Branch has the machine continue several times; nil: it continues once.
	Branch *Branch

	Message func(Message) // gets everything that arrives from another host, in that order; may be nil

	Trace io.Writer      // gets a line for every call that is answered; may be nil
	Note  func(s string) // gets messages for the user while it runs; may be nil
}

// Races say where programs have the processor taken away between two calls, on all hosts but the
// first. Without it threads change places at calls only, and a race between two that compute is
// never seen.
type Races struct {
	Functions *regexp.Regexp // names of functions that begin then; nil: there are none
	Hold      time.Duration  // that a thread waits there at most
}

// Functions returns how many functions of a program have names that match. The error says
// why their names are not known.
func Functions(path string, names *regexp.Regexp) (n int, err error) {
	return symbols.Count(path, names)
}

// Host is a simulated machine.
type Host struct {
	Name string

	Aliases  []string   // other names at which hosts find it
	Hostname string     // that its programs see; empty: Name
	IP       netip.Addr // its IPv4 address; zero: one of 10.0.0.0/8

	Dir  string   // real directory: its program's working directory, and for what a power cut may bring back
	Argv []string // its program; none: nothing runs there at first
	Env  []string // all of its environment, as KEY=value

	Processors int   // that its programs see; 0: as the [Timing] says
	Threads    int   // that its programs may have together; 0: any number
	Memory     int64 // bytes that they may use together; 0: any number. More is noted, and not refused: see limits.go

	// Mounts are directories that its programs see under other names, so that these are
	// the same in every run.
	Mounts []Mount

	Stdout, Stderr io.Writer // get what its program writes; may be nil

	// Root is its file system, as a container image has it; nil: the real machine's. The first host has none.
	Root *Root
}

// Root is the unpacked file system of a container image. Nothing in it is ever changed, and hosts and machines may
// share it.
type Root struct {
	Dir    string           // real directory
	Owners map[string]Owner // by path: files that are not root's, or have permissions that the real ones lack
}

// Owner is whose a file is, and its type and permissions as stat tells them.
type Owner struct{ UID, GID, Mode uint32 }

// Message is a segment of a connection, or a datagram, that has arrived.
type Message struct {
	At    time.Duration `json:"at"`   // when it was sent, in virtual time
	Took  time.Duration `json:"took"` // until it arrived, lost attempts included
	From  string        `json:"from"`
	To    string        `json:"to"`
	Bytes int           `json:"bytes"`
}

// Mount is a directory under another name, both absolute.
type Mount struct {
	At     string // as programs see it
	Dir    string // the real one
	Memory bool   // its files are lost with the power
	Fixed  bool   // programs cannot write to it, on a host with an image
	Shared bool   // other hosts see the directory as well, and a power cut takes from it only if nothing runs on them: see shareddir.go

	// Owners are those of its files on a host with an image, by the rest of their paths: "" for itself. Other files are open to all.
	Owners map[string]Owner
}

// Environment is what programs should have in theirs, unless a user says otherwise. Go collects garbage more rarely, as
// all threads wait for each other then. Java compiles before it continues, and not beside, and keeps no files in /tmp.
var Environment = []string{"GOGC=400", "JAVA_TOOL_OPTIONS=-Xbatch -XX:-UsePerfData " + compileLater}

// compileLater has Java compile a method after five times as many calls as usual, and a loop sooner. With -Xbatch each compilation
// takes several stops; with twenty times as many, half of Kafka's start is spent in the interpreter. Java 8 does not
// know CompileThresholdScaling, which would say the same.
const compileLater = "-XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=500 -XX:Tier3CompileThreshold=10000 -XX:Tier3BackEdgeThreshold=10000"

// Epoch is what clocks say at the beginning unless [Options] say otherwise. It is the
// same in every run, as servers draw numbers from the date.
var Epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// StartOf returns when a machine's clocks began in which it was t on the first day. Machines begin at midnight, UTC:
// at [Epoch], or later if their programs are younger.
func StartOf(t time.Time) time.Time { return t.UTC().Truncate(24 * time.Hour) }

// Result is what is known of a run when it has ended. Runs with equal options have
// equal results, but for CPU.
type Result struct {
	Timing      Timing        // of the machine
	Status      int           // exit code of the first host's program; 128 and the signal's number if one ended it
	Virtual     time.Duration // that passed inside
	Fingerprint uint64        // of every call: when, by whom, with which result, what was sent
	Marks       []uint64      // the fingerprint as it was after every [MarkEvery]
	Calls       int           // that were answered
	Stops       int           // of a program, for one of them: it answers many itself
	Forced      int           // times that a thread was stopped by force: a run with any may not repeat
	Passed      []string      // calls that the machine does not know and gave to the real kernel, with who made them
	CPU         time.Duration // that the simulated programs took of the real processor
	Stopped     bool          `json:",omitempty"` // at [Options.Until]
	Cores       []string      `json:",omitempty"` // files of core dumps
	Copy        int           `json:",omitempty"` // which of a branch's copies this is; 0: the original
	Files       []File        `json:",omitempty"` // of the real machine that programs read, and these programs themselves
}

// File is a file of the real machine as a run has found it.
type File struct {
	Path    string // as programs see it
	Size    int64
	Changed time.Time
}

// Changed returns the paths of the files that another run has found changed, in the order in which they were first read.
func (r Result) Changed(other Result) (paths []string) {
	now := make(map[string]File, len(other.Files))
	for _, f := range other.Files {
		now[f.Path] = f
	}
	for _, f := range r.Files {
		if o, ok := now[f.Path]; ok && (o.Size != f.Size || !o.Changed.Equal(f.Changed)) {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

// MarkEvery is the virtual time between two of a result's marks.
const MarkEvery = 10 * time.Millisecond

// Part returns the virtual time up to which two runs were alike, and whether they part.
func (r Result) Part(other Result) (at time.Duration, parted bool) {
	if r.Fingerprint == other.Fingerprint {
		return 0, false
	}
	for i, mark := range r.Marks {
		if i >= len(other.Marks) || mark != other.Marks[i] {
			return time.Duration(i) * MarkEvery, true
		}
	}
	return time.Duration(len(r.Marks)) * MarkEvery, true
}
