package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

const (
	systemsPage = "docs/systems.md"
	// outcomesFile has a line for each command of the page: a word for each seed from 1 on, a tab, and the command.
	outcomesFile = "internal/figures/claims.txt"
)

// A claim is a row of the page of systems.
type claim struct {
	command string
	shows   []string // any of these anomalies is expected; none: the run is to be valid
}

// seeds returns how many seeds a claim gets.
func (c claim) seeds() int {
	if len(c.shows) > 0 {
		return 5
	}
	return 10
}

var claimRow = regexp.MustCompile("(?m)^\\| \\[.*\\) \\| `(.*)` \\| ([^|]*) \\|")

// claimsOf returns the claims of a page whose commands begin with one of the prefixes; without any, all that were tried.
func claimsOf(page string, prefixes []string) (all []claim) {
	for _, row := range claimRow.FindAllStringSubmatch(page, -1) {
		c, result := claim{command: row[1]}, row[2]
		if result != "held" {
			c.shows = strings.Split(result, ", ")
		}
		if len(prefixes) == 0 && result != "not tried here" || slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(c.command, p) }) {
			all = append(all, c)
		}
	}
	return all
}

// countClaims runs the seeds of claims that have no outcomes yet, and saves them after each claim.
func countClaims(ctx context.Context, prefixes []string, cores int) error {
	page, err := os.ReadFile(systemsPage)
	if err != nil {
		return err
	}
	var saving sync.Mutex
	var group errgroup.Group
	group.SetLimit(cores)
	for _, c := range claimsOf(string(page), prefixes) {
		group.Go(func() error {
			if known, err := readOutcomes(outcomesFile); err != nil || known[c.command] != "" {
				return err
			}
			var outcomes []string
			for seed := 1; seed <= c.seeds(); seed++ {
				outcome, err := c.try(ctx, seed)
				if err != nil {
					return err
				}
				outcomes = append(outcomes, outcome)
			}
			saving.Lock()
			defer saving.Unlock()
			return saveOutcomes(outcomesFile, c.command, outcomes)
		})
	}
	return group.Wait()
}

// try runs one seed, and returns its outcome. A run that was not as expected is kept.
func (c claim) try(ctx context.Context, seed int) (string, error) {
	temp, err := os.MkdirTemp("", "fallacy-figures-")
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "fallacy", append([]string{"run", "--json", "--runs", temp, "--seed", strconv.Itoa(seed)}, strings.Fields(c.command)...)...)
	cmd.Cancel = nil // it gets Ctrl-C itself
	out, err := cmd.Output()
	if ctx.Err() != nil || cmd.ProcessState == nil {
		return "", errors.Join(ctx.Err(), err, os.RemoveAll(temp))
	}
	outcome, detail := c.outcome(out), temp
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && outcome == "trouble" {
		detail += "\n" + string(exit.Stderr)
	}
	if outcome == "expected" {
		detail, err = "", os.RemoveAll(temp)
	} else {
		err = nil
	}
	fmt.Fprintf(os.Stderr, "%s --seed %d: %s %s\n", c.command, seed, outcome, detail)
	return outcome, err
}

// outcome returns "expected", or else the verdict that a run has printed, or "trouble" if it has printed none.
func (c claim) outcome(printed []byte) string {
	type anomaly struct{ Name string }
	var run struct {
		Verdict   string
		Anomalies []anomaly
		Error     string
	}
	switch {
	case json.Unmarshal(printed, &run) != nil || run.Error != "":
		return "trouble"
	case len(c.shows) == 0 && run.Verdict == "valid", slices.ContainsFunc(run.Anomalies, func(a anomaly) bool { return slices.Contains(c.shows, a.Name) }):
		return "expected"
	}
	return run.Verdict
}

// readOutcomes returns the outcomes of each command.
func readOutcomes(path string) (map[string]string, error) {
	text, err := os.ReadFile(path)
	known := map[string]string{}
	for line := range strings.Lines(string(text)) {
		outcomes, command, _ := strings.Cut(strings.TrimSpace(line), "\t")
		known[command] = outcomes
	}
	return known, err
}

// saveOutcomes adds those of a command to the file.
func saveOutcomes(path, command string, outcomes []string) error {
	known, err := readOutcomes(path)
	if err != nil {
		return err
	}
	known[command] = strings.Join(outcomes, " ")
	var b strings.Builder
	for _, command := range slices.Sorted(maps.Keys(known)) {
		fmt.Fprintf(&b, "%s\t%s\n", known[command], command)
	}
	return os.WriteFile(path, []byte(b.String()), 0o644)
}
