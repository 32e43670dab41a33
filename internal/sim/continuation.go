package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"time"
)

// Continuation changes a machine from one moment on. Two runs that have the same seed until then, and the
// same continuation, are the same run: whether the second is a copy of the first or started by itself.
type Continuation struct {
	Seed   uint64          // of all that chance decides from then on; 0: as before
	Timing Timing          // zero: as before. The number of processors stays: programs know it.
	Orders json.RawMessage // the answer for the program that asked: see [guest.Continue]
	Reseed Reseed
	Until  time.Duration // as [Options.Until]
}

// Reseed has all that chance decides after a moment come from another seed. What is before it stays the same.
type Reseed struct {
	At   time.Duration // virtual time
	Seed uint64        // 0: nothing changes
}

// Wait is a time for which a thread had to wait as chance had it, where that was long. A [Draw] tells more.
type Wait struct {
	At, Took time.Duration // virtual time
	Host     string
	For      string // "the disk" or "a processor"
}

// Draw is a choice that chance has made, other than of the order of threads.
type Draw struct {
	Of       Drawn
	Turn     time.Duration // virtual time: a [Reseed] until then changes it, and a later one does not
	At, Took time.Duration // virtual time
	Usual    time.Duration // that it takes on average, without faults and rare delays
	Host, To string        // To: of a message
}

// Drawn is what a [Draw] decides.
type Drawn int

const (
	DrawnSync    Drawn = iota // how long a sync takes
	DrawnWait                 // how long a thread waits for a processor
	DrawnMessage              // how long a message takes
	DrawnBytes                // random bytes that a program has asked for
)

// Branch has a machine go on several times from one moment: when a program asks with [guest.Continue], or at times.
// [Machine.Run] then returns in each copy of this process and in the original, as fork does; [Result.Copy] says which
// it is.
type Branch struct {
	At     []time.Duration // virtual times, in order; none: when a program asks
	Copier []string        // the arguments, from the name on, with which this program calls [Copier]
	Room   string          // directory with all files that hosts may change; each copy gets its own: see [RoomOf]
	// Next returns the continuation of the next copy; nil: there are no more. Its argument is how much of the processor the
	// programs have taken until now.
	Next func(busy time.Duration) *Continuation
	Made func(pid int) error // gets the process of each copy, and may wait for it to end
	Ends bool                // the original ends after the last copy, instead of going on

	Wanted  func(Checkpoint) bool // reports whether the machine is to branch at a checkpoint too; may be nil
	Arrived func()                // is called in each copy before it runs; nil: copies do not branch again
}

// Checkpoint is a moment at which a program has asked for all steps before one: see [guest.Checkpoint].
type Checkpoint struct {
	Step int
	At   time.Duration        // virtual time
	Busy func() time.Duration // returns the processor time that the programs have used
}

// ErrNoCopy is part of the error of a machine that could not be copied.
var ErrNoCopy = errors.New("the running nodes cannot be copied")

// RoomOf returns the directory that a copy has in place of a room. Its name is as long, as programs can tell.
func RoomOf(room string, n int) string {
	if room == "" || n == 0 {
		return room
	}
	end := fmt.Sprintf("-%04d", n)
	return room[:max(len(filepath.Dir(room))+1, len(room)-len(end))] + end
}
