package cmd

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/internal/system"
	"golang.org/x/sys/unix"
)

// sharedRoom is the directory with what services share, beside those of the hosts.
const sharedRoom = ".shared"

// sharedDir is a directory that several services see: a volume, or a copy of one of this machine.
type sharedDir struct {
	dir      string
	services []string
	written  bool                 // one of them may write to it
	owners   map[string]sim.Owner // of its files, by their paths in it
}

// sharedDirs makes the directories that services share, by the name of the volume or by what is copied. Each service
// has an image.
func sharedDirs(room string, all *system.System, images []*nodeImage) (map[string]*sharedDir, error) {
	found := map[string]*sharedDir{}
	for _, s := range all.Services {
		for _, m := range s.Mounts {
			if m.Volume == "" && (m.From == "" || !isDirectory(m.From)) {
				continue
			}
			d := found[m.Volume+m.From]
			if d == nil {
				d = new(sharedDir)
				found[m.Volume+m.From] = d
			}
			if d.written = d.written || !m.Fixed; !slices.Contains(d.services, s.Name) {
				d.services = append(d.services, s.Name)
			}
		}
	}
	maps.DeleteFunc(found, func(_ string, d *sharedDir) bool { return len(d.services) == 1 })
	for n, source := range slices.Sorted(maps.Keys(found)) {
		d := found[source]
		d.dir = filepath.Join(room, strconv.Itoa(n))
		if err := errors.Join(os.MkdirAll(room, 0o755), d.begin(source, all, images)); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// begin writes what the directory has at first. A volume has what the first image has there that has anything.
func (d *sharedDir) begin(source string, all *system.System, images []*nodeImage) (err error) {
	if filepath.IsAbs(source) {
		d.owners, err = fill(d.dir, system.Mount{From: source})
		return err
	}
	for i, s := range all.Services {
		for _, m := range s.Mounts {
			at := images[i].Place(m.Target)
			if entries, _ := os.ReadDir(images[i].Root + at); m.Volume == source && len(entries) > 0 {
				return d.copyOf(images[i], at)
			}
		}
	}
	for i, s := range all.Services { // an empty directory gives its owner
		for _, m := range s.Mounts {
			if at := images[i].Place(m.Target); m.Volume == source && images[i].has(at) {
				return d.copyOf(images[i], at)
			}
		}
	}
	d.owners, err = fill(d.dir, system.Mount{Volume: source})
	return err
}

// copyOf fills the directory with what an image has at a path.
func (d *sharedDir) copyOf(i *nodeImage, at string) (err error) {
	d.owners, err = fill(d.dir, system.Mount{From: i.Root + at})
	for rest, o := range d.owners {
		d.owners[rest] = sim.Owner{Mode: o.Mode} // the real files are those of who has unpacked them
		if o, ok := i.Owners[at+rest]; ok {
			d.owners[rest] = sim.Owner(o)
		}
	}
	return err
}

// fill writes what a mount has at first, and returns whose its files are: copies are whose the originals are, as in a
// container, and the rest is root's.
func fill(to string, m system.Mount) (owners map[string]sim.Owner, err error) {
	own := sim.Owner{Mode: syscall.S_IFDIR | 0o755}
	switch {
	case m.Memory:
		own.Mode = syscall.S_IFDIR | syscall.S_ISVTX | 0o777
		fallthrough
	case m.Volume != "" || m.From != "" && !exists(m.From):
		err = os.Mkdir(to, 0o755)
	case m.From == "":
		own.Mode = syscall.S_IFREG | m.Mode
		err = os.WriteFile(to, m.Text, fs.FileMode(m.Mode)|0o600)
	case isDirectory(m.From):
		err = os.CopyFS(to, os.DirFS(m.From))
	default:
		var b []byte
		if b, err = os.ReadFile(m.From); err == nil {
			err = os.WriteFile(to, b, 0o600)
		}
	}
	owners = map[string]sim.Owner{"": own}
	return owners, errors.Join(err, restoreModes(m.From, to, owners))
}

// isDirectory reports whether a service gets a directory if it binds a path: as in Docker also where nothing is.
func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist) || err == nil && info.IsDir()
}

// restoreModes gives copied files the permissions of the original ones, if there are any, and all of them the time at which machines
// begin: what is younger than its host's programs would be taken for theirs, and a run would depend on when it was copied.
// It adds to owners whose the original ones are.
func restoreModes(from, to string, owners map[string]sim.Owner) error {
	at, err := unix.TimeToTimespec(sim.Epoch)
	if err != nil {
		return err
	}
	return filepath.WalkDir(to, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rest := strings.TrimPrefix(path, to)
		var st unix.Stat_t
		if from != "" && unix.Stat(from+rest, &st) == nil && d.Type()&fs.ModeSymlink == 0 {
			owners[rest] = sim.Owner{UID: st.Uid, GID: st.Gid, Mode: uint32(st.Mode)}
			own := fs.FileMode(0o600)
			if d.IsDir() {
				own = 0o700
			}
			err = os.Chmod(path, fs.FileMode(st.Mode).Perm()|own)
		}
		return errors.Join(err, unix.UtimesNanoAt(unix.AT_FDCWD, path, []unix.Timespec{at, at}, unix.AT_SYMLINK_NOFOLLOW))
	})
}
