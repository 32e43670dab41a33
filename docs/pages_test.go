package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/require"
)

// TestDocsAreTrue runs the commands of all pages that are listed here, in order, each page
// in an empty directory with fallacy in PATH; your-system.md runs in a copy of examples/kv.
// "# exits 1" after a command is its expected exit code.
func TestDocsAreTrue(t *testing.T) {
	if testing.Short() {
		t.Skip("takes two minutes: leave out -short to run every command of the tutorial")
	}
	t.Parallel()
	for page, least := range map[string]int{"tutorial.md": 5, "your-system.md": 5, "hunting.md": 4, "histories.md": 5, "ci.md": 4, "maelstrom.md": 4} {
		t.Run(page, func(t *testing.T) {
			t.Parallel()
			if strings.HasPrefix(page, "your-") || page == "maelstrom.md" {
				require.Program(t, "python3", "python3")
			}
			text, err := os.ReadFile(page)
			if err != nil {
				t.Fatal(err)
			}
			bin, dir := t.TempDir(), t.TempDir()
			if err := os.Symlink(self(t), filepath.Join(bin, "fallacy")); err != nil {
				t.Fatal(err)
			}
			if page == "your-system.md" {
				if err := os.CopyFS(dir, os.DirFS("../examples/kv")); err != nil {
					t.Fatal(err)
				}
			}
			all := steps(string(text))
			if len(all) < least {
				t.Fatalf("%d commands were found: the page has no ```sh any more?", len(all))
			}
			for _, s := range all {
				sh := exec.Command("sh", "-c", s.command)
				sh.Dir, sh.Env = dir, append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
				out, _ := sh.CombinedOutput()
				if got := sh.ProcessState.ExitCode(); got != s.exits {
					t.Fatalf("%s: exit code %d, want %d\n%s", s.command, got, s.exits, out)
				}
			}
		})
	}
}

func self(t *testing.T) string {
	t.Helper()
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// step is a command of a page, including its here-document.
type step struct {
	command string
	exits   int
}

// steps returns the commands of all blocks marked sh.
func steps(markdown string) (all []step) {
	inside, until := false, ""
	for line := range strings.Lines(markdown) {
		line = strings.TrimSuffix(line, "\n")
		switch {
		case until != "":
			all[len(all)-1].command += "\n" + line
			if line == until {
				until = ""
			}
		case strings.HasPrefix(line, "```"):
			inside = line == "```sh"
		case inside && line != "":
			command, note, _ := strings.Cut(line, "# exits ")
			exits, _ := strconv.Atoi(note)
			all = append(all, step{strings.TrimSpace(command), exits})
			if _, mark, ok := strings.Cut(line, "<<'"); ok {
				until = strings.TrimSuffix(mark, "'")
			}
		}
	}
	return all
}

// TestPagesShowTheExamples compares the code in pages with the files in examples.
func TestPagesShowTheExamples(t *testing.T) {
	for _, c := range []struct{ page, file, before, after string }{
		{"your-system.md", "kv/client.py", "```python\n", "```\n"},
		{"your-system.md", "kv/kv.yaml", "```yaml\n", "```\n"},
		{"where-nodes-run.md", "kv/image.yaml", "```yaml\n", "```\n"},
		{"your-containers.md", "shop/tests/parallel_driver_order.py", "```python\n", "```\n"},
		{"your-containers.md", "shop/tests/finally_booked_once.py", "```python\n", "```\n"},
	} {
		page, err := os.ReadFile(c.page)
		if err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join("../examples", c.file))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), c.before+string(text)+c.after) {
			t.Errorf("docs/%s does not show examples/%s as it is: copy the file into the page", c.page, c.file)
		}
	}
}

// TestLinksOfThePages checks that the files and anchors of all links exist, and that the README
// links to every page.
func TestLinksOfThePages(t *testing.T) {
	pages, err := filepath.Glob("*.md")
	if err != nil || len(pages) < 8 {
		t.Fatalf("%d pages, %v", len(pages), err)
	}
	for _, page := range pages {
		if !strings.Contains(read(t, readme), "](docs/"+page+")") {
			t.Errorf("the README has no link to docs/%s", page)
		}
	}
	for _, page := range append(pages, readme) {
		for _, part := range strings.Split(read(t, page), "](")[1:] {
			link, _, _ := strings.Cut(part, ")")
			if strings.Contains(link, "://") || strings.ContainsAny(link, " \n`") {
				continue
			}
			file, anchor, _ := strings.Cut(link, "#")
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s refers to %s: %v", page, link, err)
			} else if anchor != "" && !hasAnchor(read(t, target), anchor) {
				t.Errorf("%s refers to %s: there is no such heading", page, link)
			}
		}
	}
}

// notInAnchors matches what GitHub drops from a heading to make its anchor.
var notInAnchors = regexp.MustCompile(`[^\pL\pN _-]`)

// hasAnchor reports whether a heading or an HTML element of the page has the anchor.
func hasAnchor(page, anchor string) bool {
	for line := range strings.Lines(page) {
		heading := strings.TrimSpace(notInAnchors.ReplaceAllString(line, ""))
		if strings.HasPrefix(line, "#") && strings.ReplaceAll(strings.ToLower(heading), " ", "-") == anchor {
			return true
		}
	}
	return strings.Contains(page, `<a id="`+anchor+`">`)
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestSuiteOfThePage lists the suite that docs/ci.md shows.
func TestSuiteOfThePage(t *testing.T) {
	page, err := os.ReadFile("ci.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(page), "```yaml\n# suite.yaml\n")
	text, _, _ = strings.Cut(text, "```")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "suite.yaml"), []byte(text), 0o644); err != nil || !found {
		t.Fatal(found, err)
	}
	if err := os.CopyFS(dir, os.DirFS("../examples/kv")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(self(t), filepath.Join(dir, "fallacy")); err != nil {
		t.Fatal(err)
	}
	list := exec.Command(filepath.Join(dir, "fallacy"), "suite", "suite.yaml", "--list")
	list.Dir = dir
	out, err := list.CombinedOutput()
	if err != nil || strings.Count(string(out), "kv") < 2 || !strings.Contains(string(out), "stale-read") {
		t.Errorf("%v\n%s", err, out)
	}
}
