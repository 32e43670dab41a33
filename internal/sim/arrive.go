//go:build linux && amd64

package sim

import (
	"fmt"
	"math"
	"syscall"
	"unsafe"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// arrive makes this process, which is a copy, the machine of the copied programs.
func (m *Machine) arrive(d *double) error {
	m.onward.copy, m.busy = d.which, 0
	m.keepProcessor() // this thread descends from the first of the process, which may use all
	m.onward.rooms = append(m.onward.rooms, room{from: d.files.from, to: d.files.to})
	const writable, inPlace = syscall.PROT_READ | syscall.PROT_WRITE, syscall.MAP_SHARED | syscall.MAP_FIXED
	at := uintptr(unsafe.Pointer(&m.clock.pages[0]))
	if _, _, e := syscall.RawSyscall6(syscall.SYS_MMAP, at, uintptr(len(m.clock.pages)), writable, inPlace, uintptr(d.clock), 0); e != 0 {
		return fmt.Errorf("map the copy of the clock's pages: %w", e)
	}
	_ = syscall.Close(m.clock.fd)
	m.clock.fd = d.clock
	if err := d.files.takeOwn(); err != nil {
		return err
	}
	d.files.close()
	if err := m.moveIn(d.files); err != nil {
		return err
	}
	for _, t := range d.threads {
		if err := t.takeOver(); err != nil {
			return err
		}
	}
	return nil
}

// takeOver traces a copied thread in place of its original.
func (t *twin) takeOver() error {
	if p := t.of.p; t.of.tid == p.pid {
		p.mem.Close()
		p.pid, p.copied = t.tid, true
	}
	t.of.tid = t.tid
	if err := ptrace.Request(ptraceAttach, t.tid, 0, 0); err != nil {
		return fmt.Errorf("trace a copied thread: %w", err)
	}
	if st := ptrace.Wait(t.tid); !st.Stopped() {
		return fmt.Errorf("a copied thread has ended with status %#x", int(st))
	}
	if err := ptrace.Request(syscall.PTRACE_SETOPTIONS, t.tid, 0, ptrace.Options); err != nil {
		return fmt.Errorf("trace a copied thread: %w", err)
	}
	if t.tid == t.of.p.pid {
		c := newCaller(t.tid, &threadState{regs: t.state.regs}, passing)
		if c.call(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, 0); c.err != nil {
			return c.err
		}
	}
	if err := t.state.resume(t.tid); err != nil {
		return err
	}
	for sig := syscall.Signal(1); sig <= 64; sig++ {
		if t.state.pending>>(sig-1)&1 != 0 {
			_, _, _ = syscall.RawSyscall(syscall.SYS_TGKILL, uintptr(t.of.p.pid), uintptr(t.tid), uintptr(sig)) // it stands still
		}
	}
	return nil
}

// sameProcessor has a thread run on the processor of the calling one.
func sameProcessor(tid int) {
	var mask [16]uint64
	at, size := uintptr(unsafe.Pointer(&mask)), unsafe.Sizeof(mask)
	if _, _, e := syscall.RawSyscall(syscall.SYS_SCHED_GETAFFINITY, 0, size, at); e == 0 {
		_, _, _ = syscall.RawSyscall(syscall.SYS_SCHED_SETAFFINITY, uintptr(tid), size, at) // slower, and no worse
	}
}

// moveIn has the machine use the copies of its hosts' files, whose inodes and paths are others.
func (m *Machine) moveIn(c *room) error {
	for i := range m.segments {
		if now, ok := c.segments[m.segments[i].id]; ok {
			m.segments[i].id = now
		}
	}
	now, numbers := map[inode]inode{}, map[uint64]uint64{}
	for old, path := range c.paths {
		var st syscall.Stat_t
		if err := syscall.Lstat(path, &st); err != nil {
			return fmt.Errorf("look at a copied file: %w", err)
		}
		now[old] = inodeOf(&st)
		numbers[old.Number] = st.Ino
	}
	is := func(old inode) inode {
		if to, ok := now[old]; ok {
			return to
		}
		if to, ok := numbers[old.Number]; ok && old.Device == math.MaxUint64 { // of an entry in a directory
			return inode{Device: old.Device, Number: to}
		}
		return old
	}
	m.inodes, m.times, m.fifos, m.notices = moved(m.inodes, is), moved(m.times, is), moved(m.fifos, is), moved(m.notices, is)
	for _, h := range m.hosts {
		h.moveIn(c, is)
	}
	for _, v := range m.volumes {
		v.disk.Move(c.moved, is)
	}
	known := map[*file]bool{nil: true}
	for _, p := range m.procs {
		p.file = c.moved(p.file)
		for _, f := range p.fds {
			if !known[f] {
				known[f] = true
				f.path, f.node = c.moved(f.path), is(f.node)
				f.local.path, f.remote.path = c.moved(f.local.path), c.moved(f.remote.path)
			}
		}
	}
	return nil
}

// moved returns a table of files with their new inodes.
func moved[T any](all map[inode]T, is func(inode) inode) map[inode]T {
	now := make(map[inode]T, len(all))
	for file, what := range all {
		now[is(file)] = what
	}
	return now
}

func (h *host) moveIn(c *room, is func(inode) inode) {
	h.Dir = c.moved(h.Dir)
	for i := range h.Mounts {
		h.Mounts[i].Dir = c.moved(h.Mounts[i].Dir)
	}
	if r := h.root; r != nil {
		r.Move(c.moved, is)
		r.owners = moved(r.owners, is)
	}
	h.disk.Move(c.moved, is)
	for at, f := range h.bound {
		if to := c.moved(at.path); to != at.path {
			delete(h.bound, at)
			at.path = to
			h.bound[at] = f
		}
	}
}
