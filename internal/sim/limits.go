//go:build linux && amd64

package sim

import (
	"bytes"
	"fmt"
	"os"
	"time"
)

// A host may have the limits of a container. That of threads holds as on Linux. That of memory ends no program: programs use
// another amount here than there, and not the same to the page in every run. The machine notes that a host was over it, so
// that such a run is not taken for valid.

// weighEvery is how often the memory of a host with a limit is measured, while anything runs on it.
const weighEvery = 100 * time.Millisecond

// isCrowded reports whether a host has as many threads as it may.
func (m *Machine) isCrowded(h *host) bool {
	if h.Threads == 0 {
		return false
	}
	n := 0
	for _, p := range m.procs {
		if p.host == h {
			n += p.live + len(p.zombies)
		}
	}
	return n >= h.Threads
}

// weighIfDue calls weigh if it is time to.
func (m *Machine) weighIfDue(h *host) {
	if h.Memory != 0 && *m.clock.now >= h.weighed+int64(weighEvery) {
		m.weigh(h)
	}
}

// weigh notes whether the programs of a host use more memory than it has.
func (m *Machine) weigh(h *host) {
	if h.Memory == 0 || h.overMemory {
		return
	}
	var sum int64
	for _, p := range m.procs {
		if p.host == h && p.vforkParent == nil { // whose memory that is
			sum += anonymous(p.pid)
		}
	}
	h.weighed, h.overMemory = *m.clock.now, sum > h.Memory
}

// anonymous returns how many bytes of a real process's memory no file stands behind; 0 if it is gone.
func anonymous(pid int) (size int64) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if _, rest, found := bytes.Cut(status, []byte("RssAnon:")); found {
		_, _ = fmt.Sscan(string(rest), &size) // it is a number of KiB
	}
	return size << 10
}
