// Package operate does small programs of file operations, on simulated hosts and on real disks.
package operate

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// operations are what a program consists of. The first argument is a file's path, the other another path or what is
// written. What is not there is left out.
var operations = map[string]func(path, other string) error{
	"append":  func(path, text string) error { return write(path, text, os.O_APPEND) },
	"replace": func(path, text string) error { return write(path, text, os.O_TRUNC) },
	"over":    func(path, text string) error { return write(path, text, 0) },
	"apart":   apart,
	"close":   func(path, _ string) error { return os.Chmod(path, closed) },
	"cut":     func(path, _ string) error { return os.Truncate(path, 1000) },
	"sync":    func(path, _ string) error { return open(path, (*os.File).Sync) },
	"data": func(path, _ string) error {
		return open(path, func(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) })
	},
	"rename": os.Rename,
	"link":   os.Link,
	"remove": func(path, _ string) error { return os.Remove(path) },
	"mkdir":  func(path, _ string) error { return os.Mkdir(path, 0o755) },

	// What the kernel may do by itself at any time: write what a file has, or one page of it, and commit the journal.
	"flush": func(path, page string) error {
		return open(path, func(f *os.File) error { return writeBack(f, page) })
	},
	"commit": func(path, _ string) error {
		return errors.Join(write(path, "x1", os.O_TRUNC), open(path, (*os.File).Sync))
	},
}

// Other is the name of a file that is no part of a program.
const Other = "other"

// writeBack writes the page with a number to the disk; without one, all pages.
func writeBack(f *os.File, page string) error {
	const wait, start, end = 1, 2, 4
	var from, n int64
	if number, err := strconv.ParseInt(page, 10, 64); err == nil {
		from, n = number*4096, 4096
	}
	return syscall.SyncFileRange(int(f.Fd()), from, n, wait|start|end)
}

// closed is the mode of a file that others may not read.
const closed = 0o600

// apart appends to a file, and leaves a hole of a page before that.
func apart(path, text string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	return writeAt(path, text, 0, info.Size()+4096)
}

// open does something with a file.
func open(path string, do func(*os.File) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(do(f), f.Close())
}

// write writes a letter so many times, as in x100.
func write(path, text string, flags int) error { return writeAt(path, text, flags, 0) }

func writeAt(path, text string, flags int, at int64) error {
	n := 0
	if _, err := fmt.Sscan(text[1:], &n); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|flags, 0o644)
	if err != nil {
		return err
	}
	if _, err = f.Seek(at, io.SeekStart); err == nil {
		_, err = f.WriteString(strings.Repeat(text[:1], n))
	}
	return errors.Join(err, f.Close())
}

// Do does a program in a directory, as in "append a x100,rename a b".
func Do(dir, program string) error {
	for _, one := range strings.Split(program, ",") {
		f := append(strings.Fields(one), "", "")
		path, other := filepath.Join(dir, f[1]), f[2]
		if f[0] == "rename" || f[0] == "link" {
			other = filepath.Join(dir, other)
		}
		err := operations[f[0]](path, other)
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("%s: %w", one, err)
		}
	}
	return nil
}

// Left describes the files in a directory, as in "a:x100y20 d/". Zeros are "-", and "!" follows the name of a closed file.
func Left(dir string) (string, error) {
	var all []string
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		name := strings.TrimPrefix(path, dir+"/")
		switch {
		case err != nil:
			return err
		case name == "lost+found":
			return fs.SkipDir
		case name == Other || path == dir:
		case e.IsDir():
			all = append(all, name+"/")
		default:
			text, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			if info, err := e.Info(); err == nil && info.Mode() == closed {
				name += "!"
			}
			all = append(all, name+":"+lengths(text))
		}
		return nil
	})
	return strings.Join(all, " "), err
}

func lengths(text []byte) (s string) {
	for len(text) > 0 {
		n := 1
		for n < len(text) && text[n] == text[0] {
			n++
		}
		letter := string(text[:1])
		if text[0] == 0 {
			letter = "-"
		}
		s, text = s+fmt.Sprint(letter, n), text[n:]
	}
	return s
}

// Clear removes all files in a directory.
func Clear(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.Name() != "lost+found" {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	return err
}
