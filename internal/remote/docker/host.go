package docker

import (
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/shim"
)

// hostTree returns the files that the installed programs of a target need to run in a
// container.
func hostTree(target fallacy.Image) (*tree, error) {
	if len(target.Programs) == 0 {
		return nil, errors.New("--image host packs programs that are installed here, and the target names none: list them in its description, as in install: {programs: [sh]}")
	}
	t, l := newTree(), newLoader()
	t.mkdir("/tmp", fs.ModeSticky|0o777)
	t.mkdir("/root", 0o700)
	t.put("/etc/passwd", "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n", 0o644)
	t.put("/etc/group", "root:x:0:\nnogroup:x:65534:\n", 0o644)
	for _, name := range target.Programs {
		path, err := exec.LookPath(name)
		if err != nil {
			return nil, &notInstalledError{name}
		}
		if path, err = filepath.Abs(path); err != nil {
			return nil, err
		}
		path, dirs, err := runtimeOf(shim.Behind(path))
		if err != nil {
			return nil, err
		}
		for _, dir := range dirs {
			if err := t.addRuntime(l, dir); err != nil {
				return nil, fmt.Errorf("pack the libraries of %s: %w", name, err)
			}
		}
		end, err := t.follow(path)
		if err != nil {
			return nil, err
		}
		files, err := l.closure(end)
		if errors.Is(err, errNoELF) && name != target.Programs[0] { // a script without a first line, which a shell reads
			files, err = []string{end}, nil
		}
		if err != nil {
			return nil, fmt.Errorf("pack %s, as it is installed here: %w", name, err)
		}
		for _, f := range files {
			if err := t.add(f); err != nil {
				return nil, fmt.Errorf("pack %s, as it is installed here: %w", name, err)
			}
		}
		// Make the program available in PATH there, whatever directory it is installed in
		// here.
		if dir := filepath.Dir(path); name == filepath.Base(name) && !strings.Contains(":"+imagePath+":", ":"+dir+":") {
			t.parents("usr/local/bin/" + name)
			t.entries["usr/local/bin/"+name] = entry{mode: fs.ModeSymlink | 0o777, link: path}
		}
	}
	for _, f := range target.Files {
		if err := t.addWith(l, f); err != nil {
			return nil, fmt.Errorf("pack the target's other files: %w", err)
		}
	}
	return t, nil
}

// imagePath is the PATH of images that do not set one.
const imagePath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// notInstalledError reports that a program is not in PATH.
type notInstalledError struct{ program string }

func (e *notInstalledError) Error() string {
	return fmt.Sprintf("%s is not installed on this machine, so it cannot be packed: install it, or name an image with --image or a program with --binary", e.program)
}
