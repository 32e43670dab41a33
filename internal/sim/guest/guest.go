// Package guest is how a program inside the simulated machine asks things of it: by a
// system call that has another meaning there. With it a controller that is written
// as for real machines breaks that world. Everywhere else [Inside] is false, and every
// request fails with [ErrOutside].
package guest

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"github.com/fallacy-dev/fallacy"
)

// Call is the number of the system call. It takes a [Request] as JSON, and where the
// [Answer] goes: address and length of each. It is that of remap_file_pages on x86-64, which
// no program uses, which containers allow, unlike numbers that Linux does not have, and which
// Linux refuses with these arguments.
const Call = 216

// ErrOutside is returned by every request where there is no simulated machine.
var ErrOutside = errors.New("this program does not run in the simulated machine")

// Do is what a request asks for.
type Do string

// What can be asked for. Host and To are numbers of hosts; the controller's is 0.
const (
	Look     Do = "look"      // which hosts there are
	Enter    Do = "enter"     // the calling thread's sockets and child processes are Host's from now on
	SetLink  Do = "link"      // Link is all that is wrong with the way from Host to To
	SetClock Do = "clock"     // Skew is all that is wrong with Host's wall clock
	SetDisk  Do = "disk"      // Disk is all that is wrong with Host's disk
	Flip     Do = "flip"      // a bit of a file below Dir on Host flips: that of Disk, or a random one
	SyncAll  Do = "settle"    // all that was written on Host is durable
	Kill     Do = "kill"      // every process on Host ends at once
	Pause    Do = "pause"     // no process on Host runs; with Off, they go on
	Unplug   Do = "unplug"    // all of Host stops, and its network falls silent
	CutPower Do = "power-cut" // as Unplug; all processes end, and what was not synced is lost or torn
	SwitchOn Do = "power-on"  // Host has power again, and nothing runs there
	Continue Do = "continue"  // the machine continues with another seed, and says in [Answer.Orders] what the program is to do

	Checkpoint Do = "checkpoint" // the program is about to ask for Step: the machine may be copied now
	NextStep   Do = "step"       // [Answer.Orders] says what the program is to do in Step
)

// Request is a request. What Do does not speak of is ignored.
type Request struct {
	Do   Do           `json:"do"`
	Host int          `json:"host"`
	To   int          `json:"to,omitempty"`
	Link fallacy.Link `json:"link,omitzero"`
	Skew fallacy.Skew `json:"skew,omitzero"`
	Disk fallacy.Disk `json:"disk,omitzero"`
	Dir  string       `json:"dir,omitempty"`
	Off  bool         `json:"off,omitempty"`
	Step int          `json:"step,omitempty"`
}

// Loss is what a power cut took.
type Loss struct {
	Writes  int            `json:"writes"`          // that were lost, of files
	Bytes   int            `json:"bytes"`           // of them
	Torn    int            `json:"torn"`            // writes that were lost from some sector on
	Entries int            `json:"entries"`         // changes of directories
	Files   map[string]int `json:"files,omitempty"` // bytes lost by the file's name
}

// Host is a host as the machine sees it.
type Host struct {
	Name      string `json:"name"`
	Address   string `json:"address"` // IPv4
	IPv6      string `json:"ipv6"`
	Processes int    `json:"processes"`

	// Spared names files outside of the host's directory that its programs wrote, and went on
	// using after a power cut, which left them as they were.
	Spared []string `json:"spared,omitempty"`
	// OverMemory says that its programs have used more memory than its limit, for which Linux would have killed one.
	OverMemory bool `json:"over_memory,omitempty"`
}

// Answer answers a request.
type Answer struct {
	Error string `json:"error,omitempty"`
	Hosts []Host `json:"hosts,omitempty"`
	Loss  Loss   `json:"loss,omitzero"`
	What  string `json:"what,omitempty"` // which bit flipped

	Orders json.RawMessage `json:"orders,omitempty"` // as [sim.Continuation] has them; empty: the machine has no other seed
}

// answerMax is the longest answer, but for that to [NextStep].
const answerMax = 64 << 10

// buffers are for answers: nearly all are short, and a run may ask thousands of times.
var buffers = sync.Pool{New: func() any { return new([answerMax]byte) }}

// Ask makes a request.
func Ask(r Request) (Answer, error) {
	text, err := json.Marshal(r)
	if err != nil {
		return Answer{}, fmt.Errorf("ask the simulated machine: %w", err)
	}
	pooled := buffers.Get().(*[answerMax]byte)
	defer buffers.Put(pooled)
	buf := pooled[:]
	n, err := call(text, buf)
	if n > len(buf) { // the machine has only said how long its answer is
		buf = make([]byte, n)
		n, err = call(text, buf)
	}
	if err != nil {
		return Answer{}, err
	}
	var a Answer
	if err := json.Unmarshal(buf[:n], &a); err != nil {
		return a, fmt.Errorf("read the simulated machine's answer: %w", err)
	}
	if a.Error != "" {
		return a, fmt.Errorf("the simulated machine refuses to do %q on host %d: %s", r.Do, r.Host, a.Error)
	}
	return a, nil
}

// Inside reports whether this program runs in the simulated machine.
func Inside() bool {
	_, err := Ask(Request{Do: Look})
	return err == nil
}

// On calls do in a way that the sockets it opens and the processes it starts are a
// host's. It must do so itself, and not leave it to another goroutine.
func On(host int, do func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if _, err := Ask(Request{Do: Enter, Host: host}); err != nil {
		return err
	}
	err := do()
	_, back := Ask(Request{Do: Enter})
	return errors.Join(err, back)
}
