// Package companion finds or builds the programs of the module extras. They use libraries that are larger than the rest of
// fallacy, and that few users need.
package companion

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
)

// built are the programs that a run may need, which are built on demand. For Parquet and buckets, scripts rely on the error
// that says that the program is not there.
var built = []string{"fallacy-kafka", "fallacy-mongodb", "fallacy-registry"}

// builds has a function for each name that builds the program when it is first called.
var builds sync.Map

// Find returns the path of a program, which is in the directory of this one or in PATH. Otherwise it builds a program that runs need, if
// Go is installed and the source of this one is known.
func Find(name string) (string, error) {
	if self, err := os.Executable(); err == nil {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), name)); err == nil {
			return path, nil
		}
	}
	path, err := exec.LookPath(name)
	if !errors.Is(err, exec.ErrNotFound) {
		return path, err
	}
	missing := fmt.Errorf("%s is neither in PATH nor beside fallacy: releases have it (see install.sh), and in a clone of fallacy \"go build -C extras -o .. ./%s\" builds it", name, name)
	s := ownSource()
	if _, err := exec.LookPath("go"); err != nil || s == (source{}) || !slices.Contains(built, name) {
		return "", missing
	}
	build, _ := builds.LoadOrStore(name, sync.OnceValues(func() (string, error) { return s.build(name) }))
	if path, err = build.(func() (string, error))(); err != nil {
		return "", fmt.Errorf("%w; building it has failed: %w", missing, err)
	}
	return path, nil
}
