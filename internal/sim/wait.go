//go:build linux && amd64

package sim

import (
	"encoding/binary"
	"slices"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

const waitNoHang = 1

// reap returns a child of a process that has ended, and that may be waited for so: -1 is any, 0 and others below stand
// for a group. It forgets the child unless it is to stay. If there is none to wait for, none is true.
func (m *Machine) reap(p *process, want int, stay bool) (z zombie, none bool) {
	fits := func(id, group int) bool {
		return want == -1 || want == id || want == 0 && group == p.group || want < -1 && group == -want
	}
	for i, z := range p.zombies {
		if fits(z.id, z.group) {
			if !stay {
				p.zombies = slices.Delete(p.zombies, i, i+1)
			}
			return z, false
		}
	}
	return z, !slices.ContainsFunc(m.procs, func(q *process) bool { return q.parent == p && fits(q.id, q.group) })
}

// remainsMost is how many ended children of a process the real kernel keeps before they are cleared away.
const remainsMost = 32

// clearRemains has a thread that is about to start another wait for its real children, which its own calls never do: a long
// run would use up the real machine's process numbers. It reports whether the thread stands before its call again.
func (m *Machine) clearRemains(t *thread) bool {
	// A signal would arrive between two calls, and the thread can keep only one for later.
	if t.p.remains < remainsMost || t.signal != 0 || t.pending()&^signalsOf(t.tid, "SigBlk") != 0 {
		return true
	}
	t.toFullStop()
	call := t.regs
	for m.inject(t, syscall.SYS_WAIT4, ^uint64(0), 0, waitNoHang|ptrace.WaitAll) > 0 {
	}
	if t.p.remains = 0; !t.enter() {
		return false
	}
	t.regs = call
	return true
}

// wait4 waits for a child that has ended.
func wait4(m *Machine, t *thread, a args) {
	m.await(t, -1, 0, func() (int64, bool) {
		z, none := m.reap(t.p, int(int32(a[0])), false)
		switch {
		case none:
			return echild, true
		case z.id == 0:
			return 0, a[2]&waitNoHang != 0
		case a[1] != 0:
			t.put32(a[1], uint32(z.status))
		}
		return int64(z.id), true
	})
}

// waitid is the same with another result, and may leave the child for others to wait for.
func waitid(m *Machine, t *thread, a args) {
	const (
		all, one, group = 0, 1, 2
		ended, stay     = 4, 0x1000000
		size            = 128 // of a struct siginfo, and what is where in it
		code, id, user  = 8, 16, 20
		status          = 24

		exited, killed = 1, 2
	)
	want := int(int32(a[1]))
	switch {
	case a[3]&ended == 0 || a[0] > group:
		t.ret = einval
		return
	case a[0] == all:
		want = -1
	case a[0] == group:
		want = -want
	}
	m.await(t, -1, 0, func() (int64, bool) {
		z, none := m.reap(t.p, want, a[3]&stay != 0)
		if none {
			return echild, true
		}
		if z.id == 0 && a[3]&waitNoHang == 0 {
			return 0, false
		}
		b := make([]byte, size)
		if z.id != 0 {
			binary.LittleEndian.PutUint32(b, uint32(syscall.SIGCHLD))
			binary.LittleEndian.PutUint32(b[code:], exited)
			binary.LittleEndian.PutUint32(b[id:], uint32(z.id))
			binary.LittleEndian.PutUint32(b[user:], t.p.ids.uid[realID])
			binary.LittleEndian.PutUint32(b[status:], uint32(z.status>>8&0xff))
			if sig := uint32(z.status & 0x7f); sig != 0 {
				binary.LittleEndian.PutUint32(b[code:], killed)
				binary.LittleEndian.PutUint32(b[status:], sig)
			}
		}
		if a[2] != 0 {
			t.write(a[2], b)
		}
		return 0, true
	})
}
