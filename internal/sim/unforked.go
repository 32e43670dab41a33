//go:build linux && amd64

package sim

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// A program can keep memory from its children, as Node.js does with its heap, or have it wiped for them, as libraries of random
// numbers do. A copy is made by a fork and is no child: the advice is taken back for that moment, and then given to both.

// advice is what madvise has said of a part of a process's memory, and what takes it back.
type advice struct{ start, end, give, takeBack uint64 }

// forkAdvices are those that change a fork, by their flags in /proc/PID/smaps.
var forkAdvices = []struct {
	flag           string
	give, takeBack uint64
}{{" dc ", syscall.MADV_DONTFORK, syscall.MADV_DOFORK}, {" wf ", 18, 19}} // MADV_WIPEONFORK and MADV_KEEPONFORK

// adviceOf returns the parts of a process's memory that a fork would not copy.
func adviceOf(pid int) (all []advice, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/smaps", pid))
	if err != nil {
		return nil, err
	}
	var head []byte
	for line := range bytes.Lines(text) {
		if line[0] < 'A' || line[0] > 'Z' { // it begins with an address
			head = line
		}
		if !bytes.HasPrefix(line, []byte("VmFlags:")) || bytes.Contains(line, []byte(" dp ")) { // the kernel may drop that anyway
			continue
		}
		for _, kind := range forkAdvices {
			if !bytes.Contains(line, []byte(kind.flag)) {
				continue
			}
			a := advice{give: kind.give, takeBack: kind.takeBack}
			if _, err := fmt.Sscanf(string(head), "%x-%x", &a.start, &a.end); err != nil {
				return nil, fmt.Errorf("the kernel describes memory with %q", head)
			}
			if n := len(all) - 1; n >= 0 && all[n].end == a.start && all[n].give == a.give {
				all[n].end = a.end
			} else {
				all = append(all, a)
			}
		}
	}
	return all, nil
}

// forkWhole has a thread fork its process with all memory, and returns the new one. Flags are those of clone.
func (c *caller) forkWhole(flags uint64) (*caller, error) {
	unforked, err := adviceOf(c.tid)
	if err != nil {
		return nil, err
	}
	c.advise(unforked, false)
	c.call(syscall.SYS_CLONE, flags)
	tid := c.born
	if c.advise(unforked, true); c.err != nil || tid == 0 {
		return nil, errors.Join(fmt.Errorf("fork thread %d", c.tid), c.err)
	}
	ptrace.Wait(tid)
	twin := newCaller(tid, &threadState{regs: c.regs}, c.regs.Rip)
	twin.advise(unforked, true)
	return twin, twin.err
}

// advise has a thread give all advice, or take it back.
func (c *caller) advise(all []advice, give bool) {
	for _, a := range all {
		how := a.takeBack
		if give {
			how = a.give
		}
		c.call(syscall.SYS_MADVISE, a.start, a.end-a.start, how)
	}
}
