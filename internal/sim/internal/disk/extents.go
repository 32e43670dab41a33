//go:build linux && amd64

package disk

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// Ext4 writes new blocks back in extents, and an extent reads as zeros until all of it is on the disk. So a log that only grows
// is lost from some point on. But extents reach the disk in any order: where a program has left a hole, or has written more than
// an extent holds, a later part of the file may be there without an earlier one.

// extentMost is how much ext4 writes back as one extent at most.
const extentMost = 2048 * Block

// extent is a part of a file, in whole blocks.
type extent struct{ from, to int64 }

// newExtents returns the extents of the blocks that writes have added to a file, in order. It returns none if the file was
// truncated among them, or if they are written back as one.
func newExtents(writes []Write) (all []extent) {
	var parts []extent
	for _, w := range writes {
		if w.Truncated || w.failed || w.whole != 0 {
			return nil
		}
		if e := (extent{max(w.Off&^(Block-1), roundUp(writes[0].blank)), roundUp(w.Off + w.N)}); e.from < e.to {
			parts = append(parts, e)
		}
	}
	slices.SortFunc(parts, func(a, b extent) int { return cmp.Compare(a.from, b.from) })
	for _, e := range parts {
		if len(all) == 0 || e.from > all[len(all)-1].to {
			all = append(all, extent{e.from, e.from})
		}
		for last := &all[len(all)-1]; last.to < e.to; last = &all[len(all)-1] {
			if last.to = min(e.to, last.from+extentMost); last.to < e.to {
				all = append(all, extent{last.to, last.to})
			}
		}
	}
	return all
}

func roundUp(n int64) int64 { return (n + Block - 1) &^ (Block - 1) }

// drawGaps returns the parts of writes that are lost though the last of their extents is not.
func drawGaps(writes []Write, chance *rand.Rand) (gaps []Write) {
	all := newExtents(writes)
	for _, e := range all[:max(0, len(all)-1)] {
		if chance.IntN(2) == 0 {
			continue
		}
		for _, w := range writes {
			if from, to := max(w.Off, e.from), min(w.Off+w.N, e.to); from < to {
				gaps = append(gaps, Write{Off: from, N: to - from, seq: w.seq})
			}
		}
	}
	return gaps
}

// leaveOut writes zeros in place of gaps.
func (f *File) leaveOut(gaps []Write, lost func(Write)) error {
	for _, w := range gaps {
		if _, err := f.real.WriteAt(make([]byte, w.N), w.Off); err != nil {
			return err
		}
		lost(w)
	}
	return nil
}
