package cmd

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// Files that the user named are found although the machine has a directory of its own where they are.
func TestHiddenPlaces(t *testing.T) {
	if err := os.Mkdir(hereSeen, 0o755); err == nil {
		t.Cleanup(func() { _ = os.Remove(hereSeen) })
	}
	hidden, err := os.MkdirTemp(hereSeen, "hidden")
	if err != nil {
		require.Absent(t, "root", err) // who may write there
	}
	t.Cleanup(func() { _ = os.RemoveAll(hidden) })
	plain := t.TempDir()
	asks := func(what string, more ...string) *prepared {
		return &prepared{request: request{What: what, files: files{More: more}}, typed: what}
	}
	for name, c := range map[string]struct {
		t    *prepared
		here string
		want []string
	}{
		"a description elsewhere":       {asks(filepath.Join(plain, "kv.yaml")), "/", nil},
		"a description that is hidden":  {asks(filepath.Join(hidden, "kv.yaml")), plain, []string{hidden}},
		"one in the working directory":  {asks(filepath.Join(hidden, "kv.yaml")), hidden, nil},
		"a second file, and the first":  {asks(filepath.Join(hidden, "a.yaml"), filepath.Join(hidden, "b.yaml")), plain, []string{hidden}},
		"a built-in target, no file":    {asks("etcd/register"), plain, nil},
		"a directory that is not there": {asks(filepath.Join(hidden, "no", "kv.yaml")), plain, nil},
	} {
		var want []sim.Mount
		for _, dir := range c.want {
			want = append(want, sim.Mount{At: dir, Dir: dir})
		}
		if got := c.t.hiddenPlaces(c.here); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

// inheriting is a target whose nodes read a variable.
type inheriting struct{ fallacy.Target }

func (inheriting) Inherited() []string { return []string{"FALLACY_TEST_HOME"} }

// Nodes find what is installed below /tmp, but never share that itself.
func TestHiddenInstallations(t *testing.T) {
	dir, err := os.MkdirTemp("/tmp", "installed")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	for home, want := range map[string][]sim.Mount{dir: {{At: dir, Dir: dir}}, "/tmp": nil, "/usr": nil, filepath.Join(dir, "none"): nil} {
		t.Setenv("FALLACY_TEST_HOME", home)
		if got := (&prepared{target: inheriting{}, typed: "mine"}).hiddenPlaces("/elsewhere"); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", home, got, want)
		}
	}
}

// An error of the controller's is part of the run's, if the user has not seen it.
func TestControllerWords(t *testing.T) {
	w := &controllerWords{}
	for _, line := range []string{strings.Repeat("x", 2*wordsMax) + "\n", "nodes: db\n", "seed 3\n", "fallacy: db does not serve\n"} {
		if _, err := w.Write([]byte(line)); err != nil {
			t.Fatal(err)
		}
	}
	if got := w.reason(); got != ": nodes: db; seed 3; fallacy: db does not serve" {
		t.Errorf("got %q", got)
	}
	shown := &controllerWords{also: new(strings.Builder)}
	_, _ = shown.Write([]byte("fallacy: db does not serve\n"))
	if got := shown.reason(); got != "" {
		t.Errorf("the user reads %q twice", got)
	}
}
