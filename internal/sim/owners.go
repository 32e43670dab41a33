//go:build linux && amd64

package sim

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/disk"
)

// owner is what programs of an image see of a file's owner and mode.
type owner struct {
	uid, gid uint32
	mode     uint32 // 0: the real one
}

// ownerOf returns whose a file is, which is as old as the image or not.
func (r *root) ownerOf(p *process, file inode, old bool) owner {
	o, known := r.owners[file]
	if !known && !old { // the controller made it, for who looks
		return owner{uid: p.ids.uid[effectiveID], gid: p.ids.gid[effectiveID]}
	}
	return o
}

// made notes who owns a file that has just been made. Mode is 0 if the real file has the right one.
func (r *root) made(t *thread, real string, mode uint32) {
	var st syscall.Stat_t
	if syscall.Lstat(real, &st) != nil {
		return
	}
	o := owner{t.p.ids.uid[effectiveID], t.p.ids.gid[effectiveID], mode}
	if dir, _ := r.guard(filepath.Dir(r.h.seen(real))); dir.mode&syscall.S_ISGID != 0 {
		if o.gid = dir.gid; mode&syscall.S_IFMT == syscall.S_IFDIR {
			o.mode |= syscall.S_ISGID
		}
	}
	r.note(real, inodeOf(&st), o)
}

// changeOwner answers chown and chmod. On hosts with an image only programs see what it does.
func changeOwner(m *Machine, t *thread, a args) {
	r := t.p.host.root
	if r == nil {
		m.changeRealMode(t, a)
		return
	}
	real, look := t.places[0].real, syscall.Lstat
	owns, uid, gid, mode := false, uint32(a[1]), uint32(a[2]), uint32(a[1])
	switch t.regs.Orig_rax {
	case syscall.SYS_FCHOWN, syscall.SYS_FCHMOD:
		if t.ours(a[0]) != nil {
			return // a socket, or a pipe
		}
		real, look = fmt.Sprintf("/proc/%d/fd/%d", t.p.pid, int32(a[0])), syscall.Stat
		owns = t.regs.Orig_rax == syscall.SYS_FCHOWN
	case syscall.SYS_FCHOWNAT:
		owns, uid, gid = true, uint32(a[2]), uint32(a[3])
	case syscall.SYS_CHOWN, syscall.SYS_LCHOWN:
		owns = true
	case syscall.SYS_FCHMODAT, sysFchmodat2:
		mode = uint32(a[2])
	}
	var st syscall.Stat_t
	if err := look(real, &st); err != nil {
		t.ret = -int64(errnoOf(err))
		return
	}
	file, id := inodeOf(&st), &t.p.ids
	o := r.ownerOf(t.p, file, m.isOld(r, file, st.Mtim))
	if o.mode == 0 {
		o.mode = st.Mode
	}
	if !id.isRoot() && (id.uid[effectiveID] != o.uid || owns && uid != unchanged && uid != o.uid) {
		t.ret = eperm
		return
	}
	was := o
	switch {
	case !owns:
		o.mode = st.Mode&syscall.S_IFMT | mode&0o7777
		r.makeProgram(real, &st, mode)
	default:
		if uid != unchanged {
			o.uid = uid
		}
		if gid != unchanged {
			o.gid = gid
		}
	}
	r.note(real, file, o)
	m.touch(t.p.host, file, false)
	if o != was && st.Nlink > 0 {
		r.enterOwner(t, named(real), file, was)
	}
}

// named returns the path of the file that a descriptor's path in /proc stands for, and any other path as it is.
func named(real string) string {
	if strings.HasPrefix(real, "/proc/") {
		real, _ = os.Readlink(real) // else it names nothing
	}
	return real
}

// enterOwner notes in the journal whose a file was, for a power cut. Later changes are undone first, so that the file has
// this name again by then.
func (r *root) enterOwner(t *thread, real string, file inode, was owner) {
	if r.InImage(real) || r.IsShared(file) {
		file = inode{} // writing to it makes a copy
	} else if !t.watches(real) {
		return
	}
	seen := r.h.seen(real)
	r.h.diskAt(real).EnterAttributes(file, func() {
		r.Changed()
		real := r.Walk(seen, false).Real
		for _, file := range disk.At(real) {
			r.note(real, file, was)
		}
	}, *r.m.clock.now)
}

// changeRealMode has the kernel answer chown and chmod on a host without an image, whose programs are one user. It notes in the
// journal which mode the file had.
func (m *Machine) changeRealMode(t *thread, a args) {
	real, cwd := "", int32(atCWD)
	switch t.regs.Orig_rax {
	case syscall.SYS_CHMOD:
		real = t.path(uint64(uint32(cwd)), a[0])
	case syscall.SYS_FCHMODAT, sysFchmodat2:
		real = t.path(a[0], a[1])
	case syscall.SYS_FCHMOD:
		real = named(fmt.Sprintf("/proc/%d/fd/%d", t.p.pid, int32(a[0])))
	}
	var was syscall.Stat_t
	known := t.watches(real) && syscall.Stat(real, &was) == nil
	if m.pass(t) != 0 || !known {
		return
	}
	h, seen := t.on, t.on.seen(real)
	h.diskAt(real).EnterAttributes(inodeOf(&was), func() {
		_ = syscall.Chmod(h.real(seen), was.Mode&0o7777) // it may be gone with its directory
	}, *m.clock.now)
}

// makeProgram lets the kernel run a file of the host's own.
func (r *root) makeProgram(real string, st *syscall.Stat_t, mode uint32) {
	if st.Mode&syscall.S_IFMT != syscall.S_IFREG || mode&0o111 == 0 || r.IsShared(inodeOf(st)) {
		return
	}
	if link, err := os.Readlink(real); err == nil { // of a descriptor
		real = link
	}
	if _, ours := below(real, r.h.Dir); ours || r.h.shares(real) {
		_ = syscall.Chmod(real, st.Mode&0o777|0o111) // else the program does not start, which says so
	}
}

// makeFile answers mkdir, mknod and symlink, and notes whose it is.
func makeFile(m *Machine, t *thread, a args) {
	r := t.p.host.root
	if r == nil {
		if m.pass(t) == 0 {
			m.madeAt(t, t.newPath(a))
		}
		return
	}
	mode, kind := uint32(a[1]), uint32(syscall.S_IFDIR)
	switch t.regs.Orig_rax {
	case syscall.SYS_MKDIR:
		t.regs.Rsi = 0o755
	case syscall.SYS_MKDIRAT:
		mode, t.regs.Rdx = uint32(a[2]), 0o755
	case syscall.SYS_MKNOD, syscall.SYS_MKNODAT:
		if t.regs.Orig_rax == syscall.SYS_MKNODAT {
			mode = uint32(a[2])
		}
		if kind = mode & syscall.S_IFMT; kind == syscall.S_IFCHR || kind == syscall.S_IFBLK {
			t.ret = eperm
			return
		}
	case syscall.SYS_SYMLINK, syscall.SYS_SYMLINKAT:
		mode, kind = 0o777, syscall.S_IFLNK
	}
	if m.pass(t) == 0 {
		if kind != syscall.S_IFLNK {
			mode &^= t.umask()
		}
		r.made(t, t.places[0].real, kind|mode&0o7777)
		m.madeAt(t, t.places[0].real)
	}
	t.restore(a)
}

// linkFile answers link, which gives a file another name.
func linkFile(m *Machine, t *thread, a args) {
	if t.on.diskAt(t.places[0].real) != t.on.diskAt(t.places[1].real) {
		t.ret = -int64(syscall.EXDEV)
	} else if m.pass(t) == 0 {
		m.madeAt(t, t.newPath(a))
	}
}

// newPath is the real path of what a call makes that takes one.
func (t *thread) newPath(a args) string {
	cwd := int32(atCWD)
	dir, at := uint64(uint32(cwd)), a[0]
	switch t.regs.Orig_rax {
	case syscall.SYS_MKDIRAT, syscall.SYS_MKNODAT:
		dir, at = a[0], a[1]
	case syscall.SYS_LINK, syscall.SYS_SYMLINK:
		at = a[1]
	case syscall.SYS_SYMLINKAT:
		dir, at = a[1], a[2]
	case syscall.SYS_LINKAT:
		dir, at = a[2], a[3]
	}
	return t.path(dir, at)
}

// madeAt notes that there is something new at a real path.
func (m *Machine) madeAt(t *thread, real string) {
	m.happened(real, syscall.IN_CREATE|ifDir(t.regs.Orig_rax == syscall.SYS_MKDIR || t.regs.Orig_rax == syscall.SYS_MKDIRAT), 0)
	if t.watches(real) {
		m.enter(t.on, disk.Entry{Made: real})
	}
}

// umask returns the permissions that new files of a process do not get.
func (t *thread) umask() uint32 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", t.p.pid))
	if err != nil {
		return usualMask
	}
	_, rest, _ := bytes.Cut(status, []byte("Umask:\t"))
	line, _, _ := bytes.Cut(rest, []byte("\n"))
	mask, err := strconv.ParseUint(string(line), 8, 32)
	if err != nil {
		return usualMask
	}
	return uint32(mask)
}

// attributes tells that files have none, on a host with an image.
func attributes(m *Machine, t *thread, _ args) {
	switch t.regs.Orig_rax {
	case syscall.SYS_GETXATTR, syscall.SYS_LGETXATTR, syscall.SYS_FGETXATTR, syscall.SYS_REMOVEXATTR, syscall.SYS_LREMOVEXATTR, syscall.SYS_FREMOVEXATTR:
		t.ret = -int64(syscall.ENODATA)
	case syscall.SYS_SETXATTR, syscall.SYS_LSETXATTR, syscall.SYS_FSETXATTR:
		t.ret = -int64(syscall.EOPNOTSUPP)
	}
}
