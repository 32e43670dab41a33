//go:build linux && amd64

package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/fallacy-dev/fallacy/internal/sim/internal/disk"
)

// What is wrong with a host's disk is in host.faults, and what comes of that is in this file. What a power cut leaves is in
// package disk.

// writeFails returns the error with which a write to a file fails; 0: it does not.
func (m *Machine) writeFails(t *thread, f *disk.File, c writeCall) int64 {
	switch {
	case t.on.faults.Full && !t.hasRoom(f, c):
		return enospc
	case m.hits(t.on.faults.Errors):
		return eio
	}
	return 0
}

// writesMayFail reports whether writes may fail. If not, programs make some of them without a stop.
func (h *host) writesMayFail() bool { return h.faults.Full || h.faults.Errors > 0 }

// isFull reports whether there is no room for new files.
func (h *host) isFull() bool { return h.faults.Full }

// syncFails returns the error with which a sync fails; 0: it does not. What was written to the file before, if anything is
// known of it, is lost then.
func (m *Machine) syncFails(h *host, f *disk.File) int64 {
	if !m.hits(h.faults.Errors) {
		return 0
	}
	if f != nil {
		f.Fail()
	}
	return eio
}

// syncing draws how long a sync takes. What a fault adds has no tail: it would outlast the fault by
// half a minute.
func (m *Machine) syncing(h *host) int64 {
	took := m.long(int64(m.opts.Timing.Sync)) + m.even(int64(h.faults.Slow))
	m.drew(h, Draw{Of: DrawnSync, Took: time.Duration(took), Usual: m.opts.Timing.Sync})
	return took
}

// hasRoom reports whether a call can write to a file though the disk is full. It can always be cut off.
func (t *thread) hasRoom(f *disk.File, c writeCall) bool {
	size, err := f.Size()
	if err != nil {
		return false
	}
	switch c.nr {
	case syscall.SYS_FTRUNCATE:
		return true
	case syscall.SYS_FALLOCATE:
		return false
	}
	w := writeOf(t, c, size, 0)
	return f.HasRoom(w.Off, w.N)
}

// flipped is how messages and plans name a flipped bit: its place in the byte, the byte, and
// the file, which follows.
const flipped = "bit %d of byte %d of "

// flip flips a bit of a file below dir, and says which: the one that is named so, or a random one.
func (m *Machine) flip(h *host, dir, named string) (string, error) {
	if named != "" {
		var at int64
		var bit int
		_, err := fmt.Sscanf(named, flipped, &bit, &at)
		name := strings.TrimPrefix(named, fmt.Sprintf(flipped, bit, at))
		if err != nil || bit < 0 || bit > 7 || !filepath.IsLocal(name) {
			return "", fmt.Errorf("%q names no bit: write it as in %q", named, fmt.Sprintf(flipped, 3, 812)+"data/log")
		}
		return named, flipBit(filepath.Join(dir, name), at, bit)
	}
	type found struct {
		path string
		size int64
	}
	var all []found
	total := int64(0)
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		info, err := d.Info()
		if err == nil && info.Size() > 0 {
			all = append(all, found{path, info.Size()})
			total += info.Size()
		}
		return err
	})
	if err != nil {
		return "", err
	}
	if total == 0 {
		return "", fmt.Errorf("%s has written nothing that a bit could flip in", h.Name)
	}
	at := m.chance.Int64N(total)
	for _, f := range all {
		if at >= f.size {
			at -= f.size
			continue
		}
		bit := m.chance.IntN(8)
		name, err := filepath.Rel(dir, f.path)
		return fmt.Sprintf(flipped, bit, at) + name, errors.Join(err, flipBit(f.path, at, bit))
	}
	return "", nil
}

func flipBit(path string, at int64, bit int) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	var b [1]byte
	if _, err = f.ReadAt(b[:], at); err == nil {
		b[0] ^= 1 << bit
		_, err = f.WriteAt(b[:], at)
	}
	return errors.Join(err, f.Close())
}
