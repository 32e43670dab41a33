//go:build linux && amd64

package sim

import (
	"slices"
	"unsafe"
)

// publish writes down what programs may know of the files that have changed.
func (f *fast) publish() {
	for _, file := range f.stale {
		if file.stale = false; file.slot != 0 {
			file.publish(at[fastFile](f, fastFiles+int(file.slot)*int(unsafe.Sizeof(fastFile{}))))
		}
	}
	f.stale = f.stale[:0]
}

func (f *file) publish(s *fastFile) {
	s.can, s.room, s.size, s.at, s.count, s.set, s.hearer = 0, 0, 0, 0, f.count, 0, f.hearer()
	switch f.kind {
	case kindEvent:
		if f.semaphore {
			break
		}
		if s.can = fastEvent | fastTurns; f.nonblock {
			s.can |= fastAgain
		}
		if f.timer != nil {
			s.can |= fastTimer
		}
	case kindListen:
		if f.nonblock && len(f.backlog) == 0 {
			s.can = fastAgain
		}
	case kindEpoll:
		f.publishSet(s)
	case kindSocket, kindPipe:
		f.publishStream(s)
	case kindText:
		if len(f.in) <= len(s.data) {
			s.can, s.size = fastData|fastOver|fastTurns, uint32(copy(s.data[:], f.in))
		}
	case kindPlain:
		s.can = fastReal
	case kindDisk:
		f.publishDisk(s)
	}
	switch {
	case f.real():
		s.can |= fastFlags
		return
	case len(f.sets) == 0:
		s.can |= fastFree
	case len(f.sets) == 1 && f.refs == 1 && f.sets[0].slot != 0:
		s.set = uint64(f.sets[0].slot)<<32 | uint64(f.watched)
	}
	if f.nonblock {
		s.can |= fastNonblock
	}
}

// hearer is the process that an epoll set may tell of what happens at the other end of a pipe, as a file in
// shared memory has it.
func (f *file) hearer() (by uint64) {
	if f.kind != kindPipe {
		return 0
	}
	for _, set := range f.peer.sets {
		p := set.maker
		if set.refs != 1 || !slices.Contains(p.fds, set) || by != 0 && by != uint64(p.sharedAt) {
			return anyone
		}
		by = uint64(p.sharedAt)
	}
	return by
}

// publishSet lets programs learn what an epoll set has to tell.
func (f *file) publishSet(s *fastFile) {
	s.can = fastSet
	if f.readyEvents = nil; f.calm == f.moves {
		s.can |= fastQuiet
		return
	}
	tells, once := f.pending(fastReadyMax)
	if len(tells) == 0 {
		f.calm = f.moves
		s.can |= fastQuiet
		return
	}
	f.readyEvents = tells
	if s.can |= fastTells; once {
		s.can |= fastOnce
	}
	s.size = uint32(len(tells))
	events := unsafe.Slice((*fastReady)(unsafe.Pointer(&s.data)), len(tells))
	for n, e := range tells {
		events[n] = fastReady{e.what, uint32(e.f.slot), e.data}
	}
}

// publishDisk lets programs write to a watched file where it has only zeros, while no other process may write to it:
// at its end, and where a server has set aside space for its log.
func (f *file) publishDisk(s *fastFile) {
	if f.synced || f.direct || f.host.writesMayFail() {
		return
	}
	size, blank, ok := f.disk.Fillable()
	if !ok {
		return
	}
	s.can, s.count, s.blank = fastReal|fastNoted, uint64(size), blank
	if f.appends {
		s.can |= fastAppends
	}
}

func (f *file) publishStream(s *fastFile) {
	if f.err != 0 || f.kind == kindSocket && !f.connected {
		return
	}
	if s.can = fastFine; f.kind == kindPipe && f.peer.sink == nil {
		s.can |= fastAtOnce
	}
	if !f.shut && f.unread < window && !(f.kind == kindPipe && f.peer.closed) {
		s.can |= fastWrite
		s.room = uint32(window - f.unread)
	}
	if len(f.in) > len(s.data) {
		return
	}
	s.can |= fastData
	switch {
	case f.framed:
		s.can &^= fastData | fastWrite
		return
	case f.oneWay:
		s.can |= fastPipe
	case !f.writes:
		s.can |= fastTurns
	}
	s.size = uint32(copy(s.data[:], f.in))
	if f.eof {
		s.can |= fastOver
	} else if f.nonblock {
		s.can |= fastAgain
	}
}
