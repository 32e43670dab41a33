//go:build linux && amd64

package sim

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/sim/internal/disk"
)

// Machine is a simulated machine room. It runs once.
type Machine struct {
	opts  Options
	clock clock
	hosts []*host
	links map[[2]int]*link // by the hosts' numbers, one way each

	chance *rand.Rand // who runs next, how long things take, what is lost
	secret *rand.Rand // what programs get for random bytes
	races  *rand.Rand // where the processor is taken away inside programs

	threads []*thread // in order of creation
	procs   []*process
	ids     int // the last number that a thread or a process got
	agenda  agenda
	dirty   bool // something happened that may let a blocked thread go on
	preempt bool // the next thread to run is drawn again
	record  record
	onward  onward

	// How it stops programs, and what they answer themselves.
	processors    []int     // the real ones that it may use
	processor     int       // which of them it has
	processorLock io.Closer // says that this machine has its processor; nil: it shares one
	filter        []byte    // the program by which the kernel stops threads at calls
	fast          fast
	watch         watch
	asked         atomic.Int32 // a signal for the first host's program, from outside

	// The run's end.
	done    bool
	stopped bool          // it ended at the time that was asked for
	status  int           // the exit status of the first host's program
	cores   []string      // files with core dumps
	busy    time.Duration // processor time that programs have used
	err     error         // why the run was given up

	// Files of the real machine.
	made     time.Time              // when the machine was made, by the real clock
	began    int64                  // the second before that: what was changed earlier is an image's
	loader   *os.File               // what the loader knows of libraries; see openLibraries
	read     map[string]found       // those that programs have read, by path
	inodes   map[inode]uint64       // the numbers that programs see
	seen     uint64                 // the last of these
	times    map[inode]stamp        // when files were changed
	fifos    map[inode]*fifo        // named pipes
	notices  map[inode][]notice     // what programs want to hear of files
	moves    uint32                 // how often a file got another name: notices about both names have this number
	passages map[passage]bool       // that were looked at since a directory got another name, owner or mode
	writers  map[*disk.File][]*file // what programs have open for writing of each file
	volumes  []*volume
	kept     int // files that a power cut may bring back, ever

	conns    []*file         // client's ends of connections, for those who break them
	segments []sharedMemory  // of System V shared memory, by the number that programs see
	rings    map[string]bool // programs that asked for io_uring
}

// host is one machine of the room.
type host struct {
	Host
	m         *Machine
	n         int
	ip        uint32
	skew      skewed
	paused    bool
	off       bool   // without power
	cuts      uint64 // how often its power was cut
	bound     map[address]*file
	lingering map[uint16]lingerer // until when ports are taken by connections that are over
	port      uint16              // the last that was given to a socket which asked for none
	disk      disk.Disk
	volumes   map[int]*volume // by the number of the mount
	faults    fallacy.Disk    // what is wrong with its disk

	moves     uint64                // turns of its programs' threads, and signals to them
	elsewhere map[string]*elsewhere // by path
	root      *root                 // nil: it sees the real machine's files

	weighed    int64 // when its memory was last measured
	overMemory bool  // its programs have used more than it has
}

// filesMost and stackMost are limits of programs. Redis sizes its tables by the one, the kernel lays
// out memory by the other.
const (
	filesMost = 4096
	stackMost = 8 << 20
)

// resolved returns a directory's path without symbolic links, as the kernel tells it of open files.
func resolved(dir string) string {
	if real, err := filepath.EvalSymlinks(dir); err == nil && dir != "" {
		return real
	}
	return dir
}

// New makes a machine. What it changes of this process, its limits and how it hears of
// children, stays so: a machine is best alone in its process.
func New(o Options) (*Machine, error) {
	if len(o.Hosts) == 0 || len(o.Hosts) > hostsMax || len(o.Hosts[0].Argv) == 0 {
		return nil, fmt.Errorf("a machine has 1 to %d hosts, and a program on the first", hostsMax)
	}
	if o.Timing == (Timing{}) {
		o.Timing = DefaultTiming()
	}
	if o.Start.IsZero() {
		o.Start = Epoch
	}
	if o.Limit == 0 {
		o.Limit = 24 * time.Hour
	}
	if o.Note == nil {
		o.Note = func(string) {}
	}
	c, err := newClock()
	if err != nil {
		return nil, err
	}
	m := &Machine{
		opts: o, clock: c, links: map[[2]int]*link{}, ids: 99, inodes: map[inode]uint64{}, times: map[inode]stamp{}, fifos: map[inode]*fifo{}, notices: map[inode][]notice{}, read: map[string]found{}, rings: map[string]bool{}, made: time.Now(), began: time.Now().Unix() - 1,
		passages: map[passage]bool{}, writers: map[*disk.File][]*file{},
		chance: rand.New(rand.NewPCG(o.Seed, 1)), secret: rand.New(rand.NewPCG(o.Seed, 2)), races: rand.New(rand.NewPCG(o.Seed, 3)),
	}
	m.record.trace, m.filter = o.Trace, newFilter()
	m.fast = newFast(c, o.Timing)
	for i, spec := range o.Hosts {
		spec.Dir, spec.Mounts = resolved(spec.Dir), slices.Clone(spec.Mounts)
		for i := range spec.Mounts {
			spec.Mounts[i].Dir = resolved(spec.Mounts[i].Dir)
		}
		h := &host{Host: spec, m: m, n: i, ip: 10<<24 | uint32(i+1), bound: map[address]*file{}, lingering: map[uint16]lingerer{}, port: 40000, volumes: map[int]*volume{}}
		h.disk = m.newDisk(h, &h.off)
		m.mountVolumes(h)
		if spec.IP.Is4() {
			ip := spec.IP.As4()
			h.ip = binary.BigEndian.Uint32(ip[:])
		}
		if h.Root != nil {
			if h.root, err = newRoot(m, h); err != nil {
				c.close()
				return nil, fmt.Errorf("prepare the file system of %s: %w", h.Name, err)
			}
		}
		m.hosts = append(m.hosts, h)
		m.setClock(h)
	}
	return m, nil
}

// Supported returns why the machine cannot run here, and nil if it can: ptrace or seccomp may
// be forbidden, as they are in some containers. Unlike [Machine.Run] it leaves the limits of
// this process as they were.
func Supported() error {
	m, err := New(Options{Hosts: []Host{{Name: "probe", Argv: []string{"/proc/self/exe"}}}})
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	defer m.clock.close()
	defer m.leaveProcessor()
	tried := make(chan error)
	go func() { // on a thread that ends with it, as it is changed
		runtime.LockOSThread()
		m.becomeTracer()
		err := m.boot(m.hosts[0])
		for _, p := range m.procs {
			m.end(p, int(syscall.SIGKILL))
		}
		tried <- err
	}()
	if err := <-tried; err != nil {
		return fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	return nil
}

// Signal sends a signal to the first host's program, from any goroutine. A run in which
// it was sent does not repeat.
func (m *Machine) Signal(s os.Signal) {
	if n, ok := s.(syscall.Signal); ok {
		m.asked.Store(int32(n))
	}
}

// Run runs the machine until the first host's program has ended, and ends all others.
func (m *Machine) Run() (Result, error) {
	defer m.clock.close()
	defer m.leaveProcessor()
	defer func() { _ = m.loader.Close() }() // nothing was written to it that matters
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		runtime.LockOSThread() // and never unlocked: the thread ends with the goroutine
		m.err = m.live()
	}()
	<-ended
	return Result{
		Timing: m.opts.Timing, Status: m.status, Virtual: time.Duration(*m.clock.now - begin), Fingerprint: m.record.sum, Marks: m.record.marks,
		Calls: m.record.calls, Stops: m.record.stops, Forced: m.watch.forced, Passed: m.record.passed(), CPU: m.busy,
		Stopped: m.stopped, Cores: m.cores, Copy: m.onward.copy, Files: m.filesRead(),
	}, m.err
}

func (m *Machine) live() error {
	m.becomeTracer()
	roomyHeap()
	debug.SetGCPercent(1000) // collections interrupt this thread with signals, all the time that they take
	if err := setLimits(); err != nil {
		return err
	}
	if err := closeInherited(); err != nil {
		return err
	}
	stop := m.watch.start(&m.asked)
	defer stop()
	for _, h := range m.hosts {
		if len(h.Argv) > 0 {
			if err := m.boot(h); err != nil {
				return err
			}
		}
	}
	m.schedule()
	if m.stopped && m.opts.Core != "" {
		m.err = errors.Join(m.err, m.dump())
	}
	for len(m.procs) > 0 {
		m.end(m.procs[0], int(syscall.SIGKILL))
	}
	for _, h := range m.hosts {
		for _, d := range h.disks() {
			d.Close()
		}
		m.removeSegments(h)
	}
	return m.err
}

// becomeTracer makes the calling thread the one that speaks ptrace. It shares a processor
// with the programs that it traces: waking another costs far more.
func (m *Machine) becomeTracer() {
	if runtime.GOMAXPROCS(0) < 2 {
		runtime.GOMAXPROCS(2) // the watchdog is to run beside this thread
	}
	const noRandomAddresses = 0x40000
	if _, _, e := syscall.RawSyscall(syscall.SYS_PERSONALITY, noRandomAddresses, 0, 0); e != 0 {
		m.opts.Note("addresses in programs are random, as personality(2) is forbidden here: a run may not repeat to the byte")
	}
	m.takeProcessor()
	quietStops()
}

// setLimits gives this process the stack that programs inherit, and lets it have as many files open as
// it can get: it has those open that programs have written to and not synced.
func setLimits() error {
	for what, most := range map[int]uint64{syscall.RLIMIT_STACK: stackMost, syscall.RLIMIT_NOFILE: math.MaxUint64} {
		var l syscall.Rlimit
		if err := syscall.Getrlimit(what, &l); err != nil {
			return fmt.Errorf("read a limit: %w", err)
		}
		if l.Cur = min(most, l.Max); what == syscall.RLIMIT_STACK {
			l.Max = l.Cur
		}
		if err := syscall.Setrlimit(what, &l); err != nil {
			return fmt.Errorf("set a limit of this process: %w", err)
		}
	}
	return nil
}

// limitFiles sets how many files a program and its children may have open.
func limitFiles(pid int) error {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		return fmt.Errorf("read a limit: %w", err)
	}
	l.Max = min(l.Max, filesMost)
	l.Cur = l.Max
	if _, _, e := syscall.RawSyscall6(sysPrlimit, uintptr(pid), syscall.RLIMIT_NOFILE, uintptr(unsafe.Pointer(&l)), 0, 0, 0); e != 0 {
		return fmt.Errorf("limit a program's files to %d: %w", l.Max, e)
	}
	return nil
}

// closeInherited keeps programs from inheriting the files that this process has inherited itself, from
// make for example. Their own files would get other numbers.
func closeInherited() error {
	all, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return fmt.Errorf("list the open files of this process: %w", err)
	}
	for _, one := range all {
		if fd, err := strconv.Atoi(one.Name()); err == nil && fd > syscall.Stderr {
			syscall.CloseOnExec(fd)
		}
	}
	return nil
}

// quietStops keeps the kernel from sending SIGCHLD for every stop: Go would handle each.
func quietStops() {
	const noStops = 1 // SA_NOCLDSTOP
	var act [4]uint64 // handler, flags, restorer, mask
	at := uintptr(unsafe.Pointer(&act))
	if _, _, e := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGCHLD), 0, at, 8, 0, 0); e == 0 {
		act[1] |= noStops
		_, _, _ = syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGCHLD), at, 0, 8, 0, 0) // slower without
	}
}

func (m *Machine) id() int { m.ids++; return m.ids }

// fail gives the run up.
func (m *Machine) fail(err error) {
	m.err = errors.Join(m.err, err)
	m.done = true
}
