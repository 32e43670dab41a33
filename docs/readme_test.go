package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const readme = "../README.md"

// TestReadingPathIsShort holds the pages that the README asks everyone to read to the length that
// it promises. It counts as wc -w does, code and tables included.
func TestReadingPathIsShort(t *testing.T) {
	_, path, _ := strings.Cut(read(t, readme), "read three pages**, under 3,000 words in all")
	path, _, _ = strings.Cut(path, "\n\n")
	words := len(strings.Fields(read(t, readme)))
	for _, page := range []string{"your-containers.md", "reading-a-report.md"} {
		if !strings.Contains(path, "](docs/"+page+")") {
			t.Errorf("the README's reading path does not name %s", page)
		}
		words += len(strings.Fields(read(t, page)))
	}
	if words >= 3000 {
		t.Errorf("the reading path has %d words, want under 3,000: move details to a page for look-up", words)
	}
}

// TestReadmeIsTrue runs every command of the README, in order, in one directory. "# exits
// 1" after a command is its expected exit code.
func TestReadmeIsTrue(t *testing.T) {
	if testing.Short() {
		t.Skip("takes two minutes: leave out -short to run every command of the README")
	}
	t.Parallel()
	dir := t.TempDir()
	if err := os.Symlink(os.Args[0], filepath.Join(dir, "fallacy")); err != nil {
		t.Fatal(err)
	}
	ran := 0
	for _, line := range commands(read(t, readme)) {
		line, note, _ := strings.Cut(line, "# ")
		want := 0
		if code, ok := strings.CutPrefix(note, "exits "); ok {
			var err error
			if want, err = strconv.Atoi(code); err != nil {
				t.Fatal(line, err)
			}
		}
		if slices.Contains(elsewhere, strings.TrimSpace(line)) {
			continue
		}
		ran++
		sh := exec.Command("sh", "-c", line)
		sh.Dir = dir
		out, _ := sh.CombinedOutput()
		if got := sh.ProcessState.ExitCode(); got != want {
			t.Errorf("%s: exit code %d, want %d\n%s", line, got, want, out)
		}
	}
	if ran < 10 {
		t.Errorf("%d commands were found: the README has no ```sh any more?", ran)
	}
}

// elsewhere are the README's commands that are not run here: the first one, which .ci/run has, the
// tests themselves, and the build of the command under test.
var elsewhere = []string{"go run ./cmd/fallacy run", "go test ./...", "go build -o fallacy ./cmd/fallacy"}

// commands returns the lines of all blocks marked sh.
func commands(markdown string) (lines []string) {
	inside := false
	for line := range strings.Lines(markdown) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "```"):
			inside = line == "```sh"
		case inside && line != "":
			lines = append(lines, line)
		}
	}
	return lines
}
