package companion

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
)

const (
	mainModule   = "github.com/fallacy-dev/fallacy"
	extrasModule = mainModule + "/extras"
)

// source says what this program was built from: a clone, or else a version of the module.
type source struct{ clone, version string }

// ownSource returns the source of this program. A clone is only that which the compiler has read, and never the
// working directory: what is built there will be run.
func ownSource() (s source) {
	if _, file, _, _ := runtime.Caller(0); filepath.IsAbs(file) {
		if root := filepath.Join(file, "..", "..", ".."); exists(filepath.Join(root, "extras", "go.mod")) {
			return source{clone: root}
		}
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == mainModule && m.Sum != "" { // only what was downloaded has one
				s.version = m.Version
			}
		}
	}
	return s
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// build builds a program from the source into the user's cache, and returns its path. A clone may have changed
// since the last time, which the go command finds out in a moment.
func (s source) build(name string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256([]byte(s.clone + s.version))
	path := filepath.Join(cache, "fallacy", "programs", fmt.Sprintf("%x", sum[:8]), name)
	if exists(path) && s.clone == "" {
		return path, nil
	}
	if !exists(path) {
		fmt.Fprintf(os.Stderr, "building %s, which may take a minute the first time\n", name)
	}
	if s.clone != "" {
		_, err := goIn(filepath.Join(s.clone, "extras"), "build", "-buildvcs=false", "-o", path, "./"+name)
		return path, err
	}
	dir, err := os.MkdirTemp("", "fallacy-extras-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	return path, s.buildVersion(dir, name, path)
}

// buildVersion builds a program in a module of its own in dir. Go install refuses the module extras, as that replaces the main
// one by the directory above. It has no tags either, so it is taken from the same commit.
func (s source) buildVersion(dir, name, path string) error {
	if _, err := goIn(dir, "mod", "init", "build"); err != nil {
		return err
	}
	out, err := goIn(dir, "list", "-m", "-json", mainModule+"@"+s.version)
	if err != nil {
		return err
	}
	var m struct{ Origin struct{ Hash string } }
	if err := json.Unmarshal(out, &m); err != nil || m.Origin.Hash == "" {
		return errors.Join(fmt.Errorf("the module proxy does not say which commit %s is", s.version), err)
	}
	for _, args := range [][]string{
		{"mod", "edit", "-replace", mainModule + "=" + mainModule + "@" + s.version},
		{"get", extrasModule + "@" + m.Origin.Hash},
		{"build", "-mod=mod", "-o", path, extrasModule + "/" + name},
	} {
		if _, err := goIn(dir, args...); err != nil {
			return err
		}
	}
	return nil
}

// goIn runs the go command in a directory. What it builds is static, so that it runs in containers too.
func goIn(dir string, args ...string) ([]byte, error) {
	var said bytes.Buffer
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr, cmd.Env = dir, &said, append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w: %s", args[0], err, bytes.TrimSpace(said.Bytes()))
	}
	return out, nil
}
