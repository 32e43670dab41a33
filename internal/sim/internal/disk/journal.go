//go:build linux && amd64

package disk

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// A disk's journal has what became of directories and of the sizes, owners and modes of files, as ext4's has: in order, and together
// with all else that changed until the next commit. It is committed every five seconds, and by the sync of a file that
// changed in it. What no commit has is lost with the power.

// commitEvery is how long after its first change a transaction of the journal is committed.
const commitEvery = 5 * time.Second

// Entry is a change of a directory, or of a file's owner or mode. To undo it, a file that is gone is kept under another name.
type Entry struct {
	Made string // path that is new; empty: none
	Gone string // path of what was there before; empty: none
	Kept string // where that is kept; empty: it was a directory
	From string // path that the new one had before a rename; empty: it is new altogether

	at    int64   // when
	tx    int     // number of its transaction
	about []Inode // the file, and the directories that it is and was in

	restore func() // gives a file its owner and mode back; nil: a directory has changed
}

// EnterAttributes adds a change of a file's owner or mode to the journal, which restore undoes. The zero inode stands
// for a file that may get another one, so that the fsync of any file commits the change.
func (d *Disk) EnterAttributes(file Inode, restore func(), now int64) {
	d.entries = append(d.entries, Entry{at: now, tx: d.joins(now), about: []Inode{file}, restore: restore})
}

// Enter adds a change of a directory to the journal, which has just been made.
func (d *Disk) Enter(e Entry, now int64) {
	e.at, e.tx = now, d.joins(now)
	e.about = At(e.Made)
	for _, path := range []string{e.Made, e.From, e.Gone} {
		if path != "" {
			e.about = append(e.about, At(filepath.Dir(path))...)
		}
	}
	d.entries = append(d.entries, e)
	var st syscall.Stat_t
	if e.From != "" && e.Gone != "" && syscall.Stat(e.Made, &st) == nil {
		if f := d.files[InodeOf(&st)]; f != nil { // what takes another's place is written back first
			f.durable(f.seq)
		}
	}
}

// Keep gives a file that is about to go a second name, which it returns, so that a power cut can bring it back. It is
// empty for a directory, and if there is no file.
func (d *Disk) Keep(path string) string {
	if info, err := os.Lstat(path); err != nil || info.IsDir() {
		return ""
	}
	kept := d.Name()
	if os.Link(path, kept) != nil {
		return "" // another file system: it is gone at once
	}
	return kept
}

func (d *Disk) undo(e Entry) error {
	var errs []error
	switch {
	case e.restore != nil:
		e.restore()
	case e.From != "":
		errs = append(errs, os.Rename(e.Made, e.From))
	case e.Made != "":
		number := LastName(e.Made)
		err := os.Remove(e.Made)
		if err == nil {
			d.Gone(number)
		}
		errs = append(errs, err)
	}
	switch {
	case e.Gone != "" && e.Kept != "":
		errs = append(errs, os.Rename(e.Kept, e.Gone))
	case e.Gone != "":
		errs = append(errs, os.Mkdir(e.Gone, 0o755))
	}
	return errors.Join(errs...)
}

// Forget removes what is kept for a change of a directory that is durable, or was not made.
func (d *Disk) Forget(e Entry) {
	if e.Kept != "" {
		number := LastName(e.Kept)
		_ = os.Remove(e.Kept) // what is left goes with the host's directory
		d.Gone(number)
	}
}

// joins returns the number of the running transaction, which something joins.
func (d *Disk) joins(now int64) int {
	if !d.runs {
		d.runs = true
		tx, at := d.tx, now+int64(commitEvery)
		d.Later(at, func(now int64) {
			if d.tx == tx && d.runs {
				d.commit(d.ends(), now)
			}
		})
	}
	return d.tx
}

// ends has what comes join another transaction, and returns the number of the one that ends.
func (d *Disk) ends() int {
	d.tx, d.runs = d.tx+1, false
	return d.tx - 1
}

// commit makes durable what joined transactions up to a number, and what files have that were closed by then.
func (d *Disk) commit(tx int, at int64) {
	n := 0
	for n < len(d.entries) && d.entries[n].tx <= tx {
		n++
	}
	d.commitTo(n, at)
	if d.durable = max(d.durable, tx+1); at != math.MaxInt64 { // else nothing is left that it matters for
		d.committed = max(d.committed, at)
	}
}

// commitTo makes the first n changes of directories durable, and what files have that were closed by some time.
func (d *Disk) commitTo(n int, at int64) {
	for _, e := range d.entries[:n] {
		d.Forget(e)
	}
	d.entries = d.entries[n:]
	later := d.saved[:0]
	for _, f := range d.saved {
		if f.closed > at {
			later = append(later, f)
		} else {
			f.durable(f.written)
		}
	}
	d.saved = later
	d.flush(at, true)
}

// changedIn returns the transaction that a sync of a file has to commit; -1: none.
func (d *Disk) changedIn(file Inode, f *File, dataOnly bool, now int64) int {
	tx := -1
	if f != nil {
		if tx = f.sized; !dataOnly {
			tx = max(tx, f.stamped)
		}
		if slices.ContainsFunc(f.writes, func(w Write) bool { return w.grows }) {
			tx = d.joins(now) // which the blocks do now
		}
	}
	for _, e := range d.entries {
		if e.isSyncedWith(file, dataOnly) {
			tx = max(tx, e.tx)
		}
	}
	if tx < d.durable {
		return -1
	}
	return tx
}

// isSyncedWith reports whether the sync of a file has to commit the change.
func (e Entry) isSyncedWith(file Inode, dataOnly bool) bool {
	if e.restore != nil {
		return !dataOnly && (e.about[0] == file || e.about[0] == Inode{})
	}
	renamed := e.From != "" && len(e.about) > 0 && e.about[0] == file
	return slices.Contains(e.about, file) && !(dataOnly && renamed)
}
