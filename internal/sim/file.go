//go:build linux && amd64

package sim

import (
	"io"
	"math"
	"slices"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/disk"
)

// kind is what is behind a descriptor that the machine answers for. The real kernel's
// table of descriptors stays the truth about their numbers: there an eventfd that nobody
// uses holds each place.
type kind uint8

const (
	kindSocket kind = iota // TCP, connected or not
	kindListen
	kindDatagram // UDP
	kindPipe     // and pairs of sockets
	kindEvent
	kindEpoll
	kindRandom
	kindText // a file whose content the machine makes up
	kindSignal
	kindNotice // of inotify
	kindDisk   // a real file, of which is noted what is written
	kindPlain  // a real file that is written to, of which nothing is noted
)

// window is how many bytes may be under way or unread, per direction.
const window = 256 << 10

// file is what a descriptor stands for; see kind. Several may stand for one.
type file struct {
	kind     kind
	host     *host
	refs     int    // descriptors
	number   uint64 // that programs see in /proc; 0: none has looked
	nonblock bool
	closed   bool
	err      int64 // to be reported once

	// Connections, pipes and pairs of sockets.
	in     []byte    // arrived and not read
	handed []handed  // files that arrive with it
	unread int       // bytes of ours that the peer has not read
	peer   *file     // the other end
	sink   io.Writer // gets what arrives; nil: a program may read it
	eof    bool      // no more will arrive
	shut   bool      // nothing more may be written
	hungry bool      // a writer waits for room
	oneWay bool      // it is the end of a pipe that is read
	writes bool      // it is the other one
	framed bool      // messages stay apart
	frames []int     // sizes of those that have arrived
	sort   uint8     // of a pair of sockets: SOCK_STREAM or the like
	socket           // its addresses and way, if it is one

	readLimit, writeLimit int64 // how long who reads or writes waits; 0: for ever

	// Other files that the machine answers for.
	count     uint64 // of an eventfd; the set of a signalfd
	semaphore bool   // it counts down by one
	timer     *timer // if it is one
	lists     []byte // what is in it, if it is a directory that the machine makes up

	// Real files.
	disk     *disk.File // what is written to it and not synced; nil: that is not noted
	node     inode
	path     string // if it was opened for writing
	synced   bool   // its writes are durable when they return, as it was opened so
	dataOnly bool   // but not when it was changed
	direct   bool   // its writes go past the kernel's memory: O_DIRECT
	appends  bool   // whatever place a write names

	// Waiting for it, and what epoll sets say.
	moves       uint64       // how often something happened that may wake who waits for it
	calm        uint64       // moves, when an epoll set had nothing to say
	interests   []*interest  // files in an epoll set
	maker       *process     // of an epoll set
	readyEvents []readyEvent // what an epoll set had to say when its shared part was written
	sets        []*file      // epoll sets that it is in
	watched     uint32       // the descriptor by which it came to the last of them

	// What programs see of it in shared memory.
	slot  uint16 // where; 0: nowhere
	stale bool   // that is out of date
}

// file returns what the machine knows of a descriptor; nil: it is the real kernel's affair.
func (t *thread) file(fd uint64) *file {
	if n := int(int32(fd)); n >= 0 && n < len(t.p.fds) {
		return t.p.fds[n]
	}
	return nil
}

// ours returns it if the machine answers for it, and not only watches what is written.
func (t *thread) ours(fd uint64) *file {
	if f := t.file(fd); f != nil && !f.real() {
		return f
	}
	return nil
}

// real reports whether it is a file of the real kernel.
func (f *file) real() bool { return f.kind == kindDisk || f.kind == kindPlain }

// put makes f, or nil, what a descriptor stands for, and drops what it stood for before.
func (m *Machine) put(p *process, fd int, f *file) {
	for f != nil && fd >= len(p.fds) {
		p.fds = append(p.fds, nil)
	}
	if fd < 0 || fd >= len(p.fds) {
		return
	}
	old := p.fds[fd]
	if p.fds[fd] = f; f != nil {
		f.refs++
		m.spread(f)
	}
	m.fast.name(p, fd, f)
	if old != nil {
		m.drop(old)
	}
}

// spread notes that more than one descriptor may stand for an epoll set: other processes may learn from it
// what happens at the other ends of pipes.
func (m *Machine) spread(f *file) {
	if f.refs < 2 {
		return
	}
	for _, i := range f.interests {
		if i.f.kind == kindPipe {
			m.fast.touch(i.f.peer)
		}
	}
}

// open gives f the next free descriptor, which it returns.
func (m *Machine) open(t *thread, f *file, flags uint64) int64 {
	fd := m.inject(t, syscall.SYS_EVENTFD2, 0, flags&syscall.O_CLOEXEC)
	if fd >= 0 {
		m.put(t.p, int(fd), f)
	}
	return fd
}

// drop closes a file when its last descriptor goes.
func (m *Machine) drop(f *file) {
	if f.refs--; f.refs > 0 || f.closed {
		return
	}
	f.closed = true
	m.happened(f.path, noticeClosed, 0)
	m.fast.release(f)
	m.unhand(f, math.MaxInt)
	switch f.kind {
	case kindPipe:
		f.peer.eof = true
		m.moved(f.peer)
	case kindDisk:
		if !f.host.off { // else it was not closed
			f.disk.Save(*m.clock.now)
		}
		m.writers[f.disk] = slices.DeleteFunc(m.writers[f.disk], func(o *file) bool { return o == f })
		m.changed(f.disk)
		f.disk.Closed()
	case kindNotice:
		m.unwatch(f)
	case kindDatagram, kindListen, kindSocket:
		m.closeSocket(f)
		m.hasPlace(f)
	}
}

// moved notes that something happened to a file which may wake a thread.
func (m *Machine) moved(f *file) {
	f.moves++
	m.dirty = true
	m.fast.touch(f)
	for _, set := range f.sets {
		m.moved(set) // which may be in another
	}
}

func closeCall(m *Machine, t *thread, a args) {
	if t.file(a[0]) != nil {
		m.put(t.p, int(int32(a[0])), nil)
	}
	m.pass(t)
}

func closeRange(_ *Machine, t *thread, _ args) { t.ret = enosys } // programs close one by one

func dup(m *Machine, t *thread, a args) {
	f := t.file(a[0])
	if n := m.pass(t); n >= 0 && n != int64(int32(a[0])) {
		m.put(t.p, int(n), f)
	}
}

func fcntl(m *Machine, t *thread, a args) {
	const dupFD, getFlags, setFlags, setOwner, dupCloexec = 0, 3, 4, 8, 1030
	f := t.file(a[0])
	switch {
	case a[1] == setLockWait || a[1] == setFileLockWait:
		m.lock(t, syscall.SYS_FCNTL, true, a[0], a[1]-1, a[2])
	case f == nil || f.real() && a[1] != dupFD && a[1] != dupCloexec:
		if m.pass(t) == 0 && f != nil && f.kind == kindDisk && a[1] == setFlags {
			f.direct = a[2]&syscall.O_DIRECT != 0
			m.fast.touch(f)
		}
	case a[1] == setOwner: // of signals that are never sent, see ioctl
	case a[1] == getFlags:
		switch t.ret = syscall.O_RDWR; {
		case f.oneWay:
			t.ret = syscall.O_RDONLY
		case f.writes:
			t.ret = syscall.O_WRONLY
		}
		if f.nonblock {
			t.ret |= syscall.O_NONBLOCK
		}
	case a[1] == setFlags:
		f.nonblock = a[2]&syscall.O_NONBLOCK != 0
		m.fast.touch(f)
	default:
		if n := m.pass(t); n >= 0 && (a[1] == dupFD || a[1] == dupCloexec) {
			m.put(t.p, int(n), f)
		}
	}
}

// ioctlNonblocking is FIONBIO.
const ioctlNonblocking = 0x5421

func ioctl(m *Machine, t *thread, a args) {
	const unread, keepOnExec, closeOnExec, signalling = 0x541b, 0x5450, 0x5451, 0x5452
	f := t.ours(a[0])
	switch {
	case f == nil && a[0] <= 2:
		t.ret = enotty // whether this is a terminal must not make a difference
	case f == nil, a[1] == keepOnExec, a[1] == closeOnExec:
		m.pass(t)
	case a[1] == ioctlNonblocking:
		f.nonblock = t.u32(a[2]) != 0
		m.fast.touch(f)
	case a[1] == unread && len(f.datagrams) > 0:
		t.put32(a[2], uint32(len(f.datagrams[0].data)))
	case a[1] == unread:
		t.put32(a[2], uint32(len(f.in)))
	case a[1] == signalling: // nginx asks for SIGIO on pairs of sockets between its processes, and does without
	default:
		if !t.askCard(f, a[1], a[2]) {
			t.ret = enotty
		}
	}
}

func read(m *Machine, t *thread, a args) {
	f := t.ours(a[0])
	if f == nil {
		m.pass(t)
		return
	}
	into := []span{{a[1], a[2]}}
	if t.regs.Orig_rax == syscall.SYS_READV {
		into = t.spans(a[1], a[2])
	}
	if f.kind == kindDatagram {
		m.take(t, f, into, 0, func(address) {})
		return
	}
	m.receive(t, f, into, 0)
}

func write(m *Machine, t *thread, a args) {
	f := t.ours(a[0])
	if f == nil {
		m.writeDisk(t, a)
		return
	}
	from := []span{{a[1], a[2]}}
	if t.regs.Orig_rax == syscall.SYS_WRITEV {
		from = t.spans(a[1], a[2])
	}
	if f.kind == kindDatagram {
		m.shoot(t, f, from, 0, 0, 0)
		return
	}
	m.send(t, f, from, 0)
}

func eventfd(m *Machine, t *thread, a args) {
	flags := a[1]
	if t.regs.Orig_rax == syscall.SYS_EVENTFD {
		flags = 0
	}
	m.open(t, &file{kind: kindEvent, host: t.on, nonblock: flags&syscall.O_NONBLOCK != 0, count: uint64(uint32(a[0])), semaphore: flags&1 != 0}, flags)
}

// copyCall refuses to copy between descriptors inside the kernel: programs do it themselves.
func copyCall(_ *Machine, t *thread, _ args) { t.ret = einval }
