package hunt

import (
	"os"
	"path/filepath"
	"testing"
)

// Every run of a seed that had trouble is kept.
func TestKeepTrouble(t *testing.T) {
	d := part(t, Head{}, nil)
	names := []string{"7", "7-2", "7-3"}
	for _, name := range names {
		run := filepath.Join(d.Work(), "run")
		if err := os.MkdirAll(filepath.Join(run, "log of "+name), 0o755); err != nil {
			t.Fatal(err)
		}
		if to, err := d.KeepTrouble(7, run); err != nil || to != filepath.Join(d.Path, troubleDir, name) {
			t.Fatalf("got %s, %v; want the name %s", to, err, name)
		}
	}
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(d.Path, troubleDir, name, "log of "+name)); err != nil {
			t.Error(err)
		}
	}
}
