//go:build linux && amd64

package sim

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"syscall"
	"time"
	"unsafe"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// process is a simulated program.
type process struct {
	host    *host
	main    bool // the first host's program: the run ends with it
	program string
	id      int // as programs see it
	pid     int // the kernel's
	group   int
	ids     ids // its user's and groups'
	born    int64
	live    int  // threads
	stopped bool // by SIGSTOP
	dead    bool

	// Parents and children.
	parent      *process
	copied      bool           // the real kernel takes another process for its parent
	vforkParent *thread        // waits in the real kernel until this process has executed its program, or ended
	zombies     []zombie       // children that have ended and were not waited for
	remains     int            // children that have ended, and that the real kernel may still keep
	deathSignal syscall.Signal // that it wants when its parent ends; 0: none

	// Its program.
	launch      *launch // until it runs
	file        string  // real path, where the kernel runs a loader; empty: as the kernel says
	isGo        bool    // a program in Go
	processors  int     // that it sees
	breakpoints breakpoints
	races       *races          // shared with its parent as long as they share memory
	sites       map[uint64]bool // system calls that were looked at; see patch

	// Its memory.
	mem      ptrace.Memory
	mappings []mapping // of files that it can write to so
	futexes  futexes
	unlisted int // see board.unlisted
	fast     *fast
	sharedAt int // address of its fastProcess; 0: none

	// What it has.
	fds        []*file                // by descriptor; nil: none, or the real kernel's affair
	top        string                 // the directory that chroot has made its root; empty: none
	inProc     string                 // its working directory, if that is in /proc
	timers     []*posixTimer          // by number; nil: deleted
	aio        map[uint64]*aioContext // by address
	alarm      int64                  // when SIGALRM is due; 0: never
	alarmEvery int64                  // and after that; 0: never again
}

type zombie struct{ id, group, status int }

// boot starts a host's program.
func (m *Machine) boot(h *host) error {
	null, err := os.Open(os.DevNull)
	if err != nil {
		return fmt.Errorf("start the program of %s: %w", h.Name, err)
	}
	defer null.Close()
	pid, err := syscall.ForkExec(sameLength(h.real(h.Argv[0])), h.Argv, &syscall.ProcAttr{
		Dir: h.Dir, Env: h.Env, Files: []uintptr{null.Fd(), null.Fd(), null.Fd()}, Sys: &syscall.SysProcAttr{Ptrace: true, Setsid: true},
	})
	if err != nil {
		return fmt.Errorf("start %s on %s under ptrace: %w", h.Argv[0], h.Name, err)
	}
	if st := ptrace.Wait(pid); !st.Stopped() {
		return fmt.Errorf("start %s on %s: it ended at its exec, with status %#x", h.Argv[0], h.Name, int(st))
	}
	p := &process{host: h, main: h.n == 0, id: m.id(), pid: pid, born: *m.clock.now, live: 1, futexes: futexes{}, program: h.Argv[0], fast: &m.fast, ids: h.newcomer()}
	p.group = p.id
	m.fast.admit(p)
	m.procs = append(m.procs, p)
	t := m.newThread(p, p.id, pid)
	if err := ptrace.Request(syscall.PTRACE_SETOPTIONS, pid, 0, ptrace.Options); err != nil {
		return fmt.Errorf("trace %s on %s: %w", h.Argv[0], h.Name, err)
	}
	if err := errors.Join(limitFiles(pid), m.prepare(t, false)); err != nil {
		return fmt.Errorf("start %s on %s: %w", h.Argv[0], h.Name, err)
	}
	m.listen(p, syscall.Stdout, h.Stdout)
	m.listen(p, syscall.Stderr, h.Stderr)
	m.note(t, "boot")
	return nil
}

// listen has the machine write to w itself what a program writes to a descriptor. Programs take it for a pipe in any case,
// as they can tell that from a file; a real one would be shared by all copies of the machine.
func (m *Machine) listen(p *process, fd int, w io.Writer) {
	if w == nil {
		w = io.Discard
	}
	f, far := &file{kind: kindPipe, writes: true, host: p.host}, &file{kind: kindPipe, oneWay: true, host: p.host, sink: w}
	f.peer, far.peer = far, f
	m.put(p, fd, f)
}

// fork makes a process of a new thread, on the host that its parent's thread is on.
func (m *Machine) fork(t *thread, tid int, flags uint64) *thread {
	id := m.id()
	p := &process{
		host: t.on, program: t.p.program, id: id, pid: tid, group: t.p.group, parent: t.p, born: *m.clock.now, processors: t.p.processors,
		live: 1, futexes: futexes{}, breakpoints: t.p.breakpoints, races: t.p.races.clone(), sites: t.p.sites, mappings: t.p.mappings, fast: &m.fast, fds: slices.Clone(t.p.fds),
		ids: t.p.ids, file: t.p.file, inProc: t.p.inProc, top: t.p.top,
	}
	if p.host != t.p.host {
		p.ids = p.host.newcomer()
	}
	if flags&syscall.CLONE_VM != 0 {
		p.races = t.p.races // a breakpoint that one sets is met by the other
	}
	for _, f := range p.fds {
		if f != nil {
			f.refs++
			m.spread(f)
		}
	}
	m.fast.admit(p)
	m.procs = append(m.procs, p)
	return m.newThread(p, id, tid)
}

// cloneCall starts a thread, or a process.
func cloneCall(m *Machine, t *thread, a args) {
	flags := a[0]
	switch t.regs.Orig_rax {
	case syscall.SYS_FORK:
		flags = uint64(syscall.SIGCHLD)
	case syscall.SYS_VFORK:
		flags = uint64(syscall.SIGCHLD) | syscall.CLONE_VFORK | syscall.CLONE_VM
	}
	if m.isCrowded(t.p.host) {
		t.ret = eagain
		return
	}
	if !m.clearRemains(t) {
		return
	}
	tid, over := m.birth(t, flags)
	if !over {
		return
	}
	if flags&syscall.CLONE_VFORK != 0 && tid != 0 {
		ptrace.Wait(tid)
		child := m.fork(t, tid, flags)
		child.p.vforkParent, t.blocked, t.inKernel, t.ret = t, true, true, int64(child.id)
		return
	}
	ptrace.GetRegs(t.tid, &t.regs)
	if t.ret = int64(t.regs.Rax); t.ret < 0 || tid == 0 {
		return
	}
	ptrace.Wait(tid) // it begins with a stop
	var child *thread
	if flags&syscall.CLONE_THREAD == 0 {
		child = m.fork(t, tid, flags)
	} else {
		child = m.newThread(t.p, m.id(), tid)
		child.on = t.on
		t.p.live++
	}
	if flags&syscall.CLONE_PARENT_SETTID != 0 {
		t.put32(a[2], uint32(child.id))
	}
	if flags&syscall.CLONE_CHILD_SETTID != 0 {
		child.put32(a[3], uint32(child.id))
	}
	if flags&syscall.CLONE_CHILD_CLEARTID != 0 {
		child.clearTID = a[3]
	}
	t.result(int64(child.id))
}

// birth has the real kernel make a thread, and returns its number; over is false if the
// one that asked for it has ended. One that made a vfork continues only after the child's
// exec: see release.
func (m *Machine) birth(t *thread, flags uint64) (tid int, over bool) {
	ptrace.SetRegs(t.tid, &t.regs)
	for {
		ptrace.Resume(ptrace.Syscall, t.tid, 0)
		st := ptrace.Wait(t.tid)
		if !st.Stopped() {
			return 0, false
		}
		if st.StopSignal() == ptrace.StopCall {
			t.atEntry = false
			return tid, true
		}
		if r := ptrace.Reason(st); r < ptrace.StopFork || r > ptrace.StopClone {
			continue
		}
		n, err := syscall.PtraceGetEventMsg(t.tid)
		if err != nil {
			return 0, false
		}
		if tid = int(n); flags&syscall.CLONE_VFORK != 0 {
			t.atEntry = false
			ptrace.Resume(ptrace.Syscall, t.tid, 0)
			return tid, true
		}
	}
}

// release lets who made a vfork go on, once the child has its own memory or is gone.
func (m *Machine) release(p *process) {
	t := p.vforkParent
	if p.vforkParent = nil; t == nil || t.dead || t.p.dead {
		return
	}
	for st := ptrace.Wait(t.tid); st.Stopped() && st.StopSignal() != ptrace.StopCall; st = ptrace.Wait(t.tid) {
		ptrace.Resume(ptrace.Syscall, t.tid, 0)
	}
	ptrace.GetRegs(t.tid, &t.regs)
	t.blocked, t.inKernel = false, false
	t.result(int64(p.id))
}

// exit ends a thread.
func exit(m *Machine, t *thread, _ args) {
	if t.clearTID != 0 {
		t.put32(t.clearTID, 0)
		t.p.shared().wake(t.clearTID, 1<<30, t.p)
		t.p.futexes.wake(t.clearTID, 1<<30, t.p)
	}
	m.releaseRobust(t)
	m.note(t, "exit")
	t.atEntry = false
	ptrace.Resume(ptrace.Cont, t.tid, 0)
	if t.tid == t.p.pid && t.p.live > 1 { // the kernel reports it after all others only
		t.blocked, t.inKernel = true, true
		return
	}
	for {
		st := ptrace.Wait(t.tid)
		if !st.Stopped() {
			m.gone(t, st)
			return
		}
		ptrace.Resume(ptrace.Cont, t.tid, 0)
	}
}

func exitGroup(m *Machine, t *thread, a args) {
	m.note(t, "exit_group", int64(a[0]))
	m.end(t.p, int(a[0]&0xff)<<8)
}

// gone buries a thread, and its process with the last one.
func (m *Machine) gone(t *thread, st syscall.WaitStatus) {
	if t.dead {
		return
	}
	m.note(t, "gone", int64(st))
	m.bury(t)
	if t.p.live == 0 || st.Signaled() && !t.p.dead {
		m.end(t.p, int(st))
	}
}

// end kills what is left of a process and closes what it had open. Status is as wait4 returns it.
func (m *Machine) end(p *process, status int) {
	if p.dead {
		return
	}
	m.weigh(p.host)
	p.dead = true
	p.host.moves++
	m.busy += cpuTime(p.pid)
	for _, t := range m.threads {
		if t.p == p {
			m.releaseRobust(t)
		}
	}
	p.mem.Close()
	_ = syscall.Kill(p.pid, syscall.SIGKILL) // it may be gone
	defer m.release(p)
	rest := slices.DeleteFunc(slices.Clone(m.threads), func(t *thread) bool { return t.p != p })
	for _, t := range slices.Backward(rest) { // the first, which is the leader, is reported last
		ptrace.Resume(ptrace.Cont, t.tid, 0) // a thread that is dying does not notice SIGKILL
		for st := ptrace.Wait(t.tid); st.Stopped(); st = ptrace.Wait(t.tid) {
			ptrace.Resume(ptrace.Cont, t.tid, 0)
		}
		m.gone(t, syscall.WaitStatus(syscall.SIGKILL))
	}
	for fd, f := range p.fds {
		if f != nil {
			p.fds[fd] = nil
			m.drop(f)
		}
	}
	m.fast.dismiss(p)
	m.procs = slices.DeleteFunc(m.procs, func(o *process) bool { return o == p })
	if p.parent != nil && !p.parent.dead {
		z := zombie{p.id, p.group, status}
		p.parent.zombies = append(p.parent.zombies, z)
		p.parent.remains++
		if p.copied {
			_ = syscall.Kill(p.parent.pid, syscall.SIGCHLD) // the kernel knows another parent
		}
		m.childEnded(p.parent, z)
	}
	m.orphaned(p)
	m.dirty = true
	if st := syscall.WaitStatus(status); p.main {
		m.done = true
		if m.status = st.ExitStatus(); st.Signaled() {
			m.status = 128 + int(st.Signal())
		}
	}
}

// cpuTime is what a process has used of the real processor.
func cpuTime(pid int) time.Duration {
	var ts syscall.Timespec
	clock := uintptr(^pid<<3 | 2)                                                                   // CPUCLOCK_SCHED of the process
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clock, uintptr(unsafe.Pointer(&ts)), 0) // 0 if it is gone
	return time.Duration(ts.Nano())
}
