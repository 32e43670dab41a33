//go:build linux && amd64

package sim

import (
	"debug/elf"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/ptrace"
)

// Programs must see the same paths in every run: they hash them, and their collectors
// notice how long they are. So the names of directories that differ from run to run are
// translated on the way into the kernel, and back on the way out.

// scratchPage is where in a process translated paths are put for the kernel to read.
const (
	scratchPage = 0x6ff00000
	scratchSize = 1 << 20
)

// real translates an absolute path that a host's programs see. One that is real stays
// as it is: the kernel tells interpreters the real paths of their scripts.
func (h *host) real(path string) string {
	if h.root != nil {
		return h.root.Walk(path, true).Real
	}
	if h.seen(path) != path {
		return path
	}
	for _, m := range h.Mounts {
		if rest, ok := below(path, m.At); ok {
			return m.Dir + rest
		}
	}
	return path
}

// seen is the inverse of real.
func (h *host) seen(path string) string {
	if h.root != nil {
		if seen, ok := h.root.Seen(path); ok {
			return seen
		}
	}
	for _, m := range h.Mounts {
		if rest, ok := below(path, m.Dir); ok {
			return m.At + rest
		}
	}
	return path
}

// below returns what follows dir in path, if path is dir or below it.
func below(path, dir string) (rest string, ok bool) {
	rest, ok = strings.CutPrefix(path, dir)
	return rest, ok && (rest == "" || rest[0] == '/')
}

// path is the real path that a process means by one that it gives with a directory's descriptor.
func (t *thread) path(dir, at uint64) string {
	for _, p := range t.places {
		if p.at == at && at != 0 {
			return p.real
		}
	}
	return t.itsOwn(t.absolute(int32(dir), t.text(at)))
}

func (t *thread) absolute(dir int32, name string) string {
	if r := t.p.host.root; r != nil {
		to, _ := r.walk(t, dir, name, true)
		return to.Real
	}
	switch {
	case filepath.IsAbs(name):
		return t.p.host.real(name)
	case dir == atCWD:
		dir := fmt.Sprintf("/proc/%d/cwd", t.p.pid)
		if real, err := os.Readlink(dir); err == nil {
			return filepath.Join(real, name)
		}
		return dir + "/" + name
	}
	real, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", t.p.pid, dir))
	if err != nil {
		return name // the call fails as well
	}
	return filepath.Join(real, name)
}

// atCWD as a directory's descriptor is the working directory.
const atCWD = -100

// translate has the kernel read other paths than the program gave, and reports whether
// any is another. The registers have to be put back after the call: see restore.
func (t *thread) translate(nr uint64, a args) (changed bool) {
	c := known(nr)
	if len(c.paths) == 0 {
		return false
	}
	registers := [...]*uint64{&t.regs.Rdi, &t.regs.Rsi, &t.regs.Rdx, &t.regs.R10}
	for i, r := range registers {
		if !c.isPath(i) || a[i] == 0 {
			continue
		}
		given := t.text(a[i])
		path := t.fromProc(given)
		if !filepath.IsAbs(path) {
			if path = "/" + path; !t.fromTop(c, i, a) || t.p.host.real(path) == path {
				continue
			}
		}
		real := t.p.host.real(path)
		switch {
		case strings.HasPrefix(path, "/proc/") && !strings.HasPrefix(path, "/proc/self"):
			real = t.itsOwn(path)
		case nr == syscall.SYS_EXECVE && real != path:
			real = sameLength(real)
		}
		if real != given {
			t.toFullStop()
			at := scratchPage + uint64(i)*pathMax
			t.write(at, append([]byte(real), 0))
			*r, changed = at, true
		}
	}
	return changed
}

// fromTop reports whether a call's path begins at a descriptor of the topmost directory, from which careful programs
// such as rsync go down one by one: the real one does not have what is mounted on a host.
func (t *thread) fromTop(c *call, arg int, a args) bool {
	for _, p := range c.paths {
		if int(p.path) == arg && p.dir != noDir && int32(a[p.dir]) >= 0 {
			dir, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", t.p.pid, int32(a[p.dir])))
			return err == nil && dir == "/"
		}
	}
	return false
}

// sameLength returns a program's path with so many slashes that all have one length: the kernel puts it above the
// program's stack, and a run does not depend on where the machine's directory is. The path of a script
// stays as it is: see [thread.script].
func sameLength(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return path // the call says why
	}
	defer f.Close()
	var magic [4]byte
	if _, err := io.ReadFull(f, magic[:]); err != nil || string(magic[:]) != elf.ELFMAG {
		return path
	}
	return strings.Repeat("/", max(0, nameSize-len(path))) + path
}

// restore puts back what translate changed.
func (t *thread) restore(a args) {
	r := &t.regs
	r.Rdi, r.Rsi, r.Rdx, r.R10 = a[0], a[1], a[2], a[3]
	if !t.atEntry && !t.dead {
		ptrace.SetRegs(t.tid, r)
	}
}

// getcwd returns the working directory as the program sees it.
func getcwd(m *Machine, t *thread, a args) {
	if m.pass(t) <= 0 {
		return
	}
	path := append([]byte(t.p.seen(t.text(a[0]))), 0)
	if uint64(len(path)) > a[1] {
		t.result(-int64(syscall.ERANGE))
		return
	}
	t.write(a[0], path)
	t.result(int64(len(path)))
}

// readlink answers what the program's own file is with the path that it was run by, which is the
// same in every run, unless the program needs to know where it is.
func readlink(m *Machine, t *thread, a args) {
	at, into, room := a[0], a[1], a[2]
	if t.regs.Orig_rax == syscall.SYS_READLINKAT {
		at, into, room = a[1], a[2], a[3]
	}
	what := t.text(at)
	if t.p.host.root != nil {
		what = t.places[0].seen
	}
	if f := m.linked(t, what); f != nil { // the real kernel has another number for it
		b := []byte(m.label(f))
		b = b[:min(len(b), int(room))]
		t.write(into, b)
		t.result(int64(len(b)))
		return
	}
	answer := t.p.program
	asks := t.text(at) == "/proc/self/exe" && filepath.IsAbs(answer) && !besideLibraries(t.p.pid)
	if t.p.host.root != nil { // where the kernel may run a loader
		asks = t.places[0].seen == "/proc/self/exe" || t.places[0].seen == fmt.Sprintf("/proc/%d/exe", t.p.id)
	}
	if !asks {
		n := m.pass(t)
		if n <= 0 {
			return
		}
		b := make([]byte, n)
		t.read(into, b)
		real := string(b)
		if n == int64(room) && strings.HasPrefix(what, "/proc/") { // where a real path is cut depends on TMPDIR
			if whole, err := os.Readlink(t.itsOwn(what)); err == nil {
				real = whole
			}
		}
		if answer = t.p.host.seen(real); answer == real {
			return
		}
	}
	b := []byte(answer)
	b = b[:min(len(b), int(room))]
	t.write(into, b)
	t.result(int64(len(b)))
}

// linked returns the file that a link such as /proc/12/fd/3 leads to, if the machine answers for it. By these links ss and lsof
// find the owner of a socket.
func (m *Machine) linked(t *thread, path string) *file {
	rest, inProc := strings.CutPrefix(path, "/proc/")
	whose, number, ok := strings.Cut(rest, "/fd/")
	if !inProc || !ok {
		return nil
	}
	if p := m.processOf(t.p.host, whose); p != nil {
		t = &thread{p: p}
	} else if whose != "self" {
		return nil
	}
	return t.named("/proc/self/fd/" + number)
}

// besideLibraries reports whether a process runs a program that looks for its libraries from where
// its file is, as Java does.
func besideLibraries(pid int) bool {
	f, err := elf.Open(fmt.Sprintf("/proc/%d/exe", pid))
	if err != nil {
		return false
	}
	defer f.Close()
	for _, tag := range []elf.DynTag{elf.DT_RUNPATH, elf.DT_RPATH} {
		paths, err := f.DynString(tag)
		if err == nil && strings.Contains(strings.Join(paths, ":"), "$ORIGIN") {
			return true
		}
	}
	return false
}

// label is what /proc says of a file that the machine answers for.
func (m *Machine) label(f *file) string {
	if f.number == 0 {
		m.seen++
		if f.number = m.seen; f.kind == kindPipe && !f.unix && f.peer != nil {
			f.peer.number = f.number
		}
	}
	switch {
	case f.mode()&syscall.S_IFMT == syscall.S_IFIFO:
		return fmt.Sprintf("pipe:[%d]", f.number)
	case f.mode()&syscall.S_IFMT == syscall.S_IFSOCK:
		return fmt.Sprintf("socket:[%d]", f.number)
	case f.kind == kindEpoll:
		return "anon_inode:[eventpoll]"
	case f.kind == kindRandom:
		return "/dev/urandom"
	}
	return "anon_inode:[eventfd]"
}
