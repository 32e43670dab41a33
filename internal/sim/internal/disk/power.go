//go:build linux && amd64

package disk

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// writeBack is after how long the kernel writes unsynced data by itself.
const writeBack = 30 * time.Second

// early is how rarely a program that is not simulated has synced something between the last commit and a power cut.
// The journal then has how large files are, and the disk not yet what is in them: most servers find zeros at the end of
// their log hard to bear, and databases have machines for themselves.
const early = 32

// Loss is what a power cut has taken.
type Loss struct {
	Writes  int            // of files
	Bytes   int            // of these
	Torn    int            // writes that were lost from some sector on
	Entries int            // changes of directories
	Files   map[string]int // bytes by the file's name
}

// Cut takes back what was not synced, after all programs have ended: for each file all writes after some point, part of
// the one before, any of the pages that were overwritten, or any extents that are new; and the last changes of directories.
func (d *Disk) Cut(now int64, chance *rand.Rand) (loss Loss, err error) {
	d.cuts++
	n, committed := d.lastCommit(now, chance)
	d.commitTo(n, committed)
	for _, f := range d.order {
		err = errors.Join(err, f.reveal(now, chance), f.takeBack(now-int64(writeBack), committed, chance, &loss))
	}
	for i := len(d.entries) - 1; i >= 0; i-- {
		if d.undo(d.entries[i]) != nil {
			continue // what it was about is gone since, with its directory
		}
		loss.Entries++
	}
	d.entries, d.saved = nil, nil
	d.durable = d.ends() + 1
	return loss, err
}

// lastCommit draws when the journal was committed last before a power cut, and returns how many changes of directories
// were in it: any number of them, as if that had been just before the next one. Files that were cut off, or rewritten, change
// with it as well.
func (d *Disk) lastCommit(now int64, chance *rand.Rand) (n int, at int64) {
	times := []int64{d.committed}
	for _, e := range d.entries {
		times = append(times, e.at-1, e.at)
	}
	for _, f := range d.saved {
		times = append(times, f.closed)
	}
	for _, f := range d.order {
		for _, w := range f.writes {
			if w.Truncated {
				times = append(times, w.At)
			}
		}
	}
	if chance.IntN(early) == 0 {
		times = append(times, now)
		for _, f := range d.order {
			for _, w := range f.writes {
				times = append(times, w.At)
			}
		}
	}
	slices.Sort(times)
	times = slices.Compact(times)
	at = times[chance.IntN(len(times))]
	for n < len(d.entries) && d.entries[n].at <= at {
		n++
	}
	return n, at
}

// takeBack undoes what was written to a file last. The kernel has written back by
// itself what is older than since. What made the file larger after the last commit is lost.
func (f *File) takeBack(since, committed int64, chance *rand.Rand, loss *Loss) error {
	lost := f.counter(loss)
	if err := f.scatter(since, chance, lost); err != nil {
		return err
	}
	keep := f.writtenBack(since)
	for i, w := range f.writes { // the journal has how large it was made
		if w.Truncated && w.whole == 0 && w.At <= committed {
			keep = max(keep, i+1)
		}
	}
	old, most := keep, keep
	for most < len(f.writes) && (f.writes[most].At <= committed || !f.writes[most].grows) {
		most++
	}
	if most > keep {
		keep += chance.IntN(most - keep + 1)
		for keep > old && keep < len(f.writes) && f.writes[keep].whole > 0 && f.writes[keep].whole == f.writes[keep-1].whole {
			keep--
		}
	}
	last := Write{whole: 1}
	if keep > old {
		last = f.writes[keep-1]
	}
	size, gaps := f.sizeOf(keep, committed), drawGaps(f.writes[old:keep], chance)
	f.keep(keep)
	for _, w := range slices.Backward(f.writes) {
		if err := f.restore(w); err != nil {
			return fmt.Errorf("take back what was not synced: %w", err)
		}
		lost(w)
	}
	if err := errors.Join(f.grow(size), f.leaveOut(gaps, lost)); err != nil {
		return fmt.Errorf("take back what was not synced: %w", err)
	}
	if last.whole == 0 && !last.failed && !last.grows && chance.IntN(2) == 0 && f.tear(chance, last) {
		loss.Torn++
	}
	f.writes = nil
	f.rest()
	return nil
}

// writtenBack returns how many of the writes are older than since.
func (f *File) writtenBack(since int64) (n int) {
	for n < len(f.writes) && f.writes[n].At < since {
		n++
	}
	return n
}

// counter returns a function that adds a write, or a part of one, to a loss.
func (f *File) counter(loss *Loss) func(Write) {
	if len(f.writes) == 0 || !f.hasName() { // what is open and has no name is gone anyway
		return func(Write) {}
	}
	if loss.Files == nil {
		loss.Files = map[string]int{}
	}
	counted := map[int]bool{}
	return func(w Write) {
		if !counted[w.seq] {
			counted[w.seq] = true
			loss.Writes++
		}
		loss.Bytes += int(w.N)
		loss.Files[strings.TrimPrefix(filepath.Base(f.name), "/")] += int(w.N)
	}
}

// hasName reports whether any path leads to the file.
func (f *File) hasName() bool {
	var st syscall.Stat_t
	return syscall.Fstat(int(f.real.Fd()), &st) != nil || st.Nlink > 0
}

// sizeOf returns how large a file is to the journal if its first n writes were written back. What was added to a block
// that it had is in its size as soon as that is committed. 0: as large as they made it.
func (f *File) sizeOf(n int, committed int64) (size int64) {
	if n == len(f.writes) || f.writes[n].Size%Block == 0 {
		return 0
	}
	end := roundUp(f.writes[n].Size)
	for _, w := range f.writes[n:] {
		if w.Truncated || w.failed || w.whole != 0 || w.At > committed || w.Off >= end {
			break
		}
		size = max(size, min(w.Off+w.N, end))
	}
	return size
}

// grow makes a file at least as large, with zeros at its end.
func (f *File) grow(size int64) error {
	if size == 0 {
		return nil
	}
	is, err := f.Size()
	if err != nil || is >= size {
		return err
	}
	return f.real.Truncate(size)
}

// restore undoes a write.
func (f *File) restore(w Write) error {
	if _, err := f.real.WriteAt(w.old, w.Off); err != nil {
		return err
	}
	return f.real.Truncate(w.Size)
}

// tear takes back what a write left behind some sector.
func (f *File) tear(chance *rand.Rand, w Write) bool {
	if w.Truncated || w.N <= Sector {
		return false
	}
	at := (w.Off/Sector + 1 + chance.Int64N(w.N/Sector)) * Sector
	cut, end := at-w.Off, w.Off+w.N
	if at >= end {
		return false
	}
	if cut < int64(len(w.old)) {
		if _, err := f.real.WriteAt(w.old[cut:], at); err != nil {
			return false
		}
	}
	if end > w.Size {
		return f.real.Truncate(max(w.Size, at)) == nil
	}
	return true
}
