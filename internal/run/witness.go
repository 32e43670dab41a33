package run

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/agent"
	"github.com/fallacy-dev/fallacy/internal/agent/proc"
	"github.com/fallacy-dev/fallacy/internal/nodelog"
	"github.com/fallacy-dev/fallacy/results"
)

// witness collects what the nodes recorded: logs, exits of processes, and resource usage.
// It notes in run what is missing.
func (t *Trial) witness(c Cluster, dir *results.Dir, run *results.Run) {
	var exits [][]proc.Exit
	err := within(reportTimeout, func(ctx context.Context) (err error) {
		exits, err = c.Exits(ctx)
		return err
	})
	gone := make(map[string]bool)
	for _, l := range c.Losses() {
		if l.Tripped {
			run.Lost = append(run.Lost, fmt.Sprintf("%s lost the controller for a while: %s", l.Node, oneLine(l.Err)))
			continue
		}
		if l.Unlike {
			run.Lost = append(run.Lost, oneLine(l.Err))
			continue
		}
		gone[l.Node] = true
		run.Lost = append(run.Lost, fmt.Sprintf("%s was lost after %v: %s", l.Node, l.At.Sub(run.Epoch).Round(100*time.Millisecond), oneLine(l.Err)))
	}
	lost := func(what string, err error) {
		for _, e := range each(err) {
			node, _, _ := strings.Cut(e.Error(), ":")
			if !gone[node] {
				run.Lost = append(run.Lost, what+": "+oneLine(e))
			}
		}
	}
	lost("the exits of processes are unknown", err)
	t.noteExits(run, exits)
	if err := within(reportTimeout, func(ctx context.Context) error {
		return c.Samples(ctx, func(node string, s agent.Samples) error { return keep(dir, run, node, s) })
	}); err != nil {
		t.Watch.say("%v", err) // resource usage does not affect the verdict
	}
	lost("a log was lost", within(logTimeout, func(ctx context.Context) error {
		return c.Logs(ctx, func(node, name string) (io.WriteCloser, error) {
			w, err := dir.CreateLog(node, name)
			if err != nil {
				return nil, err
			}
			return t.secrets.writer(w), nil
		})
	}))
}

// noteExits notes the exits of the nodes' processes in run, and which of them a refused start
// explains.
func (t *Trial) noteExits(run *results.Run, exits [][]proc.Exit) {
	expected, told := t.expectedExits(), make(map[int]bool)
	for i, ends := range exits {
		if i >= len(run.Members) {
			break // the target was never started
		}
		for _, e := range ends {
			if why := refusedStart(e.Output); why != "" && !told[i] {
				told[i] = true
				run.Lost = append(run.Lost, run.Members[i].Node+": "+why)
			}
			run.Members[i].Exits = append(run.Members[i].Exits, results.Exit{At: since(run.Epoch, e.At), Status: e.Status, Output: t.secrets.hide(e.Output), Expected: expected(run.Members[i].Node, e) || refusedStart(e.Output) != ""})
		}
	}
}

// within calls do with a time limit of its own: a node that does not answer one question must
// not use up the time that others need for the next.
func within(limit time.Duration, do func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return do(ctx)
}

// since returns the time of an event in the history; -1 if the history has no events.
func since(epoch, at time.Time) time.Duration {
	if epoch.IsZero() {
		return -1
	}
	return at.Sub(epoch)
}

// expectedExits returns a function that reports whether the target declares an exit as
// expected.
func (t *Trial) expectedExits() func(node string, e proc.Exit) bool {
	var patterns []*regexp.Regexp
	if target, ok := t.Test.Target.(fallacy.Exits); ok {
		for _, p := range target.ExpectedExits() {
			patterns = append(patterns, regexp.MustCompile(p)) // the target guarantees that they compile
		}
	}
	own, _ := t.Test.Target.(fallacy.NodeExits)
	return func(node string, e proc.Exit) bool {
		return own != nil && own.Expects(node, e.Status) || slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool { return p.MatchString(e.Status) || p.MatchString(e.Output) })
	}
}

// each returns the errors that err joins.
func each(err error) []error {
	var joined interface{ Unwrap() []error }
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &joined):
		return []error{err}
	}
	var all []error
	for _, e := range joined.Unwrap() {
		all = append(all, each(e)...)
	}
	return all
}

// reasonMost is the maximum length of an error in a clause.
const reasonMost = 300

// oneLine returns an error's text without newlines, shortened if it is long.
func oneLine(err error) string {
	text := strings.Join(strings.Fields(err.Error()), " ")
	if len(text) > reasonMost {
		text = strings.ToValidUTF8(text[:reasonMost], "") + "…"
	}
	return text
}

// lastLine returns the last line that a node's process wrote to its output.
func lastLine(logs fs.FS, node string) string { return strings.Join(lastLines(logs, node, 1), "") }

// tailBytes is how many bytes at the end of a log are searched for its last lines.
const tailBytes = 16 << 10

// lastLines returns the last lines of a node's output, or if it has none those of the first log
// file that has any: many servers write nothing else.
func lastLines(logs fs.FS, node string, most int) []string {
	if logs == nil {
		return nil
	}
	files, _ := fs.Glob(logs, node+"/*")         // fails for a malformed pattern only
	files = slices.DeleteFunc(files, nodelog.Is) // they are not the node's words
	for _, name := range append([]string{node + "/output.log"}, files...) {
		text, err := fs.ReadFile(logs, name)
		if err != nil {
			continue
		}
		text = text[max(0, len(text)-tailBytes):]
		lines := strings.FieldsFunc(strings.ToValidUTF8(string(text), "\uFFFD"), func(r rune) bool { return r == '\n' || r == '\r' })
		if len(lines) > 0 {
			return lines[max(0, len(lines)-most):]
		}
	}
	return nil
}
