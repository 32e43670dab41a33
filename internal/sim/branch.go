//go:build linux && amd64

package sim

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// order is a request to the copier: which process to copy, and where the copy finds its number.
type order struct {
	pid, number, numberAt, roomAt uint64
}

// copier is the process that copies this one, which cannot do so itself: all its threads have to stand still.
type copier struct {
	cmd             *exec.Cmd
	orders, answers int // pipes
}

func startCopier(argv []string) (*copier, error) {
	var to, from [2]int
	if err := errors.Join(syscall.Pipe2(to[:], syscall.O_CLOEXEC), syscall.Pipe2(from[:], syscall.O_CLOEXEC)); err != nil {
		return nil, err
	}
	in, out := os.NewFile(uintptr(to[0]), "orders"), os.NewFile(uintptr(from[1]), "answers")
	defer in.Close()
	defer out.Close()
	cmd := exec.Command("/proc/self/exe", argv[1:]...)
	cmd.Args[0] = argv[0]
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in, out, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start what copies this process: %w", err)
	}
	// Under Yama, as on Ubuntu, a process may only be traced by its child if it says so. Without Yama the call fails.
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PTRACER, uintptr(cmd.Process.Pid), 0)
	return &copier{cmd, to[1], from[0]}, nil
}

// copy has this process copied. It returns in both, and tells both the number of the copy's process.
func (c *copier) copy(d *double) (pid int, err error) {
	o := order{uint64(os.Getpid()), uint64(d.which), uint64(uintptr(unsafe.Pointer(&d.arrived))), uint64(uintptr(unsafe.Pointer(&d.scratch)))}
	b := (*[unsafe.Sizeof(o)]byte)(unsafe.Pointer(&o))
	if _, err := syscall.Write(c.orders, b[:]); err != nil {
		return 0, fmt.Errorf("have this process copied: %w", err)
	}
	var twin [8]byte
	if n, _, e := syscall.RawSyscall(syscall.SYS_READ, uintptr(c.answers), uintptr(unsafe.Pointer(&twin)), uintptr(len(twin))); e != 0 || n != uintptr(len(twin)) {
		return 0, errors.New("this process could not be copied")
	}
	return int(*(*uint64)(unsafe.Pointer(&twin))), nil
}

func (c *copier) leave() {
	_ = syscall.Close(c.orders)
	_ = syscall.Close(c.answers)
}

// TryCopy copies this process once, and returns why machines cannot be copied here, if they cannot. It is for a process of
// its own: one whose copy fails halfway is killed. The argument is as [Branch.Copier].
func TryCopy(argv []string) error {
	c, err := startCopier(argv)
	if err != nil {
		return err
	}
	if _, e := compareOpen(os.Getpid(), c.orders, c.answers); e != 0 {
		return fmt.Errorf("%w: the kernel does not say which descriptors share a file (kcmp: %w); a container needs --cap-add SYS_PTRACE", ErrNoCopy, e)
	}
	d := &double{which: 1}
	pid, err := c.copy(d)
	if err != nil {
		return err
	}
	if d.isCopy() {
		runtime.GC() // which needs all threads
		os.Exit(0)
	}
	if status := ptrace.Wait(pid); status != 0 {
		return fmt.Errorf("%w: a copy ended with status %#x", ErrNoCopy, int(status))
	}
	c.leave()
	return c.cmd.Wait()
}

// branch makes the copies. It returns in each of them, and in the original after the last.
func (m *Machine) branch() error {
	b := m.opts.Branch
	c, err := startCopier(b.Copier)
	if err != nil {
		return err
	}
	m.onward.blank = map[sharedPiece]bool{}
	for next := m.nextCopy(); next != nil; next = m.nextCopy() {
		m.onward.made++
		d, err := m.copyPrograms(m.onward.made)
		if err != nil {
			return fmt.Errorf("copy the programs: %w", err)
		}
		pid, err := c.copy(d)
		if err != nil {
			return err
		}
		if d.isCopy() {
			c.leave()
			if b.Arrived != nil {
				b.Arrived()
			}
			if err := m.arrive(d); err != nil {
				return fmt.Errorf("go on as copy %d: %w", d.which, err)
			}
			if b.Room = d.files.to; b.Arrived == nil {
				m.opts.Branch = nil
			}
			m.adopt(next)
			return nil
		}
		d.files.close()
		m.leaveProcessor() // to the copy
		if err := errors.Join(syscall.Close(d.clock), b.Made(pid)); err != nil {
			return err
		}
	}
	c.leave()
	if err := c.cmd.Wait(); err != nil {
		return fmt.Errorf("end what copies this process: %w", err)
	}
	if b.Ends {
		m.stopped, m.done = true, true
	}
	return nil
}

// nextCopy returns the continuation of the next copy. That may take long: other machines can have the processor meanwhile.
func (m *Machine) nextCopy() *Continuation {
	m.leaveProcessor()
	defer func() {
		m.takeProcessor()
		for _, t := range m.threads {
			sameProcessor(t.tid)
		}
	}()
	return m.opts.Branch.Next(m.spent())
}

// spent is how much of the real processor programs have taken.
func (m *Machine) spent() time.Duration {
	all := m.busy
	for _, p := range m.procs {
		all += cpuTime(p.pid)
	}
	return all
}
