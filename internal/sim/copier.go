//go:build linux && amd64

package sim

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// Copier copies the process that has started it, as often as that asks, until it closes this one's input.
func Copier() error {
	runtime.LockOSThread()
	for {
		var o order
		b := (*[unsafe.Sizeof(o)]byte)(unsafe.Pointer(&o))
		if _, err := io.ReadFull(os.Stdin, b[:]); err != nil {
			return nil // it has all that it wants
		}
		twin, err := copyProcess(o)
		if err != nil {
			fmt.Fprintf(os.Stderr, "%v: copy process %d: %v\n", ErrNoCopy, o.pid, err) // now, as this process ends with that one
			_ = syscall.Kill(int(o.pid), syscall.SIGKILL)                              // it stands still, and waits for an answer
			return err
		}
		answer := binary.LittleEndian.AppendUint64(nil, uint64(twin))
		for range 2 {
			if _, err := os.Stdout.Write(answer); err != nil {
				return err
			}
		}
	}
}

// copyProcess copies a process that runs this program, and returns the copy's number. Both go on.
func copyProcess(o order) (twin int, err error) {
	all, numbers, err := settle(int(o.pid))
	if err != nil {
		return 0, err
	}
	states, instruction, err := interrupted(int(o.pid), all)
	if err != nil {
		return 0, err
	}
	twins, err := copyThreads(all, states, instruction, o.roomAt, uint64(syscall.SIGCHLD))
	if err != nil {
		return 0, err
	}
	other, err := memoryOf(twins[0])
	if err != nil {
		return 0, err
	}
	defer other.f.Close()
	if err := renew(twins[0], &states[0], instruction, o.roomAt, other); err != nil {
		return 0, err
	}
	for i, tid := range twins { // the Go runtime sends signals to its threads by these numbers
		if _, err := other.f.WriteAt(binary.LittleEndian.AppendUint64(nil, uint64(tid)), int64(numbers[i])); err != nil {
			return 0, err
		}
	}
	if _, err := other.f.WriteAt(binary.LittleEndian.AppendUint64(nil, o.number), int64(o.numberAt)); err != nil {
		return 0, err
	}
	for i := range all {
		for _, tid := range []int{all[i], twins[i]} {
			if err := errors.Join(states[i].resume(tid), ptrace.Request(ptraceDetach, tid, 0, 0)); err != nil {
				return 0, err
			}
		}
	}
	return twins[0], nil
}

// interrupted observes threads that were stopped wherever they were. Calls that they waited in are made again. It
// also returns the place of an instruction that makes calls: at least one thread waits at one.
func interrupted(pid int, all []int) (states []threadState, instruction uint64, err error) {
	mem, err := memoryOf(pid)
	if err != nil {
		return nil, 0, err
	}
	defer mem.f.Close()
	states = make([]threadState, len(all))
	for i, tid := range all {
		if states[i], err = observe(tid); err != nil {
			return nil, 0, err
		}
		r := &states[i].regs
		if ret := int64(r.Rax); int64(r.Orig_rax) >= 0 && ret <= -512 && ret >= -516 { // it is made again
			r.Rip, r.Rax = r.Rip-callSize, r.Orig_rax
			var b [2]byte
			if _, err := mem.f.ReadAt(b[:], int64(r.Rip)); err == nil && b == [2]byte{0x0f, 0x05} {
				instruction = r.Rip
			}
		}
		r.Orig_rax = ^uint64(0)
	}
	if instruction == 0 {
		return nil, 0, errors.New("no thread waits in a call")
	}
	return states, instruction, nil
}

// renew gives a copied process event descriptors and epoll sets of its own: it shares them with its original
// otherwise, and each would take what the other waits for.
func renew(pid int, s *threadState, instruction, room uint64, mem memory) error {
	c := newCaller(pid, &threadState{regs: s.regs}, instruction)
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	if err != nil {
		return err
	}
	for _, kind := range []string{"anon_inode:[eventfd]", "anon_inode:[eventpoll]"} {
		for _, e := range entries {
			if to, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%s", pid, e.Name())); to != kind {
				continue
			}
			fd, _ := strconv.Atoi(e.Name())
			info, err := os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/%d", pid, fd))
			if err != nil {
				return err
			}
			var now int64
			if strings.Contains(kind, "eventfd") {
				now = c.call(syscall.SYS_EVENTFD2, number16(info, "eventfd-count:"), syscall.O_NONBLOCK|syscall.O_CLOEXEC)
			} else if now, err = renewSet(c, info, room, mem); err != nil {
				return err
			}
			c.call(syscall.SYS_DUP3, uint64(now), uint64(fd), syscall.O_CLOEXEC)
			c.call(syscall.SYS_CLOSE, uint64(now))
		}
	}
	return c.err
}

func renewSet(c *caller, info []byte, room uint64, mem memory) (int64, error) {
	set := c.call(syscall.SYS_EPOLL_CREATE1, syscall.O_CLOEXEC)
	for line := range bytes.Lines(info) {
		if !bytes.HasPrefix(line, []byte("tfd:")) {
			continue
		}
		tfd, _ := strconv.Atoi(string(bytes.Fields(line)[1]))
		event := binary.LittleEndian.AppendUint32(nil, uint32(number16(line, "events:")))
		event = binary.LittleEndian.AppendUint64(event, number16(line, "data:"))
		if _, err := mem.f.WriteAt(event, int64(room)); err != nil {
			return 0, err
		}
		c.call(syscall.SYS_EPOLL_CTL, uint64(set), syscall.EPOLL_CTL_ADD, uint64(tfd), room)
	}
	return set, c.err
}

// number16 reads a number of base 16 behind a name.
func number16(b []byte, name string) uint64 {
	_, rest, _ := bytes.Cut(b, []byte(name))
	n, _ := strconv.ParseUint(string(bytes.Fields(rest)[0]), 16, 64)
	return n
}
