//go:build linux && amd64

package sim

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/disk"
)

// Files are real files, but package disk notes what programs have written and not synced, with what it replaced, so that
// a power cut can take it back. A real sync is never done: it takes virtual time only. The first host's disk is the
// controller's, which keeps the run's results: nothing of it is noted.

// newDisk returns a disk, which does nothing by itself while it is off. What it may bring back is in a host's directory.
func (m *Machine) newDisk(h *host, off *bool) disk.Disk {
	return disk.Disk{
		Later: func(at int64, do func(now int64)) {
			m.at(at, func() {
				if !*off {
					do(*m.clock.now)
				}
			})
		},
		Name: func() string {
			m.kept++
			return filepath.Join(h.Dir, fmt.Sprintf(".kept-%d", m.kept))
		},
		Gone: m.forget,
	}
}

// watches reports whether it is noted what a thread writes to a file: to those in its host's directory, and in volumes.
// Others are not the host's own. Python's compiled modules are everybody's, for example, and what
// belongs to the real machine must come to no harm.
func (t *thread) watches(path string) bool {
	_, own := below(path, t.on.Dir)
	return t.on.n != 0 && (own || t.on.shares(path))
}

// opened watches a real file from now on that a process has opened for writing.
func (m *Machine) opened(t *thread, path string, fd int, flags uint64) *disk.File {
	f := t.on.diskAt(path).Find(fmt.Sprintf("/proc/%d/fd/%d", t.p.pid, fd))
	if f == nil {
		return nil
	}
	opened := &file{kind: kindDisk, host: t.on, disk: f, node: f.Inode(), synced: flags&syscall.O_DSYNC != 0, dataOnly: flags&syscall.O_SYNC == syscall.O_DSYNC, appends: flags&syscall.O_APPEND != 0}
	opened.direct = flags&syscall.O_DIRECT != 0
	f.Opened()
	m.writers[f] = append(m.writers[f], opened)
	m.put(t.p, fd, opened)
	m.changed(f)
	return f
}

// changed says that the size of a file may be another, or who has it open.
func (m *Machine) changed(f *disk.File) {
	for _, o := range m.writers[f] {
		m.fast.touch(o)
	}
}

// opened returns how a process has opened a real file, and its place in it.
func (t *thread) opened(fd int) (flags, pos int64) {
	info, err := os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/%d", t.p.pid, fd))
	if err != nil {
		return syscall.O_APPEND, 0
	}
	field := func(name string, base int) int64 {
		_, rest, _ := bytes.Cut(info, []byte(name+":"))
		line, _, _ := bytes.Cut(rest, []byte("\n"))
		n, _ := strconv.ParseInt(string(bytes.TrimSpace(line)), base, 64) // the kernel writes numbers
		return n
	}
	return field("flags", 8), field("pos", 10)
}

// position is where a process's next write to a real file goes.
func (t *thread) position(fd int, size int64) int64 {
	flags, pos := t.opened(fd)
	if flags&syscall.O_APPEND != 0 {
		return size
	}
	return pos
}

// writeCall is a call that writes to a real file, or changes its size.
type writeCall struct {
	nr uint64
	args
	extra bool // the thread has not made it: it stands for a request of asynchronous I/O
}

// Flags of pwritev2, and of such requests.
const writeDataSync, writeSync = 2, 4

// syncs reports whether the write is to be durable when it is done, and whether only its data are.
func (c writeCall) syncs(f *file) (syncs, dataOnly bool) {
	var flags uint64
	if c.nr == sysPwritev2 {
		flags = c.args[5]
	}
	resizes := c.nr == syscall.SYS_FTRUNCATE || c.nr == syscall.SYS_FALLOCATE
	return !resizes && (f.synced || flags&(writeDataSync|writeSync) != 0), flags&writeSync == 0 && (f.dataOnly || !f.synced)
}

// writeDisk answers a write to a real file.
func (m *Machine) writeDisk(t *thread, a args) {
	c, f := writeCall{nr: t.regs.Orig_rax, args: a}, t.file(a[0])
	if t.ret = m.noteWrite(t, c); t.ret < 0 || f == nil || f.kind != kindDisk {
		return
	}
	if syncs, dataOnly := c.syncs(f); syncs {
		m.sync(t, f.disk, f.node, dataOnly, t.ret)
	}
}

// noteWrite notes a write to a real file, has it done, and returns its result.
func (m *Machine) noteWrite(t *thread, c writeCall) int64 {
	f := t.file(c.args[0])
	if f == nil || f.kind != kindDisk {
		n := m.passWrite(t, c)
		if n >= 0 && f != nil && f.real() {
			m.touch(t.on, f.node, true)
			m.happened(f.path, noticeChanged, 0)
		}
		return n
	}
	defer m.changed(f.disk)
	if e := m.writeFails(t, f.disk, c); e != 0 {
		return e
	}
	size, err := f.disk.Size()
	if err != nil {
		m.fail(fmt.Errorf("look at a file of %s: %w", t.on.Name, err))
		return eio
	}
	w := writeOf(t, c, size, *m.clock.now)
	if w.Direct = f.direct && !w.Truncated; w.Off < 0 {
		return einval
	}
	if err := f.disk.Prepare(&w); err != nil {
		m.fail(fmt.Errorf("read what is overwritten on %s: %w", t.on.Name, err))
		return eio
	}
	n := m.writeFor(t, f, w, c)
	if n < 0 {
		return n
	}
	m.touch(t.on, f.node, true)
	m.happened(f.path, noticeChanged, 0)
	f.disk.Done(w)
	if c.nr == syscall.SYS_FALLOCATE {
		f.disk.Reserve(int64(c.args[2]), int64(c.args[2]+c.args[3]))
	}
	return n
}

// passWrite has the real kernel do a write.
func (m *Machine) passWrite(t *thread, c writeCall) int64 {
	if !c.extra {
		return m.pass(t)
	}
	c.args[5] &^= writeDataSync | writeSync // a sync takes virtual time only
	return m.inject(t, int(c.nr), c.args[:]...)
}

// truncate cuts off a file that need not be open, or makes it longer.
func truncate(m *Machine, t *thread, a args) {
	var f *disk.File
	cwd := int32(atCWD)
	if path := t.path(uint64(uint32(cwd)), a[0]); t.watches(path) {
		f = t.on.diskAt(path).Find(path)
	}
	if f == nil {
		m.pass(t)
		return
	}
	m.touch(t.on, f.Inode(), true)
	defer m.changed(f)
	f.Opened()
	defer f.Closed()
	size, err := f.Size()
	if err != nil {
		m.fail(fmt.Errorf("look at a file of %s: %w", t.on.Name, err))
		return
	}
	w := disk.Write{At: *m.clock.now, Off: int64(a[1]), N: max(0, size-int64(a[1])), Size: size, Truncated: true}
	if err := f.Prepare(&w); err != nil {
		m.fail(fmt.Errorf("read what is cut off on %s: %w", t.on.Name, err))
		return
	}
	if m.pass(t) == 0 {
		f.Done(w)
	}
}

// writeFor does the write. One that says where needs no other stop: the machine can do it.
func (m *Machine) writeFor(t *thread, f *file, w disk.Write, c writeCall) int64 {
	if c.nr != syscall.SYS_PWRITE64 || f.appends {
		return m.passWrite(t, c)
	}
	n, err := f.disk.WriteAt(t.gather([]span{{c.args[1], c.args[2]}}, int(w.N)), w.Off)
	if err != nil {
		return eio
	}
	return int64(n)
}

// writeOf says what a call is about to write.
func writeOf(t *thread, c writeCall, size, now int64) disk.Write {
	w, a := disk.Write{Size: size, At: now}, c.args
	count := func() (n int64) {
		for _, s := range t.spans(a[1], a[2]) {
			n += int64(s.size)
		}
		return n
	}
	switch c.nr {
	case syscall.SYS_WRITE:
		w.Off, w.N = t.position(int(a[0]), size), int64(a[2])
	case syscall.SYS_WRITEV:
		w.Off, w.N = t.position(int(a[0]), size), count()
	case syscall.SYS_PWRITE64:
		w.Off, w.N = int64(a[3]), int64(a[2])
	case sysPwritev, sysPwritev2:
		if w.Off, w.N = int64(a[3]), count(); w.Off == -1 && c.nr == sysPwritev2 {
			w.Off = t.position(int(a[0]), size)
		}
	case syscall.SYS_FTRUNCATE:
		w.Off, w.N, w.Truncated = int64(a[1]), size-int64(a[1]), true
	case syscall.SYS_FALLOCATE:
		w.Off, w.N, w.Truncated = size, 0, true
	}
	w.N = max(0, w.N)
	return w
}
