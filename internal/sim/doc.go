// Package sim is the simulated machine room: it runs unmodified linux/amd64 programs on
// simulated hosts and is their kernel. One seed gives one run, to the last byte.
//
// # How it works
//
// Programs are started under ptrace, with a seccomp filter that stops them at each
// system call that could tell one run from another: time, sleeping, futexes, sockets,
// polling, signals, random bytes, files that others may change. The machine answers
// these itself. Calls that touch nothing but the program's own memory go to the real
// kernel at full speed. No privilege is needed, no container and no patched runtime.
//
// Exactly one simulated thread runs at any moment; all others are held in a ptrace
// stop. After a call the same thread continues, or another one gets its turn, as the seed
// has it. When every thread waits, the clock jumps to the next thing that is due, so
// time in which nothing happens costs nothing.
//
// The clock that programs read is a page of memory that all of them share: their vDSO
// is made to read it, and reading it needs no stop.
//
// # One call, from its stop to its answer
//
// A server calls fsync for its log.
//
//  1. Machine.schedule (schedule.go) has given its thread the turn, and thread.go has let it run. The filter
//     (newFilter in answer.go) stops the thread before the call. Machine.step reads its registers.
//  2. Machine.call (answer.go) looks the call up in the table in calls.go. Were one of its arguments a path, it would be
//     translated now, as programs see other paths than the real ones (paths.go, or placed.go on a host with an image).
//  3. The table says that syncFile (sync.go) answers the call. It draws how long the disk takes, and whether the sync fails
//     (diskfault.go), and enters in the agenda that the data are durable then (Machine.at in schedule.go).
//  4. As the call takes time, syncFile has the thread wait (Machine.await in thread.go). A call that has its result at once
//     leaves it in thread.ret, and one that the real kernel is to do is passed on to it (Machine.pass).
//  5. The call becomes part of the run's fingerprint (record.go), and other threads get their turns. When none can run, the
//     clock jumps to the next thing that is due.
//  6. When the sync is over the thread wakes, waits for a processor, and gets its turn. Machine.step puts the result into
//     its registers and has the kernel leave out the call.
//
// Most calls of a busy server do not come that far. The machine replaces system call instructions by jumps (patch.go) to code
// of its own in the program (fast/fast.c). That answers what it can from shared memory, in which the machine publishes
// what it may know of each file (publish.go), and logs what it did; the machine catches up at the next stop (replayLog in
// fastpath.go). It stops for all other calls, with their registers in shared memory, which is cheaper (sharedstop.go).
//
// # To add a system call
//
// Add an entry to the table in calls.go, and the function that answers the call to the file of its subject, see below. The entry
// also says which arguments are paths. If package syscall lacks the call's number, add it to numbers.go. A call without an entry
// goes to the real kernel, or fails on a host with an image, and the [Result] says so.
//
// # To add a disk fault
//
//  1. In condition.go of package fallacy, add a field to Disk, and to Disk.and, which merges faults that overlap.
//  2. Add its effect to diskfault.go, whose functions are called for each write, sync and new file.
//  3. In nemesis/disk.go, add a line to defects, which names it for --faults, and its description to diskWords.
//
// If a probe write can show the fault, or fails under it, verifyDisk in internal/remote/sim/report.go needs a case as well.
// What a power cut leaves is decided in internal/disk/power.go, where a test compares it with what ext4 could leave.
//
// # What is where
//
// The machine:
//
//	machine.go options.go       one machine, and what it is told
//	schedule.go timing.go       whose turn it is, and how long things take
//	clock.go                    virtual time, and what each host takes it for
//	record.go                   the fingerprint of a run
//	request.go                  what a program inside may ask of the machine; see package guest
//	processor.go                which of the real processors a machine has
//	coredump.go found.go        core dumps, and which real files a run has read
//
// System calls:
//
//	calls.go answer.go          the table, and how a call is answered
//	numbers.go                  numbers of errors and calls
//	paths.go pathuse.go         the paths that programs see, and what calls do with them
//	directcalls.go              calls that the machine makes in place of a thread
//	patch.go fastpath.go publish.go sharedstop.go   calls that programs answer themselves, and cheaper stops
//
// Threads and processes:
//
//	thread.go process.go        how they run, come and go
//	exec.go prepare.go          another program, and what is done to it at its start
//	wait.go orphan.go           children that have ended, and parents
//	memory.go mmap.go shm.go    their memory, what they map, and what they share by System V calls
//	futex.go lockpi.go          waiting for each other
//	signal.go interrupt.go      signals, and calls that they interrupt
//	spin.go loop.go watchdog.go sysmon.go   programs that wait without a call, or compute for long
//	instructions.go             the time stamp counter, and random numbers of the processor
//	mutex.go                    and those that take mutexes meanwhile
//	races.go                    where programs lose the processor between two calls
//	users.go identity.go        who they are, and on what machine
//	limits.go                   how many threads and how much memory a host may have
//
// Descriptors:
//
//	file.go                     what a descriptor stands for
//	pipe.go fifo.go copy.go     pipes, and copying between descriptors
//	poll.go                     poll, select and epoll
//	timerfd.go posixtimer.go    timers
//	notice.go lock.go uring.go  inotify, locks of files, and io_uring, which there is not
//
// Files:
//
//	open.go directory.go inode.go times.go   opening and describing files, their names, numbers and times
//	disk.go sync.go             what programs write and sync
//	aio.go                      asynchronous I/O
//	diskfault.go power.go       what is wrong with a disk, and power cuts
//	outsidefiles.go             files that no power cut takes
//	python.go                   compiled modules of Python
//	shareddir.go                directories that hosts share
//	procfs.go proctext.go procnet.go settings.go   what the machine answers for in /proc
//	root.go placed.go owners.go   the files of a container image, and whose they are
//	permissions.go              who may use them, and chroot
//	launch.go load.go           programs of an image
//
// The network:
//
//	link.go                     the way between hosts, and what is wrong with it
//	tcp.go udp.go unix.go       connections and datagrams
//	socket.go sockopt.go ports.go ipv6.go keepalive.go   sockets, their options and addresses
//	scmrights.go netlink.go     descriptors that are sent, and interfaces
//
// Copies of a running machine, for several continuations of one run:
//
//	continuation.go continue.go branch.go    a machine that continues with another seed, once or several times
//	doubles.go threadstate.go                copies of its programs
//	copier.go halt.go                        and of its own process
//	unforked.go                              memory that a program keeps from its children
//	room.go shares.go arrive.go              copies of files and shared memory, and the copy's first steps
//
// Packages that know nothing of the machine:
//
//	internal/disk               what is written and not synced, and what a power cut leaves of it
//	internal/overlay            the file system of a container image, as one host changes it
//	internal/ptrace             stopping threads, their registers and memory
//	internal/seccomp            the filter by which the kernel stops programs at calls
//	internal/symbols            where a program's functions are
//	internal/x86                where programs have instructions that differ from run to run
//	internal/jump               how a jump takes the place of a system call instruction
//	internal/coredump           writing core dumps
//	internal/netlink            messages about network interfaces
//	fast, vdso                  code that is put into programs, in C and assembly
//
// # Its limits
//
// Threads change places at system calls, and at a few places in the Go runtime: races
// between instructions that need two processors do not show. Computing costs virtual
// time by the system calls that are made, not by instructions. Timers of Go programs may
// be a millisecond late. A call that the machine does not know goes to the real kernel, and
// the [Result] says so; so it does if a thread had to be stopped by force, which may not
// happen at the same instruction again.
package sim
