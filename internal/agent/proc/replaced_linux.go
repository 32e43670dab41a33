package proc

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/agent/family"
)

const (
	// serverEvery is the interval at which the processes that listen are looked up.
	serverEvery = 500 * time.Millisecond
	// replacedEnd is the status of a server that another program has started again.
	replacedEnd = "a status that is not known, as another program on the node has started it again"
)

// watchServer notes an exit whenever the processes that listened at one of the target's ports
// have ended and others listen there. A program that starts a server again, such as a shell
// loop, would otherwise hide its crashes. It returns when the life has ended.
func (s *Supervisor) watchServer(runs *life, spec Spec) {
	tick := time.NewTicker(serverEvery)
	defer tick.Stop()
	last := make(map[uint16]holders)
	for {
		select {
		case <-tick.C:
		case <-runs.ended:
			return
		}
		replaced := make(map[int]bool)
		for port, now := range listeners(runs.crew, spec.Ports, last) {
			if pid := last[port].replacedBy(now); pid != 0 {
				replaced[pid] = true
			}
			last[port] = now
		}
		for pid := range replaced {
			s.noteExit(runs, Exit{PID: pid, At: time.Now(), Status: replacedEnd, Output: lastLines(spec.Output)})
		}
	}
}

// noteExit notes an exit that was seen in a life, unless its end was requested since then.
func (s *Supervisor) noteExit(runs *life, e Exit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs == runs && (s.want == fallacy.Running || s.want == fallacy.Paused) {
		s.status.Exits = append(s.status.Exits, e)
	}
}

// holders are the listening sockets of a port, by inode, each with the processes that hold it.
type holders map[string][]int

// listeners returns who of the crew listens at the ports. Those at which nobody does are left
// out. The files of processes are only read if there are other sockets than last time.
func listeners(c *crew, ports []uint16, last map[uint16]holders) map[uint16]holders {
	members, err := c.members()
	if err != nil || len(members) == 0 {
		return nil
	}
	now, fresh := make(map[uint16]holders), make(map[string]holders)
	for _, table := range []string{"tcp", "tcp6"} {
		if len(now) == len(ports) { // even an empty table takes the kernel a search of all connections
			break
		}
		for _, one := range entries(fmt.Sprintf("/proc/%d/net/%s", members[0].pid, table), listening) {
			port := one.Local.Port()
			if !slices.Contains(ports, port) {
				continue
			}
			if now[port] == nil {
				now[port] = make(holders)
			}
			if now[port][one.inode] = last[port][one.inode]; now[port][one.inode] == nil {
				fresh[one.inode] = now[port]
			}
		}
	}
	if len(fresh) == 0 {
		return now
	}
	for _, m := range members {
		inodes, _ := socketsOf(m.pid) // those of another user's process are hidden
		for _, inode := range inodes {
			if at := fresh[inode]; at != nil {
				at[inode] = append(at[inode], m.pid)
			}
		}
	}
	return now
}

// replacedBy returns a process that held a socket if those that did have all ended, and none of
// their sockets is left; otherwise 0. Servers that hand their sockets on have not crashed.
func (h holders) replacedBy(now holders) int {
	one := 0
	for inode, pids := range h {
		if _, still := now[inode]; still {
			return 0
		}
		for _, pid := range pids {
			if p, ok := family.Of(pid); ok && p.Lives() {
				return 0
			}
			one = pid
		}
	}
	return one
}

// socketsOf returns the inodes of a process's sockets.
func socketsOf(pid int) (inodes []string, err error) {
	dir := fmt.Sprintf("/proc/%d/fd", pid)
	files, err := os.ReadDir(dir)
	for _, f := range files {
		to, hidden := os.Readlink(dir + "/" + f.Name())
		if strings.HasPrefix(to, "socket:[") {
			inodes = append(inodes, strings.Trim(to, "socket:[]"))
		}
		// The names of another user's files can be listed without the right to see what they are.
		if errors.Is(hidden, fs.ErrPermission) {
			err = hidden
		}
	}
	return inodes, err
}
