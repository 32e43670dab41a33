//go:build linux && amd64

package sim

import (
	"fmt"
	"io"
	"math/bits"
	"net"
	"os"
	"syscall"
	"unsafe"
)

// takeProcessor binds the thread to one of the processors that it may use: to one that no
// other machine on this computer has, if there is one.
func (m *Machine) takeProcessor() {
	if m.processors == nil { // afterwards the thread may use one only
		m.processors = allowedProcessors()
	}
	all := m.processors
	if len(all) == 0 {
		return // slower, and no worse
	}
	first := os.Getpid() % len(all)
	m.processor = all[first]
	for i := range all {
		next := all[(first+i)%len(all)]
		if m.processorLock = lockProcessor(next); m.processorLock != nil {
			m.processor = next
			break
		}
	}
	m.keepProcessor()
}

// keepProcessor binds the thread to the processor that was taken. Stops cost more if the machine and its programs
// are on different ones.
func (m *Machine) keepProcessor() {
	if len(m.processors) == 0 {
		return
	}
	var mask [16]uint64
	mask[m.processor/64] = 1 << (m.processor % 64)
	_, _, _ = syscall.RawSyscall(syscall.SYS_SCHED_SETAFFINITY, 0, unsafe.Sizeof(mask), uintptr(unsafe.Pointer(&mask))) // as above
}

// allowedProcessors returns the processors that the thread may use; none if the kernel does not say.
func allowedProcessors() (all []int) {
	var mask [16]uint64
	_, _, _ = syscall.RawSyscall(syscall.SYS_SCHED_GETAFFINITY, 0, unsafe.Sizeof(mask), uintptr(unsafe.Pointer(&mask)))
	for i, word := range mask {
		for ; word != 0; word &= word - 1 {
			all = append(all, 64*i+bits.TrailingZeros64(word))
		}
	}
	return all
}

// leaveProcessor lets another machine have the processor.
func (m *Machine) leaveProcessor() {
	if m.processorLock != nil {
		_ = m.processorLock.Close() // nothing is ever written to it
	}
}

// lockProcessor takes a processor by a socket with its name, which is free again when this process
// ends, however it does. It returns nil if another machine has the processor.
func lockProcessor(processor int) io.Closer {
	lock, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Net: "unixgram", Name: fmt.Sprintf("@fallacy-processor-%d", processor)})
	if err != nil {
		return nil
	}
	return lock
}
