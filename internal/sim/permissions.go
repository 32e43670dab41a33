//go:build linux && amd64

package sim

import (
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/overlay"
)

// To the real kernel all programs are one user. On hosts with an image the machine keeps them from files, by the owners and
// modes that they see. A file in a mount that names no owner for it is open to all.

// What a process wants of a file, as the bits of a mode have it.
const (
	mayExecute = 1 << iota
	mayWrite
	mayRead
)

const eacces = -int64(syscall.EACCES)

// who is a process, as far as permissions go.
type who struct {
	uid, gid uint32
	groups   []uint32
}

// as returns who a process is by its real or its effective IDs.
func (id *ids) as(which int) who {
	if id.may {
		return who{}
	}
	return who{id.uid[which], id.gid[which], id.groups}
}

// may reports whether the mode of a file allows all that is wanted.
func (w who) may(o owner, want uint32) bool {
	switch {
	case w.uid == 0 || o.mode == 0:
		return true
	case w.uid == o.uid:
		want <<= 6
	case w.gid == o.gid || slices.Contains(w.groups, o.gid):
		want <<= 3
	}
	return o.mode&want == want
}

// guard returns the owner and the mode of what is at a path without symbolic links, and whether anything is. The
// mode is 0 if it has no owner.
func (r *root) guard(seen string) (o owner, is bool) {
	var st syscall.Stat_t
	real := r.Walk(seen, false).Real
	if syscall.Lstat(real, &st) != nil {
		return o, false
	}
	o, known := r.owners[inodeOf(&st)]
	if o.mode == 0 && (known || r.InImage(real) || r.IsShared(inodeOf(&st))) {
		o.mode = st.Mode
	}
	return o, true
}

// passage is a directory through which a user may go.
type passage struct {
	host     *host
	dir      string
	uid, gid uint32
}

// reaches reports whether somebody may go through all directories to a place, from where its path begins.
func (r *root) reaches(w who, to place) bool {
	for dir := to.seen; dir != "/"; {
		dir = dir[:max(1, strings.LastIndexByte(dir, '/'))]
		if rest, above := below(to.from, dir); above && rest != "" {
			break
		}
		if key := (passage{r.h, dir, w.uid, w.gid}); !r.m.passages[key] {
			if o, _ := r.guard(dir); o.mode&syscall.S_IFMT == syscall.S_IFDIR && !w.may(o, mayExecute) {
				return false
			}
			r.m.passages[key] = true
		}
	}
	return true
}

// use is what a call does with one of its paths.
type use struct {
	wants          uint32 // of the file, if it is there
	makes, removes bool   // its name, if it is not there, and if it is
	id             int    // realID or effectiveID
}

// useOf returns what a call does with the path that has a number.
func useOf(nr uint64, a args, path int) use {
	const effectively = 0x200 // AT_EACCESS
	u := use{id: effectiveID}
	switch nr {
	case syscall.SYS_OPEN:
		return opening(a[1])
	case syscall.SYS_OPENAT:
		return opening(a[2])
	case syscall.SYS_CREAT:
		return opening(syscall.O_CREAT | syscall.O_WRONLY)
	case syscall.SYS_ACCESS:
		u.wants, u.id = uint32(a[1]&7), realID
	case syscall.SYS_FACCESSAT, sysFaccessat2:
		if u.wants = uint32(a[2] & 7); nr == syscall.SYS_FACCESSAT || a[3]&effectively == 0 {
			u.id = realID
		}
	case syscall.SYS_CHDIR:
		u.wants = mayExecute
	case syscall.SYS_TRUNCATE:
		u.wants = mayWrite
	case syscall.SYS_MKDIR, syscall.SYS_MKDIRAT, syscall.SYS_MKNOD, syscall.SYS_MKNODAT, syscall.SYS_SYMLINK, syscall.SYS_SYMLINKAT:
		u.makes = true
	case syscall.SYS_LINK, syscall.SYS_LINKAT:
		u.makes = path == 1
	case syscall.SYS_UNLINK, syscall.SYS_UNLINKAT, syscall.SYS_RMDIR, syscall.SYS_RENAME, syscall.SYS_RENAMEAT, sysRenameat2:
		u.makes, u.removes = path == 1, true
	}
	return u
}

// opening returns what a call does that opens a file with these flags.
func opening(flags uint64) use {
	const pathOnly, fresh = 0x200000, syscall.O_CREAT | syscall.O_EXCL
	u := use{id: effectiveID, makes: flags&syscall.O_CREAT != 0}
	if flags&pathOnly != 0 || flags&fresh == fresh {
		return u
	}
	if flags&syscall.O_ACCMODE != syscall.O_WRONLY {
		u.wants = mayRead
	}
	if flags&(syscall.O_ACCMODE|syscall.O_TRUNC) != 0 {
		u.wants |= mayWrite
	}
	return u
}

// isFixed reports whether the host sees a real path, and only by mounts that cannot be written to.
func (h *host) isFixed(real string) (fixed bool) {
	for _, m := range h.Mounts {
		if _, in := below(real, m.Dir); in && m.Dir != h.Dir {
			if fixed = m.Fixed; !fixed {
				break
			}
		}
	}
	return fixed
}

// refuses returns why a process may not use a place so; 0: it may.
func (r *root) refuses(p *process, at place, u use) int64 {
	if (u.wants&mayWrite != 0 || u.makes || u.removes) && r.h.isFixed(at.real) {
		if _, is := r.guard(at.seen); is && u.wants&mayWrite != 0 || !is && u.makes || u.removes {
			return -int64(syscall.EROFS)
		}
	}
	w := p.ids.as(u.id)
	if w.uid == 0 || !filepath.IsAbs(at.seen) || strings.HasPrefix(at.seen, "/proc/") {
		return 0
	}
	if !r.reaches(w, at) {
		return eacces
	}
	if u.wants == 0 && !u.makes && !u.removes {
		return 0
	}
	file, is := r.guard(at.seen)
	if !w.may(file, u.wants) {
		return eacces
	}
	if is && u.removes || !is && u.makes {
		switch dir, _ := r.guard(filepath.Dir(at.seen)); {
		case !w.may(dir, mayWrite):
			return eacces
		case dir.mode&syscall.S_ISVTX != 0 && file.mode != 0 && w.uid != file.uid && w.uid != dir.uid:
			return eperm
		}
	}
	return 0
}

// refused returns why a thread may not make a call whose paths were placed; 0: it may.
func (t *thread) refused(nr uint64, a args) int64 {
	for i, at := range t.places {
		if at.seen != "" {
			if why := t.p.host.root.refuses(t.p, at, useOf(nr, a, i)); why != 0 {
				return why
			}
		}
	}
	return 0
}

// executed makes a process who its new program's file says.
func (id *ids) executed(file owner) {
	if file.mode&syscall.S_ISUID != 0 {
		id.uid[effectiveID] = file.uid
	}
	if file.mode&syscall.S_ISGID != 0 {
		id.gid[effectiveID] = file.gid
	}
	id.uid[savedID], id.gid[savedID] = id.uid[effectiveID], id.gid[effectiveID]
}

// chroot has the absolute paths of a process begin at a directory. Only hosts with an image have a user who may.
func chroot(_ *Machine, t *thread, _ args) {
	var st syscall.Stat_t
	switch to := t.places[0]; {
	case t.p.host.root == nil || !t.p.ids.isRoot():
		t.ret = eperm
	case syscall.Stat(to.real, &st) != nil:
		t.ret = enoent
	case st.Mode&syscall.S_IFMT != syscall.S_IFDIR:
		t.ret = -int64(syscall.ENOTDIR)
	default:
		t.p.top = strings.TrimSuffix(to.seen, "/")
	}
}

// seen is host.seen for a process that may have changed its root.
func (p *process) seen(real string) string {
	seen := p.host.seen(real)
	if rest, in := below(seen, p.top); in && p.top != "" {
		return "/" + strings.TrimPrefix(rest, "/")
	}
	return seen
}

// walk goes along a path that a thread gives with a directory's descriptor. From is where it begins.
func (r *root) walk(t *thread, dir int32, name string, follow bool) (to overlay.Place, from string) {
	from = r.start(t, dir, name)
	return r.WalkIn(t.p.top, from+"/"+name, follow), from
}
