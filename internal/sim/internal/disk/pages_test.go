//go:build linux && amd64

package disk

import (
	"strings"
	"testing"
)

// A store writes a record, and then a header that points to it. Only a sync in between keeps the header from being there alone.
func TestHeaderOvertakesItsRecordUnlessThatWasSynced(t *testing.T) {
	const size, seeds = 4 * page, 100
	dir := t.TempDir()
	for name, at := range map[string]int{"overwritten": 2 * page, "appended": size} {
		for _, synced := range []bool{false, true} {
			states := map[[2]bool]int{} // by whether header and record are there
			for seed := range uint64(seeds) {
				h := newHost(t, dir, seed)
				h.write("db", 0, size)
				h.sync("db", false)
				h.write("db", at, 100)
				if synced {
					h.sync("db", true)
				}
				h.write("db", 0, 100)
				whole := h.left()["db"]
				loss, err := h.disk.Cut(h.now, h.chance)
				h.must(err)
				left := h.left()
				if why := h.check(left); why != "" {
					t.Fatalf("%s, seed %d: %s", name, seed, why)
				}
				header := left["db"][:100] == whole[:100]
				record := strings.HasPrefix(left["db"][min(at, len(left["db"])):], whole[at:at+100])
				if want := map[bool]int{true: 0, false: 1}; loss.Writes != want[header]+want[record] || loss.Bytes != 100*loss.Writes {
					t.Errorf("%s, seed %d: header %v and record %v are there, and the loss is %+v", name, seed, header, record, loss)
				}
				states[[2]bool{header, record}]++
				h.clear()
			}
			if alone := states[[2]bool{true, false}]; synced && alone > 0 || !synced && alone < seeds/20 {
				t.Errorf("%s, synced %v: the header is there alone after %d of %d power cuts", name, synced, alone, seeds)
			}
		}
	}
}

// TestPowerCutsOfOverwrittenFiles is TestPowerCuts for what databases do: many writes to one large file, most of them in place.
func TestPowerCutsOfOverwrittenFiles(t *testing.T) {
	dir := t.TempDir()
	for seed := range uint64(powerCuts / 2) {
		h := newHost(t, dir, seed)
		h.write("a", 0, 5*page+h.chance.IntN(page))
		h.sync("a", false)
		for range 2 + h.chance.IntN(8) {
			switch size := len(h.files["a"].is().data); h.chance.IntN(12) {
			case 0:
				h.sync("a", true)
			case 1:
				h.truncate("a", size-h.chance.IntN(size/4))
			case 2, 3:
				h.write("a", size, 1+h.chance.IntN(page))
			default:
				h.write("a", h.chance.IntN(size), 1+h.chance.IntN(2*page))
			}
		}
		_, err := h.disk.Cut(h.now, h.chance)
		h.must(err)
		if why := h.check(h.left()); why != "" {
			t.Fatalf("seed %d: %s\n%s", seed, why, strings.Join(h.program, "\n"))
		}
		h.clear()
	}
}

// Ceph maps the gigabyte that it has for a disk, and writes to both ends of it.
func TestMappedFileWithHolesTakesLittleMemory(t *testing.T) {
	const far = 1 << 30
	h := newHost(t, t.TempDir(), 1)
	f := h.open("block", 0)
	f.Map(h.now)
	for _, at := range []int64{0, far} {
		_, err := f.WriteAt([]byte("synced"), at) // as through the mapping
		h.must(err)
	}
	h.disk.Sync(f.Inode(), f, true, h.now)()
	if len(f.image) != 2 || string(f.image.part(far, far+6)) != "synced" {
		t.Errorf("%d pages are kept, and the last is %q", len(f.image), f.image.part(far, far+6))
	}
	h.clear()
}

// MariaDB may write a page directly while it syncs the file, and then take the page for synced. On a real disk the next sync of
// its log makes up for that.
func TestDirectWritesAreDurableWithTheDisksCache(t *testing.T) {
	dir := t.TempDir()
	for name, c := range map[string]struct {
		at     int64
		direct bool
		then   func(h *host)
		kept   bool
	}{
		"nothing follows":               {0, true, func(*host) {}, false},
		"another file is synced":        {0, true, func(h *host) { h.write("log", 0, 9); h.sync("log", true) }, true},
		"the same for a usual write":    {0, false, func(h *host) { h.write("log", 0, 9); h.sync("log", true) }, false},
		"the same for a new block":      {page, true, func(h *host) { h.write("log", 0, 9); h.sync("log", true) }, false},
		"the journal has the new block": {page, true, func(h *host) { h.wait(2 * commitEvery) }, true},
	} {
		lost := false
		for seed := range uint64(20) {
			h := newHost(t, dir, seed)
			h.write("db", 0, page)
			h.write("log", 0, page)
			h.disk.SyncAll()
			f := h.open("db", 0)
			w := Write{At: h.now, Off: c.at, N: page, Size: page, Direct: c.direct}
			h.must(f.Prepare(&w))
			_, err := f.WriteAt([]byte(strings.Repeat("~", page)), w.Off)
			h.must(err)
			f.Done(w)
			c.then(h)
			_, err = h.disk.Cut(h.now, h.chance)
			h.must(err)
			lost = lost || strings.Count(h.left()["db"], "~") < page
			h.clear()
		}
		if lost == c.kept {
			t.Errorf("%s: lost is %v", name, lost)
		}
	}
}
