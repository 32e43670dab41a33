package cmd

import (
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/results"
)

// hiddenPlaces returns mounts for directories that those of the simulated machine's own would hide, as a project may well be
// in /work: with files that the user named, and with what the nodes run.
func (t *prepared) hiddenPlaces(here string) (mounts []sim.Mount) {
	var files []string
	if typed, _ := splitTest(t.typed); isDescription(typed) {
		files = append(files, typed)
	}
	files = append(files, t.files.More...)
	files = append(files, t.Checkers...)
	if t.files.Tests != "" {
		files = append(files, filepath.Join(t.files.Tests, "any"))
	}
	show := func(dir string, by ...string) {
		hidden := slices.ContainsFunc(by, func(own string) bool { return strings.HasPrefix(dir+"/", own+"/") })
		if hidden && !strings.HasPrefix(dir+"/", here+"/") && !slices.ContainsFunc(mounts, func(o sim.Mount) bool { return o.At == dir }) {
			mounts = append(mounts, sim.Mount{At: dir, Dir: dir})
		}
	}
	for _, name := range files {
		if path, err := filepath.Abs(name); err == nil && exists(filepath.Dir(path)) { // a checker may be a name
			show(filepath.Dir(path), roomSeen, hereSeen)
		}
	}
	for _, dir := range t.installations() {
		if own := []string{roomSeen, hereSeen, "/tmp"}; !slices.Contains(own, dir) { // which the machine needs: every node has a /tmp for itself
			show(dir, own...)
		}
	}
	return mounts
}

// installations returns the directories in which the nodes' programs are installed: those that variables of the environment
// name, and those around a bin.
func (t *prepared) installations() (dirs []string) {
	for _, variable := range t.inherited() {
		if _, dir, _ := strings.Cut(variable, "="); filepath.IsAbs(dir) && exists(dir) {
			dirs = append(dirs, filepath.Clean(dir))
		}
	}
	target, ok := t.target.(fallacy.Images)
	if !ok {
		return dirs
	}
	for _, name := range target.Image().Programs {
		path, err := exec.LookPath(name)
		if err == nil {
			path, err = filepath.EvalSymlinks(path)
		}
		if bin := filepath.Dir(path); err == nil && filepath.Base(bin) == "bin" {
			dirs = append(dirs, filepath.Dir(bin))
		}
	}
	return dirs
}

// controllerWords is what the controller in the machine has written to its standard error. Where it has also gone to
// the user's, it need not be repeated.
type controllerWords struct {
	also io.Writer
	last []byte
}

// wordsMax is how much of the end is kept.
const wordsMax = 4096

func (w *controllerWords) Write(b []byte) (int, error) {
	if w.also != nil {
		return w.also.Write(b)
	}
	w.last = append(w.last, b...)
	w.last = slices.Clone(w.last[max(0, len(w.last)-wordsMax):])
	return len(b), nil
}

// reasonOf is reason, but prefers what the record of the run says. The controller's last words are often those of a node's log.
func (w *controllerWords) reasonOf(path string) string {
	dir, err := results.Open(path)
	if err != nil || w.also != nil {
		return w.reason()
	}
	run, err := dir.LoadRun()
	if err != nil || run.Reason == "" {
		return w.reason()
	}
	first, _, _ := strings.Cut(run.Reason, "\n")
	return ": " + first
}

// reason returns what follows in an error message.
func (w *controllerWords) reason() string {
	if len(w.last) == 0 {
		return ""
	}
	return ": " + lastLines(string(w.last))
}
