//go:build linux && amd64

package sim

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/overlay"
)

// root is the file system of an image as one host has it.
type root struct {
	*overlay.Root
	m      *Machine
	h      *host
	owners map[inode]owner // of files, where the real disk does not have it
}

// devices are the real machine's that programs of an image find in place of its own.
var devices = []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty"}

func newRoot(m *Machine, h *host) (*root, error) {
	r, image := &root{m: m, h: h, owners: map[inode]owner{}}, resolved(h.Root.Dir)
	var mounts []overlay.Mount
	for _, m := range h.Mounts {
		mounts = append(mounts, overlay.Mount{At: m.At, Dir: m.Dir})
	}
	for _, name := range devices {
		mounts = append(mounts, overlay.Mount{At: name, Dir: name})
	}
	var err error
	if r.Root, err = overlay.New(image, h.Dir, mounts, h.seen, r.replaced); err != nil {
		return nil, err
	}
	for path, o := range h.Root.Owners {
		if err := r.give(image+path, o); err != nil {
			return nil, fmt.Errorf("look at %s of the image: %w", path, err)
		}
	}
	for _, m := range h.Mounts {
		for path, o := range m.Owners {
			if err := r.give(m.Dir+path, o); err != nil {
				return nil, fmt.Errorf("look at %s: %w", m.At+path, err)
			}
		}
	}
	return r, nil
}

// give notes whose a real file is at first.
func (r *root) give(real string, o Owner) error {
	var st syscall.Stat_t
	err := syscall.Lstat(real, &st)
	if err == nil {
		r.owners[inodeOf(&st)] = owner{o.UID, o.GID, o.Mode}
	}
	return err
}

// replaced has programs see the same file in what took its place.
func (r *root) replaced(was, is *syscall.Stat_t) {
	old, now := inodeOf(was), inodeOf(is)
	if r.m.inodes[old] != 0 {
		r.m.inodes[now] = r.m.inodes[old]
	}
	if all := r.m.notices[old]; len(all) > 0 {
		r.m.notices[now] = all
	}
	r.m.times[now] = r.m.stampOf(r, old, was.Mtim)
	o, known := r.owners[old]
	if !known {
		o = owner{0, 0, was.Mode}
	}
	r.owners[now] = o
}

// change prepares the host's own directory for a call that changes an entry in it, and returns the entry's real path.
func (r *root) change(seen string, nr uint64, how uint8) string {
	real, err := r.Change(seen, overlay.Change{
		Writes:  how&writes != 0,
		Moves:   slices.Contains([]uint64{syscall.SYS_RENAME, syscall.SYS_RENAMEAT, sysRenameat2}, nr),
		Removes: nr == syscall.SYS_RMDIR || nr == syscall.SYS_UNLINKAT,
	})
	if err != nil {
		r.m.fail(fmt.Errorf("change %s, which %s has from its image: %w", seen, r.h.Name, err))
	}
	return real
}
