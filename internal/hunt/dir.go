package hunt

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

// Names in a hunt's directory.
const (
	headFile   = "hunt.json"
	seedsFile  = "seeds.jsonl"
	foundDir   = "found"
	FindFile   = "find.json" // in the directory of a find's run: a [Find]
	troubleDir = "trouble"
	workDir    = "work"
)

// Head is what a hunt is about. A hunt that is resumed must have the same.
type Head struct {
	Name     string    `json:"name"`
	Command  []string  `json:"command"` // without what says how long, and where
	Space    Space     `json:"space"`
	Programs []Program `json:"programs"`
	Shard    string    `json:"shard,omitempty"` // which of the seeds: "2/5" every fifth, from the second on
}

// Program is a program that runs, as another one gives other runs.
type Program struct {
	Name   string `json:"name"`
	SHA256 string `json:"sha256"`
}

// Dir is where a hunt is kept: every seed when it is over, so that a hunt which was
// interrupted or killed can be resumed, and every find.
type Dir struct {
	Path  string
	Head  Head
	Tried []Tried
	Finds []Find
	Left  []string // see Hunt; they are not saved, as their seeds are tried again

	// Overruled is the directory of a run before the first seed that was invalid, which makes the hunt so. It is not saved.
	Overruled string

	seeds *os.File
	whole int64 // bytes of complete lines in it
}

// Create makes the directory of a new hunt.
func Create(path string, head Head) (*Dir, error) {
	if _, err := os.Stat(filepath.Join(path, headFile)); err == nil {
		return nil, fmt.Errorf("%s holds a hunt already: go on with it by --resume, or name another directory", path)
	}
	if err := os.MkdirAll(filepath.Join(path, foundDir), 0o755); err != nil {
		return nil, err
	}
	d := &Dir{Path: path, Head: head}
	if err := saveJSON(filepath.Join(path, headFile), head); err != nil {
		return nil, err
	}
	return d, d.open()
}

// Resume opens the directory of a hunt to go on with it.
func Resume(path string, head Head) (*Dir, error) {
	d, err := Open(path)
	if err != nil {
		return nil, fmt.Errorf("there is no hunt to go on with: %w", err)
	}
	if !slices.Equal(d.Head.Command, head.Command) {
		return nil, fmt.Errorf("%s is the hunt %q, and this is %q: leave out --resume to begin another", path, d.Head.Command, head.Command)
	}
	if !slices.Equal(d.Head.Programs, head.Programs) {
		return nil, fmt.Errorf("%s was made with other versions of the programs, so its runs cannot be compared with new ones: leave out --resume to begin another hunt", path)
	}
	if d.Head.Shard != head.Shard {
		return nil, fmt.Errorf("%s has other seeds: it was begun with --shard %q", path, d.Head.Shard)
	}
	return d, d.open()
}

// Open reads what a hunt has come to.
func Open(path string) (*Dir, error) {
	d := &Dir{Path: path}
	text, err := os.ReadFile(filepath.Join(path, headFile))
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &d.Head); err != nil {
		return nil, fmt.Errorf("read %s of %s: %w", headFile, path, err)
	}
	return d, errors.Join(d.readSeeds(), d.readFinds())
}

// readSeeds reads what was tried. The last line may have been cut short, and does not count.
func (d *Dir) readSeeds() error {
	path := filepath.Join(d.Path, seedsFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	whole := text[:bytes.LastIndexByte(text, '\n')+1]
	lines := bufio.NewScanner(bytes.NewReader(whole))
	lines.Buffer(nil, len(whole)+1)
	for n := 1; lines.Scan(); n++ {
		var t Tried
		if err := json.Unmarshal(lines.Bytes(), &t); err != nil {
			return fmt.Errorf("%s, line %d: %w", path, n, err)
		}
		d.Tried = append(d.Tried, t)
	}
	d.whole = int64(len(whole))
	return nil
}

func (d *Dir) readFinds() error {
	for n := 1; ; n++ {
		f, err := ReadFind(d.Found(n))
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		d.Finds = append(d.Finds, f)
	}
}

// ReadFind reads the find whose run is in a directory; fs.ErrNotExist if that is none.
func ReadFind(path string) (f Find, err error) {
	text, err := os.ReadFile(filepath.Join(path, FindFile))
	if err != nil {
		return f, err
	}
	if err := json.Unmarshal(text, &f); err != nil {
		return f, fmt.Errorf("read %s of %s: %w", FindFile, path, err)
	}
	return f, nil
}

func (d *Dir) open() (err error) {
	d.seeds, err = os.OpenFile(filepath.Join(d.Path, seedsFile), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(d.seeds.Truncate(d.whole), os.RemoveAll(d.Work()), os.MkdirAll(d.Work(), 0o755))
}

// Close ends the work on the directory.
func (d *Dir) Close() error { return errors.Join(d.seeds.Close(), os.RemoveAll(d.Work())) }

// Work is where runs are kept until it is known whether they are needed.
func (d *Dir) Work() string { return filepath.Join(d.Path, workDir) }

// Found is where the nth find is kept.
func (d *Dir) Found(n int) string { return filepath.Join(d.Path, foundDir, strconv.Itoa(n)) }

// KeepTrouble moves the directory of a run that ended without a verdict, or whose failure did not repeat, to one with the name of its seed, which it returns.
// Further runs of the seed, as of a control or of shrinking, get the names SEED-2, SEED-3 and so on.
func (d *Dir) KeepTrouble(seed uint64, run string) (string, error) {
	first := filepath.Join(d.Path, troubleDir, strconv.FormatUint(seed, 10))
	if err := os.MkdirAll(filepath.Dir(first), 0o755); err != nil {
		return "", err
	}
	for to, n := first, 2; ; to, n = fmt.Sprintf("%s-%d", first, n), n+1 {
		if err := os.Rename(run, to); !errors.Is(err, fs.ErrExist) {
			return to, err
		}
	}
}

// Note adds a seed.
func (d *Dir) Note(t Tried) error {
	line, err := json.Marshal(t)
	if err != nil {
		return err
	}
	d.Tried = append(d.Tried, t)
	_, err = d.seeds.Write(append(line, '\n'))
	return err
}

// Keep moves the run of a find to its place, and writes the find beside it.
func (d *Dir) Keep(n int, f Find) error {
	to := d.Found(n)
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	if err := os.Rename(f.Outcome.Dir, to); err != nil {
		return fmt.Errorf("keep a find: %w", err)
	}
	d.Finds = append(d.Finds[:min(n-1, len(d.Finds))], append([]Find{f}, d.Finds[min(n, len(d.Finds)):]...)...)
	return saveJSON(filepath.Join(to, FindFile), f)
}

// Explain keeps why the nth find became inevitable.
func (d *Dir) Explain(n int, why string) error {
	d.Finds[n-1].Why = why
	return saveJSON(filepath.Join(d.Found(n), FindFile), d.Finds[n-1])
}

func saveJSON(path string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(text, '\n'), 0o644)
}
