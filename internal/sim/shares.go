//go:build linux && amd64

package sim

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

// ownFiles gives a copied process, whose original is p, files and memory of its own in place of what the two share.
func (m *Machine) ownFiles(c *room, p *process, pid int, in *injector, twin *thread) error {
	if cwd, err := os.Readlink(fmt.Sprintf("/proc/%d/cwd", pid)); err == nil && c.moved(cwd) != cwd {
		in.call(syscall.SYS_CHDIR, twin.says(c.moved(cwd)))
	}
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	if err != nil {
		return err
	}
	var opened []int
	for _, e := range entries {
		fd, _ := strconv.Atoi(e.Name()) // they are numbers
		if i := slices.IndexFunc(opened, func(o int) bool { return sameOpen(p.pid, o, fd) }); i >= 0 {
			flags, _ := (&thread{p: p}).opened(fd)
			in.call(syscall.SYS_DUP3, uint64(opened[i]), uint64(fd), uint64(flags)&syscall.O_CLOEXEC)
			continue
		}
		own, err := c.reopen(p, pid, fd, in, twin)
		if err != nil {
			return fmt.Errorf("copy its descriptor %d: %w", fd, err)
		}
		if own {
			opened = append(opened, fd)
		}
	}
	return errors.Join(in.err, c.ownMemory(p.pid, in, twin))
}

// says writes a path where a call of the copied program finds it.
func (t *thread) says(path string) uint64 {
	t.write(scratchPage, append([]byte(path), 0))
	return scratchPage
}

// openUnnamed as a flag has open make a file without a name in a directory: O_TMPFILE.
const openUnnamed = 0x410000

// reopen has a copied process open a file of its own, at the same place, with the same locks. It reports whether it did:
// what is neither a regular file nor a directory can be shared.
func (c *room) reopen(p *process, pid, fd int, in *injector, twin *thread) (bool, error) {
	var st syscall.Stat_t
	link := fmt.Sprintf("/proc/%d/fd/%d", pid, fd)
	if err := syscall.Stat(link, &st); err != nil {
		return false, err
	}
	if kind := st.Mode & syscall.S_IFMT; kind != syscall.S_IFREG && kind != syscall.S_IFDIR {
		return false, nil
	}
	path, _, err := c.copyOf(link, &st)
	if err != nil {
		return false, err
	}
	flags, pos := (&thread{p: p}).opened(fd)
	how := uint64(flags) &^ (syscall.O_CREAT | syscall.O_EXCL | syscall.O_TRUNC)
	if st.Mode&syscall.S_IFMT == syscall.S_IFREG {
		how &^= openUnnamed // it is there now
	}
	now := in.call(syscall.SYS_OPEN, twin.says(path), how)
	if pos != 0 {
		in.call(syscall.SYS_LSEEK, now, uint64(pos), 0)
	}
	in.call(syscall.SYS_DUP3, now, uint64(fd), uint64(flags)&syscall.O_CLOEXEC)
	in.call(syscall.SYS_CLOSE, now)
	return true, errors.Join(in.err, relock(p.pid, fd, in, twin))
}

// sameOpen reports whether two descriptors of a process share their place in a file.
func sameOpen(pid, a, b int) bool {
	order, e := compareOpen(pid, a, b)
	return e == 0 && order == 0 // [TryCopy] finds out whether the kernel tells
}

// compareOpen orders two descriptors of a process by what they stand for: see kcmp(2).
func compareOpen(pid, a, b int) (uintptr, syscall.Errno) {
	const sysKcmp, files = 312, 0
	order, _, e := syscall.RawSyscall6(sysKcmp, uintptr(pid), uintptr(pid), files, uintptr(a), uintptr(b), 0)
	return order, e
}

// relock locks what the original has locked of a file.
func relock(original, fd int, in *injector, twin *thread) error {
	info, err := os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/%d", original, fd))
	if err != nil {
		return err
	}
	for line := range bytes.Lines(info) {
		f := strings.Fields(string(line))
		if len(f) < 9 || f[0] != "lock:" { // lock: 1: FLOCK ADVISORY WRITE 359 00:13:11691 0 EOF
			continue
		}
		write := f[4] == "WRITE"
		if f[2] == "FLOCK" {
			how := uint64(syscall.LOCK_SH | syscall.LOCK_NB)
			if write {
				how = syscall.LOCK_EX | syscall.LOCK_NB
			}
			in.call(syscall.SYS_FLOCK, uint64(fd), how)
			continue
		}
		var lock syscall.Flock_t
		if write {
			lock.Type = syscall.F_WRLCK
		}
		lock.Start, _ = strconv.ParseInt(f[7], 10, 64) // the kernel writes numbers
		if end, err := strconv.ParseInt(f[8], 10, 64); err == nil {
			lock.Len = end - lock.Start + 1
		}
		twin.write(scratchPage, (*[unsafe.Sizeof(lock)]byte)(unsafe.Pointer(&lock))[:])
		cmd := uint64(setLockWait - 1)
		if f[2] == "OFDLCK" {
			cmd = setFileLockWait - 1
		}
		in.call(syscall.SYS_FCNTL, uint64(fd), cmd, scratchPage)
	}
	return in.err
}

// sharedPart is a part of a process's memory that others may share.
type sharedPart struct {
	start, end, offset uint64
	rights, name       string
	file               inode
	number             int64 // of a System V segment
}

// sharedParts lists them, but for the machine's own pages.
func sharedParts(pid int) (all []sharedPart, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	if err != nil {
		return nil, err
	}
	for line := range bytes.Lines(text) {
		var r sharedPart
		var major, minor uint64
		if n, _ := fmt.Sscanf(string(line), "%x-%x %s %x %x:%x %d %s", &r.start, &r.end, &r.rights, &r.offset, &major, &minor, &r.number, &r.name); n < 7 { // some have no name
			return nil, fmt.Errorf("the kernel describes memory with %q", line)
		}
		if r.rights[3] != 's' || r.start >= clockPage && r.start < uint64(fastEnd) {
			continue
		}
		r.file = inode{Device: major<<8&0xfff00 | minor&0xff | minor>>8<<20, Number: uint64(r.number)}
		all = append(all, r)
	}
	return all, nil
}

// ownMemory gives a copied process memory of its own, or its machine's, in place of what it shares with its original.
func (c *room) ownMemory(pid int, in *injector, twin *thread) error {
	all, err := sharedParts(pid)
	if err != nil {
		return err
	}
	for _, r := range all {
		if now, ok := c.segments[r.number]; ok && strings.HasPrefix(r.name, "/SYSV") {
			const replace, readOnly = 0o40000, 0o10000
			how := uint64(replace)
			if r.rights[1] != 'w' {
				how |= readOnly
			}
			in.call(syscall.SYS_SHMAT, uint64(now), r.start, how)
			continue
		}
		prot := uint64(0)
		for i, right := range "rwx" {
			if rune(r.rights[i]) == right {
				prot |= 1 << i
			}
		}
		how, path := uint64(syscall.O_RDWR), c.paths[r.file]
		if path != "" && prot&syscall.PROT_WRITE == 0 {
			how = syscall.O_RDONLY
		}
		if path == "" {
			if strings.HasPrefix(r.name, "/") && !strings.HasPrefix(r.name, "/dev/zero") && !strings.HasPrefix(r.name, "/memfd:") && !strings.HasPrefix(r.name, "/SYSV") && !strings.HasSuffix(strings.TrimSpace(r.name), "(deleted)") && c.unnamed[r.file] == 0 {
				continue // a file that was not copied: a library's, for example
			}
			fd, err := c.object(pid, r)
			if err != nil {
				return err
			}
			path = fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), fd)
		}
		fd := in.call(syscall.SYS_OPEN, twin.says(path), how)
		in.call(syscall.SYS_MMAP, r.start, r.end-r.start, prot, syscall.MAP_SHARED|syscall.MAP_FIXED, fd, r.offset)
		in.call(syscall.SYS_CLOSE, fd)
	}
	return in.err
}

// sharedPiece is a piece of memory that several programs may share.
type sharedPiece struct {
	file         inode
	offset, size uint64
}

// object returns a file of this process with a copy of memory that several programs may share, of which it
// adds the part that one of them has mapped.
func (c *room) object(pid int, r sharedPart) (int, error) {
	fd, ok := c.unnamed[r.file]
	if !ok {
		var err error
		if fd, err = memoryFile("shared"); err != nil {
			return 0, err
		}
		c.unnamed[r.file] = fd
	}
	var st syscall.Stat_t
	if err := syscall.Fstat(fd, &st); err != nil {
		return 0, err
	}
	size := int64(r.offset + r.end - r.start)
	if st.Size >= size {
		return fd, nil
	}
	if err := syscall.Ftruncate(fd, size); err != nil {
		return 0, err
	}
	mem, err := memoryOf(pid)
	if err != nil {
		return 0, err
	}
	defer mem.f.Close()
	const piece = 64 << 10
	b, none := make([]byte, piece), make([]byte, piece)
	for at := r.start; at < r.end; at += piece {
		p := sharedPiece{r.file, r.offset + at - r.start, min(piece, r.end-at)}
		if c.blank[p] {
			continue
		}
		n, _ := mem.f.ReadAt(b[:p.size], int64(at)) // what cannot be read is behind a file's end
		if bytes.Equal(b[:n], none[:n]) {
			c.blank[p] = true
		} else if _, err := syscall.Pwrite(fd, b[:n], int64(p.offset)); err != nil {
			return 0, err
		}
	}
	return fd, nil
}
