//go:build linux && amd64

package sim

import (
	"encoding/binary"
	"syscall"
)

// pair makes the two ends of a pipe, or of a pair of sockets, of two descriptors that
// the real kernel has made and written to at.
func (m *Machine) pair(t *thread, at uint64, nonblock bool) (first, second *file) {
	first = &file{kind: kindPipe, host: t.on, nonblock: nonblock}
	second = &file{kind: kindPipe, host: t.on, nonblock: nonblock, peer: first}
	first.peer = second
	m.put(t.p, int(t.u32(at)), first)
	m.put(t.p, int(t.u32(at+4)), second)
	return first, second
}

func pipe(m *Machine, t *thread, a args) {
	flags := a[1]
	if t.regs.Orig_rax == syscall.SYS_PIPE {
		flags = 0
	}
	if m.inject(t, syscall.SYS_PIPE2, a[0], flags&^syscall.O_NONBLOCK) == 0 {
		reader, writer := m.pair(t, a[0], flags&syscall.O_NONBLOCK != 0)
		reader.shut, reader.oneWay, writer.writes = true, true, true
	}
}

func socketpair(m *Machine, t *thread, a args) {
	const kinds = 15
	if m.inject(t, syscall.SYS_SOCKETPAIR, a[0], a[1], a[2], a[3]) == 0 {
		first, second := m.pair(t, a[3], a[1]&syscall.SOCK_NONBLOCK != 0)
		for _, f := range []*file{first, second} {
			f.unix, f.connected, f.framed, f.sort = true, true, a[1]&kinds != syscall.SOCK_STREAM, uint8(a[1]&kinds)
			m.fast.touch(f)
		}
	}
}

// random fills a buffer with what programs take for chance.
func (m *Machine) random(t *thread, n uint64) []byte {
	m.drew(t.on, Draw{Of: DrawnBytes})
	b := make([]byte, min(n, 1<<20))
	for i := range b {
		b[i] = byte(m.secret.Uint32())
	}
	return b
}

func getrandom(m *Machine, t *thread, a args) {
	b := m.random(t, a[1])
	t.write(a[0], b)
	t.ret = int64(len(b))
}

// charge lets time pass for bytes that were made or will be read. Computing costs
// no virtual time otherwise, and a server that sends too much would never be slowed down.
func (m *Machine) charge(n int) { *m.clock.now += int64(n) * int64(m.opts.Timing.Kilobyte) / 1024 }

// Flags of messages.
const (
	messagePeek    = syscall.MSG_PEEK    // what was read stays to be read
	messageAll     = syscall.MSG_WAITALL // nothing less than all will do
	messageQuiet   = syscall.MSG_NOSIGNAL
	messageNoBlock = syscall.MSG_DONTWAIT
	messageWhole   = syscall.MSG_TRUNC // tell how long a datagram is, and not how much of it there was room for
)

// receive answers a call that reads from anything that is no real file.
func (m *Machine) receive(t *thread, f *file, into []span, flags uint64) {
	if len(into) == 0 {
		return
	}
	m.attempt(t, f.mayBlock(flags), f.readLimit, func() (int64, bool) {
		switch f.kind {
		case kindEvent:
			if sizeOf(into) < 8 {
				return einval, true
			}
			return m.countDown(t, f, into[0].at)
		case kindRandom:
			b := m.random(t, into[0].size)
			t.write(into[0].at, b)
			return int64(len(b)), true
		case kindNotice:
			return m.readNotices(t, f, into)
		case kindSocket, kindPipe, kindText, kindSignal:
			if flags&messageAll != 0 && flags&messagePeek == 0 {
				return m.drainAll(t, f, into)
			}
			return m.drain(t, f, into, flags&messagePeek != 0)
		}
		return einval, true
	})
}

// countDown reads an eventfd: all that it has counted, or one of it if it is a semaphore.
func (m *Machine) countDown(t *thread, f *file, into uint64) (int64, bool) {
	if f.count == 0 {
		return 0, false
	}
	n := f.count
	if f.semaphore {
		n = 1
	}
	t.put64(into, n)
	f.count -= n
	m.fast.touch(f)
	return 8, true
}

// drainAll is drain until all memory is full, or nothing more will come.
func (m *Machine) drainAll(t *thread, f *file, into []span) (int64, bool) {
	want := sizeOf(into)
	for t.progress < want {
		if t.progress > 0 && len(f.in) == 0 && (f.err != 0 || f.eof) {
			break // the next call tells why
		}
		n, ok := m.drain(t, f, rest(into, t.progress), false)
		if !ok {
			return 0, false
		}
		if n <= 0 {
			return n, true
		}
		t.progress += n
	}
	return t.progress, true
}

// sizeOf returns how much memory there is.
func sizeOf(all []span) (n int64) {
	for _, s := range all {
		n += int64(s.size)
	}
	return n
}

// rest returns what follows the first n bytes of some memory.
func rest(all []span, n int64) (left []span) {
	for _, s := range all {
		skip := min(uint64(n), s.size)
		n -= int64(skip)
		if s.size > skip {
			left = append(left, span{s.at + skip, s.size - skip})
		}
	}
	return left
}

// mayBlock reports whether a call with these flags waits.
func (f *file) mayBlock(flags uint64) bool { return !f.nonblock && flags&messageNoBlock == 0 }

// drain hands over what has arrived.
func (m *Machine) drain(t *thread, f *file, into []span, peek bool) (int64, bool) {
	if len(f.in) == 0 && len(f.frames) == 0 {
		switch {
		case f.err != 0:
			err := f.err
			f.err = 0
			m.fast.touch(f)
			return err, true
		case f.eof || f.kind == kindText:
			return 0, true
		case f.kind == kindSocket && !f.connected && !f.connecting:
			return enotconn, true
		}
		return 0, false
	}
	in, size := f.in, 0
	if f.framed { // the rest of a message is lost
		size = f.frames[0]
		in = in[:size]
	}
	total := 0
	for _, s := range into {
		n := min(len(in), int(s.size))
		t.write(s.at, in[:n])
		in, total = in[n:], total+n
	}
	if peek {
		return int64(total), true
	}
	m.charge(total)
	if f.framed {
		f.frames = f.frames[1:]
	} else {
		size = total
	}
	m.took(f, size)
	return int64(total), true
}

// took forgets what was read.
func (m *Machine) took(f *file, n int) {
	if f.in = f.in[n:]; len(f.in) == 0 {
		f.in = nil
	}
	m.fast.touch(f)
	if len(f.handed) > 0 {
		m.unhand(f, n)
	}
	if p := f.peer; p != nil {
		m.fast.touch(p)
		if p.unread -= n; p.hungry && p.unread < window/2 {
			p.hungry = false
			m.moved(p)
		}
	}
}

// together is the size up to which what is written to a pipe stays so.
const together = 4096

// send answers a call that writes to anything that is no real file. Descriptors may go along.
func (m *Machine) send(t *thread, f *file, from []span, flags uint64, along ...passenger) {
	if f.kind == kindEvent {
		f.count += t.u64(from[0].at)
		m.moved(f)
		t.ret = 8
		return
	}
	want, mayBlock := sizeOf(from), f.mayBlock(flags)
	m.attempt(t, mayBlock, f.writeLimit, func() (int64, bool) {
		if why := f.deaf(); why != 0 {
			if t.progress > 0 {
				return t.progress, true // the next call tells why
			}
			if why == f.err {
				f.err = 0
				m.fast.touch(f)
			}
			if why == epipe && flags&messageQuiet == 0 && !m.toDescriptor(t.p, syscall.SIGPIPE) {
				t.raise(syscall.SIGPIPE)
			}
			return why, true
		}
		room, left := int64(window-f.unread), want-t.progress
		if f.connecting || room <= 0 && want > 0 || room < left && (f.framed || f.kind == kindPipe && left <= together) {
			f.hungry = true
			return 0, false
		}
		b := t.gather(rest(from, t.progress), int(min(room, left)))
		m.charge(len(b))
		m.hand(f, along)
		along = nil
		m.wrote(f, b)
		t.progress += int64(len(b))
		if t.progress < want { // a writer that learns this waits for room
			f.hungry = true
		}
		return t.progress, t.progress == want || !mayBlock
	})
}

// deaf returns why nothing can be written to a stream; 0: it can.
func (f *file) deaf() int64 {
	switch {
	case f.kind != kindSocket && f.kind != kindPipe:
		return einval
	case f.err != 0:
		return f.err
	case f.shut || f.kind == kindPipe && f.peer.closed:
		return epipe
	case f.kind == kindSocket && !f.connected && !f.connecting:
		return enotconn
	}
	return 0
}

// wrote passes on what was written.
func (m *Machine) wrote(f *file, b []byte) {
	m.record.bytes(b)
	m.fast.touch(f)
	switch f.kind {
	case kindEvent:
		f.count += binary.LittleEndian.Uint64(b)
		m.moved(f)
	case kindSocket:
		f.unread += len(b)
		m.transmit(f, b)
	default:
		if f.peer.sink != nil {
			_, _ = f.peer.sink.Write(b) // an error means that the reader is gone
			return
		}
		f.unread += len(b)
		f.peer.in = append(f.peer.in, b...)
		if f.framed {
			f.peer.frames = append(f.peer.frames, len(b))
		}
		m.moved(f.peer)
	}
}

// gather reads at most room bytes.
func (t *thread) gather(from []span, room int) []byte {
	var b []byte
	for _, s := range from {
		n := min(int(s.size), room-len(b))
		if n <= 0 {
			break
		}
		part := make([]byte, n)
		t.read(s.at, part)
		b = append(b, part...)
	}
	return b
}
