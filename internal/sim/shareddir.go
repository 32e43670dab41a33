//go:build linux && amd64

package sim

import (
	"cmp"
	"slices"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/disk"
)

// Hosts may share a directory, as containers of one machine share a volume: what one writes there the others see at once,
// and sockets with a path in it connect them.
//
// Such a directory is on a disk of its own, which loses its power with the last host on which anything runs. Containers
// that share one also share a kernel, and its memory has what they have written as long as one of them goes on. Were the
// writes of one host lost earlier, others that have read them would know of what never was, which happens on no machine.

// volume is a directory that hosts share.
type volume struct {
	disk  disk.Disk
	hosts []*host
}

// mountVolumes gives a new host the volumes that others have already, and makes the rest.
func (m *Machine) mountVolumes(h *host) {
	for i, mount := range h.Mounts {
		if !mount.Shared {
			continue
		}
		v := h.volumeAt(mount.Dir)
		for _, other := range m.hosts {
			v = cmp.Or(v, other.volumeAt(mount.Dir))
		}
		if v == nil {
			v = &volume{disk: m.newDisk(h, new(bool))}
			m.volumes = append(m.volumes, v)
		}
		h.volumes[i], v.hosts = v, append(v.hosts, h)
	}
}

// volumeAt returns the volume that a real path is in; nil if it is in none.
func (h *host) volumeAt(real string) *volume {
	for i, m := range h.Mounts {
		if _, in := below(real, m.Dir); in && m.Shared {
			return h.volumes[i]
		}
	}
	return nil
}

// shares reports whether a real path is in a directory that other hosts see as well.
func (h *host) shares(real string) bool { return h.volumeAt(real) != nil }

// diskAt returns the disk of a real path that is watched.
func (h *host) diskAt(real string) *disk.Disk {
	if v := h.volumeAt(real); v != nil {
		return &v.disk
	}
	return &h.disk
}

// disks returns a host's own disk, and those that it shares.
func (h *host) disks() []*disk.Disk {
	all := []*disk.Disk{&h.disk}
	for _, v := range h.m.volumes {
		if slices.Contains(v.hosts, h) {
			all = append(all, &v.disk)
		}
	}
	return all
}

// inUse reports whether a disk is shared by a host on which anything runs.
func (m *Machine) inUse(d *disk.Disk) bool {
	return slices.ContainsFunc(m.procs, func(p *process) bool { return slices.Contains(p.host.disks(), d) })
}

// note writes down whose a file is: for all hosts that see it.
func (r *root) note(real string, file inode, o owner) {
	if r.owners[file] = o; o.mode&syscall.S_IFMT == syscall.S_IFDIR {
		clear(r.m.passages)
	}
	if !r.h.shares(named(real)) {
		return
	}
	for _, h := range r.m.hosts {
		if h.root != nil {
			h.root.owners[file] = o
		}
	}
}

// neighbour returns the host on which somebody listens at the path of a socket: another than h, if they share its directory.
func (m *Machine) neighbour(h *host, at address) *host {
	if h.listener(at) != nil || !h.shares(at.path) {
		return h
	}
	for _, other := range m.hosts {
		if other.shares(at.path) && other.listener(at) != nil {
			return other
		}
	}
	return h
}
