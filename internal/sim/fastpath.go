//go:build linux && amd64

package sim

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"slices"
	"syscall"
	"unsafe"
)

// A stop costs far more than most calls are worth: the processor changes to the machine
// and back. So programs answer the commonest calls themselves: they read what has
// arrived, write to connections, wake threads and learn that nothing is new. What they
// need for that is in memory that the machine shares with them, and so is the log of what
// they did, from which the machine catches up at the next stop.
//
// A thread may do so until something else is due, or another thread is to have its turn.
// Everything is as if the machine had answered each call, but cheaper.

//go:embed fast/fast.bin
var fastCode []byte

// Where in programs what is. fast/fast.c knows these addresses.
const (
	fastPage      = 0x70010000       // the code, and trampolines behind it
	fastStopped   = fastPage + 0x100 // where a thread stands that stopped lightly
	fastCalled    = fastPage + 0x200 // and behind a call that the machine does not see
	fastBoard     = 0x70040000
	fastLocks     = fastBoard + unsafe.Offsetof(board{}.locks)
	fastRegisters = fastBoard + 0x1000 - 64 // of a thread that stopped lightly
	fastOut       = 0x70042000
	fastOutSize   = 8192
	fastLog       = 0x70050000
	fastLogSize   = 1 << 16
	fastProcesses = 0x70060000
	fastFiles     = 0x70200000
	fastEnd       = fastFiles + fastFilesMax*int(unsafe.Sizeof(fastFile{}))

	fastProcessMax = 256
	fastFilesMax   = 4096
)

// fastOffset is where these begin in the pages that the machine shares with programs.
const fastOffset = pageSize * (2 + hostsMax)

// board says how far the running thread may go by itself. Times are of the monotonic clock.
type board struct {
	horizon  int64  // when something else is due
	budget   int64  // calls until another thread has its turn; negative: it is time
	process  uint64 // address of its fastProcess; 0: it has to stop at every call
	used     uint64 // bytes of the log
	stirred  uint64 // it did what epoll sets may have to tell of, or no more
	call     int64  // that a call takes
	kilobyte int64  // that a KiB takes
	soon     int64  // how long it may run when others have something to do
	ret      int64  // of the call that it stopped at lightly
	_        uint64 // its stack pointer, for the code inside the program only
	back     uint64 // where it continues then

	// What is at two addresses that the call has to do with.
	wordAt, word uint64
	spanAt       uint64
	span         [16]byte

	outAt, outSize uint64 // where what is at fastOut goes
	light          uint64 // 1: it has stopped lightly
	locks          int64  // mutexes that it may still take in this turn
	unlisted       uint64 // threads of its process that wait at futexes, and found no room in fastProcess.waits
	id, thread     int64  // the numbers of its process and of itself
}

// fastProcess is what is shared of a process.
type fastProcess struct {
	waits [256]uint64  // addresses of futexes at which its threads wait
	files [1024]uint16 // by descriptor
}

// fastFile is what is shared of a file.
type fastFile struct {
	can   uint32
	room  uint32 // bytes that may be written
	size  uint32 // of what has arrived, behind at
	at    uint32
	count uint64 // of an eventfd; where a real file ends

	// The slot of the only epoll set that it is in, and below that the descriptor by which; 0: it is in none or several.
	set    uint64
	hearer uint64 // address of the fastProcess that epoll sets may tell of what happens at its other end; see anyone
	blank  int64  // from where on a real file has zeros only
	_      [2]uint64
	data   [8192 - 64]byte
}

// What a program may do by itself with a file.
const (
	fastData  = 1 << iota // read what has arrived
	fastAgain             // learn that nothing has
	fastWrite
	fastEvent // it is an eventfd
	fastOver  // learn that nothing more will arrive
	fastQuiet // it is an epoll set with nothing to tell
	fastReal  // have the real kernel write to it
	fastNoted // but where it has only zeros, as what it replaces is noted
	fastAppends
	fastTells // it is an epoll set that has something to tell
	fastOnce  // and nothing more afterwards
	fastSet   // it is an epoll set
	fastFree  // it may be watched, and no set does so
	fastFlags // the real kernel has its flags
	fastTurns // make it non-blocking, or blocking again
	fastNonblock
	fastFine   // it is a connection without an error
	fastPipe   // it is a pipe: readable while something is there, and not at its end
	fastAtOnce // what is written arrives at once at the other end, which the same process may have
	fastTimer  // it is a timerfd
)

// anyone stands for several processes that epoll sets may tell of something.
const anyone = 1

// fastUnshared stands for a file that the machine answers for and shares nothing of.
const fastUnshared = 0xffff

// fastReady is what an epoll set has to tell of a file, whose slot is file.
type fastReady struct {
	what, file uint32
	data       uint64
}

// fastReadyMax is how many fit where a file has its data.
const fastReadyMax = int(unsafe.Sizeof(fastFile{}.data) / unsafe.Sizeof(fastReady{}))

// fastEntry is a call in the log. What was written follows it.
type fastEntry struct {
	at  int64
	nr  uint64
	a   [3]uint64
	ret int64
}

// fast is the machine's side of it.
type fast struct {
	*board
	mem       []byte // from fastPage on
	files     []*file
	freeFiles []uint16
	freeProcs []int
	stale     []*file // whose shared part is out of date
	sites     map[site]int
}

func at[T any](f *fast, addr int) *T { return (*T)(unsafe.Pointer(&f.mem[addr-fastPage])) }

func newFast(c clock, timing Timing) fast {
	f := fast{mem: c.pages[fastOffset:], files: make([]*file, fastFilesMax), sites: map[site]int{}}
	copy(f.mem, fastCode)
	f.board = at[board](&f, fastBoard)
	f.pace(timing)
	for i := fastFilesMax - 1; i > 0; i-- {
		f.freeFiles = append(f.freeFiles, uint16(i))
	}
	for i := fastProcessMax - 1; i >= 0; i-- {
		f.freeProcs = append(f.freeProcs, fastProcesses+i*pageSize)
	}
	return f
}

// pace says how long calls take that programs answer themselves.
func (f *fast) pace(timing Timing) {
	f.call, f.kilobyte, f.soon = int64(timing.Call), int64(timing.Kilobyte), int64(timing.Wake)
}

// admit gives a process its shared part, if there is one left.
func (f *fast) admit(p *process) {
	if n := len(f.freeProcs); n > 0 {
		p.sharedAt = f.freeProcs[n-1]
		f.freeProcs = f.freeProcs[:n-1]
		shared := at[fastProcess](f, p.sharedAt)
		*shared = fastProcess{}
		for fd, file := range p.fds {
			if file != nil && fd < len(shared.files) {
				shared.files[fd] = file.place()
			}
		}
	}
}

// dismiss takes it back.
func (f *fast) dismiss(p *process) {
	if p.sharedAt != 0 {
		f.freeProcs = append(f.freeProcs, p.sharedAt)
		p.sharedAt = 0
	}
}

// name makes a file, or nil, what a process's descriptor stands for.
func (f *fast) name(p *process, fd int, file *file) {
	if n := len(f.freeFiles); file != nil && file.slot == 0 && n > 0 {
		file.slot = f.freeFiles[n-1]
		f.freeFiles = f.freeFiles[:n-1]
		f.touch(file)
	}
	if p.sharedAt != 0 && fd < len(fastProcess{}.files) {
		at[fastProcess](f, p.sharedAt).files[fd] = file.place()
	}
}

// place is what programs know a file by.
func (f *file) place() uint16 {
	switch {
	case f == nil:
		return 0
	case f.slot == 0:
		return fastUnshared
	}
	return f.slot
}

// release forgets a file that is no longer open.
func (f *fast) release(file *file) {
	if file.slot != 0 {
		f.freeFiles = append(f.freeFiles, file.slot)
		file.slot = 0
	}
}

// touch says that a file has changed, and so has what epoll sets have to tell of it.
func (f *fast) touch(file *file) {
	for _, set := range file.sets {
		if len(set.readyEvents) > 0 {
			f.touch(set)
		}
	}
	if file.slot != 0 && !file.stale {
		file.stale = true
		f.stale = append(f.stale, file)
	}
}

// allow lets a thread answer calls itself until something else is due, and so many at most. What
// is due at once waits for a moment: hosts have processors of their own.
func (m *Machine) allow(t *thread, horizon, budget int64) {
	f := &m.fast
	f.publish()
	horizon = max(horizon, *m.clock.now+f.soon)
	if m.opts.Until > 0 {
		horizon = min(horizon, begin+int64(m.opts.Until))
	}
	horizon = min(horizon, t.p.host.skew.flips(*m.clock.now))
	f.horizon, f.budget, f.process, f.light = horizon, budget, uint64(t.p.sharedAt), 0
	f.locks, f.unlisted, f.id, f.thread = locksMost, uint64(t.p.unlisted), int64(t.p.id), int64(t.id)
}

// replayLog catches up with what a thread has done by itself.
func (m *Machine) replayLog(t *thread) {
	f := &m.fast
	if f.used == 0 {
		return
	}
	now := *m.clock.now
	log := f.mem[fastLog-fastPage:][:f.used]
	f.used, f.stirred = 0, 0
	for len(log) > 0 {
		e := (*fastEntry)(unsafe.Pointer(&log[0]))
		log = log[unsafe.Sizeof(*e):]
		*m.clock.now = e.at
		m.record.mark(e.at - begin)
		switch file := t.file(e.a[0]); {
		case e.nr == syscall.SYS_FCNTL:
			if file != nil && !file.real() && e.a[1] == syscall.F_SETFL {
				file.nonblock = e.a[2]&syscall.O_NONBLOCK != 0
				m.fast.touch(file)
			}
		case e.nr == syscall.SYS_IOCTL:
			if e.a[1] == ioctlNonblocking {
				file.nonblock = binary.LittleEndian.Uint32(log) != 0
				m.fast.touch(file)
				log = log[8:]
			}
		case e.nr == syscall.SYS_GETPID, e.nr == syscall.SYS_GETTID, e.nr == syscall.SYS_SCHED_YIELD, e.nr == syscall.SYS_POLL,
			e.nr == syscall.SYS_READ && (file == nil || file.real()):
		case e.nr == sysTimerfdSettime:
			m.setTimer(t, file, e.a[1], log)
			log = log[timerSize:]
		case e.nr == syscall.SYS_CLOSE:
			m.put(t.p, int(int32(e.a[0])), nil)
		case e.nr == syscall.SYS_EPOLL_CTL:
			switch fd := int(int32(e.a[2])); {
			case e.ret != 0:
			case e.a[1] == epollDel:
				m.unwatchFile(file, t.file(e.a[2]), fd)
			case e.a[1] == epollMod:
				m.rewatchFile(file, t.file(e.a[2]), fd, log)
				log = log[16:]
			default:
				m.watchFile(file, t.file(e.a[2]), fd, log)
				log = log[16:]
			}
		case e.nr != syscall.SYS_FUTEX && file.real():
			m.touch(t.on, file.node, true)
			m.happened(file.path, noticeChanged, 0)
			if file.kind == kindDisk {
				file.disk.Filled(int64(binary.LittleEndian.Uint64(log)), e.ret, e.at)
				log = log[8:]
			}
		case e.nr == syscall.SYS_WRITE || e.nr == syscall.SYS_WRITEV || e.nr == syscall.SYS_SENDTO:
			m.wrote(file, bytes.Clone(log[:e.ret]))
			log = log[(e.ret+7)&^7:]
		case e.nr == syscall.SYS_SETSOCKOPT:
			m.setOption(file, e.a[1], e.a[2], binary.LittleEndian.Uint32(log))
			log = log[8:]
		case e.ret > 0:
			m.catchUp(t, e)
		}
		t.ret = e.ret
		m.answered(t, e.nr, m.request(t, e.nr, args{e.a[0], e.a[1], e.a[2]}))
	}
	*m.clock.now = now
}

// catchUp does for the machine what a thread has read or woken.
func (m *Machine) catchUp(t *thread, e *fastEntry) {
	if e.nr == syscall.SYS_FUTEX {
		t.p.futexes.wake(e.a[0], int(int32(e.a[2])), nil)
		for _, w := range t.p.futexes[e.a[0]] {
			m.fast.waits(w, e.a[0]) // the program may have taken another for the one that was woken
		}
		return
	}
	f := t.p.fds[e.a[0]]
	switch f.kind {
	case kindEvent:
		f.count = 0
	case kindEpoll:
		f.reported(slices.DeleteFunc(f.readyEvents, func(e readyEvent) bool { return e.f.ready()&e.events == 0 })) // it had been read
	default:
		m.took(f, int(e.ret))
	}
	m.fast.touch(f)
}

// waits notes at which futex of its process a thread waits; 0: at none.
func (f *fast) waits(t *thread, addr uint64) {
	if t.p.sharedAt == 0 || addr == 0 && t.futexSlot == 0 {
		return
	}
	if t.futexSlot < 0 {
		if addr == 0 {
			t.futexSlot = 0
			t.p.unlisted--
		}
		return
	}
	all := &at[fastProcess](f, t.p.sharedAt).waits
	if addr != 0 && t.futexSlot == 0 {
		if t.futexSlot = 1 + slices.Index(all[:], 0); t.futexSlot == 0 { // too many threads wait for a fast way
			t.futexSlot = -1
			t.p.unlisted++
			return
		}
	}
	if all[t.futexSlot-1] = addr; addr == 0 {
		t.futexSlot = 0
	}
}
