package sim

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/agent"
	"github.com/fallacy-dev/fallacy/internal/agent/proc"
	"github.com/fallacy-dev/fallacy/internal/sim/guest"
	"github.com/fallacy-dev/fallacy/internal/voidstar"
	"golang.org/x/sys/unix"
)

// report tells how the node is, as seen from outside of what makes the faults.
func (n *node) report(look agent.Look) agent.Report {
	r := agent.Report{Now: time.Now(), Heard: n.probes.Heard()}
	r.Echoed, r.RTT = n.probes.Echoes()
	r.Tallies, _ = n.probes.Tallies()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.target == nil {
		return r
	}
	r.Process = n.target.Status()
	service := n.image != nil && n.image.Service
	if service {
		r.SetUp, r.Quiet = agent.Told(n.data())
	}
	if n.cut || service && n.image.Limited { // else there is nothing to tell
		if answer, err := guest.Ask(guest.Request{Do: guest.Look}); err == nil { // else the looks below fail as well
			r.Spared, r.Overran = answer.Hosts[n.host].Spared, answer.Hosts[n.host].OverMemory
		}
	}
	r.Parts = make(map[string]agent.Seen)
	for _, part := range look.Parts {
		what, err := n.look(part, r.Process)
		r.Parts[part] = agent.Seen{What: what, Trouble: text(err)}
	}
	return r
}

// look returns what is seen of a part of the node, and how that is not as it should be.
func (n *node) look(part string, target proc.Status) (fallacy.Value, error) {
	switch part {
	case "clock":
		if n.state.Process != fallacy.Running {
			return fallacy.String("its process is " + n.state.Process.String() + " and reads no clock"), nil
		}
		skew, err := n.verifyClock()
		return fallacy.Int(int(skew)), err
	case "disk":
		return fallacy.String(n.history), n.verifyDisk()
	case "power":
		return fallacy.String(n.history), nil // its process is looked at
	case "process":
		return fallacy.String(target.Seen(n.state.Process)), errors.Join(n.target.Verify(), n.verifyHost())
	}
	return fallacy.Nil(), fmt.Errorf("nodes in the simulated machine have no part %q", part)
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// verifyHost finds out whether anything runs where nothing should.
func (n *node) verifyHost() error {
	if n.state.Process < fallacy.Terminated {
		return nil
	}
	answer, err := guest.Ask(guest.Request{Do: guest.Look})
	if err != nil {
		return err
	}
	if left := answer.Hosts[n.host].Processes; left > 0 {
		return fmt.Errorf("%d processes run on the host, want none", left)
	}
	return nil
}

// clockSlack is how far a clock may be from where it should be.
const clockSlack = 10 * time.Millisecond

// skewed is what a clock is ahead of ours: something between the two, as some time passes
// while both are read.
type skewed struct{ least, most time.Duration }

func (s skewed) is(want time.Duration) bool {
	return s.least-clockSlack <= want && want <= s.most+clockSlack
}

func (s skewed) apart(other skewed) bool { return s.most < other.least || other.most < s.least }

// readSkew reads the host's wall clock, and the controller's before and after that.
func (n *node) readSkew() (skewed, error) {
	var now unix.Timespec
	before := time.Now().UnixNano()
	err := guest.On(n.host, func() error { return unix.ClockGettime(unix.CLOCK_REALTIME, &now) })
	return skewed{time.Duration(now.Nano() - time.Now().UnixNano()), time.Duration(now.Nano() - before)}, err
}

// clockLooks is how often a clock is read that has to move against ours: a single look may
// take so long that it shows nothing.
const clockLooks = 10

// verifyClock compares the host's wall clock with the controller's.
func (n *node) verifyClock() (skew time.Duration, err error) {
	is, err := n.readSkew()
	if err != nil {
		return 0, err
	}
	want := n.state.Clock
	switch {
	case want.Drift != 0 || want.Strobe != 0 || want.Frozen:
		return is.most, n.verifyMoves(is, max(want.Strobe, clockSlack))
	case is.is(want.Offset):
		return is.most, nil
	case want.Offset == 0:
		return is.most, fmt.Errorf("it is off by %v, want none", is.most)
	}
	return is.most, fmt.Errorf("it is off by %v, want %v", is.most, want.Offset)
}

// verifyMoves finds out whether the host's clock moves against ours.
func (n *node) verifyMoves(was skewed, every time.Duration) error {
	tick := time.NewTicker(every)
	defer tick.Stop()
	looks := []skewed{was}
	for range clockLooks {
		<-tick.C
		is, err := n.readSkew()
		if err != nil || slices.ContainsFunc(looks, is.apart) {
			return err
		}
		looks = append(looks, is)
	}
	return errors.New("the clock is correct, want it skewed")
}

// verifyDisk writes to the node's disk, as a program there does.
func (n *node) verifyDisk() error {
	if n.state.Process == fallacy.Unpowered {
		return nil // what it lost was noted, and its process is looked at
	}
	path := filepath.Join(n.dir, "probe")
	err := guest.On(n.host, func() error {
		f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o644)
		if err != nil {
			return err
		}
		_, err = f.Write([]byte("probe"))
		return errors.Join(err, f.Close())
	})
	full := errors.Is(err, syscall.ENOSPC)
	switch d := n.state.Disk; {
	case d.Full && !full:
		return fmt.Errorf("it takes what is written, want it full (%w)", err)
	case !d.Full && full:
		return errors.New("it is full")
	case d.Errors == 0 && !d.Full:
		return err
	}
	return nil
}

// files lists the node's logs: the target's output, and the files it names.
func (n *node) files() []agent.File {
	n.mu.Lock()
	names := []string{filepath.Join("logs", "output.log")}
	for _, name := range n.logs {
		names = append(names, filepath.Join("data", name))
	}
	if n.image != nil && n.image.Service { // what programs assert
		found, _ := filepath.Glob(filepath.Join(n.data(), voidstar.Dir, "*.json*")) // fails for a malformed pattern only
		for _, path := range found {
			names = append(names, strings.TrimPrefix(path, n.dir+"/"))
		}
	}
	n.mu.Unlock()
	var files []agent.File
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(n.dir, name)); err == nil && info.Mode().IsRegular() && filepath.IsLocal(name) {
			files = append(files, agent.File{Name: filepath.ToSlash(name), Size: info.Size()})
		}
	}
	return files
}

// read returns a part of a log.
func (n *node) read(c agent.Chunk) ([]byte, error) {
	if !filepath.IsLocal(c.Name) {
		return nil, &fs.PathError{Op: "read", Path: c.Name, Err: fs.ErrInvalid}
	}
	f, err := os.Open(filepath.Join(n.dir, c.Name))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	buf := make([]byte, min(max(c.Max, 0), 1<<20))
	size, err := f.ReadAt(buf, c.Offset)
	if size > 0 || errors.Is(err, io.EOF) {
		err = nil
	}
	return buf[:size], err
}
