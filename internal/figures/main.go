// Figures measures runs and hunts on this machine, and writes the rows of the tables in docs.
//
//	go run ./internal/figures bugs                  how soon planted bugs are found, and what is left of them
//	go run ./internal/figures seeds kafka/stream    seeds in a minute of processor time
//	go run ./internal/figures cost                  simulated runs beside real ones; the machine has to be idle
//	go run ./internal/figures claims kafka          how many seeds of each command in docs/systems.md end as it says
//	go run ./internal/figures hunts postgres        goes on with the hunts of safe settings, and adds to their rows
//
// Without names it measures every row of the table. It runs the fallacy that is in PATH.
//
// Claims take hours, so those that are in claims.txt are not measured again: remove their lines first. Afterwards
// "go test ./cmd -run Catalogue -update" writes the page.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy/internal/hunt"
)

const page = "docs/hunting.md"

func main() {
	seeds := flag.Int("seeds", 12, "seeds that each hunt of the table seeds tries")
	cores := flag.Int("cores", 1, "claims that are measured at a time")
	span := flag.Duration("for", 10*time.Minute, "how long each hunt of the table hunts goes on")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	var err error
	switch flag.Arg(0) {
	case "bugs":
		err = update(page, "| planted bug |", flag.Args()[1:], func(name string) (string, error) { return findBug(ctx, name) })
	case "seeds":
		err = update(page, "| system |", flag.Args()[1:], func(name string) (string, error) { return countSeeds(ctx, name, *seeds) })
	case "cost":
		err = update("docs/simulated-machine.md", "| run |", flag.Args()[1:], func(name string) (string, error) { return compareCost(ctx, name) })
	case "claims":
		err = countClaims(ctx, flag.Args()[1:], *cores)
	case "hunts":
		err = update(recordPage, huntsHead, flag.Args()[1:], func(name string) (string, error) { return huntOn(ctx, name, *span) })
	default:
		err = errors.New("usage: go run ./internal/figures [-seeds N] [-cores N] [-for TIME] bugs|seeds|cost|claims|hunts [NAME...]")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "figures:", err)
		os.Exit(1)
	}
}

// findBug returns the cells for a planted bug: the first seed that shows it, its faults then and after shrinking, and the runs.
func findBug(ctx context.Context, bug string) (string, error) {
	s, _, err := runHunt(ctx, "refstore", "--bug", bug, "--finds=1", "--why=0s")
	if err != nil || len(s.Finds) == 0 {
		return "none | | |", err
	}
	f := s.Finds[0]
	return fmt.Sprintf("%d | %d | %d | %d", f.Seed, f.First, f.Left, f.Runs), nil
}

// countSeeds returns the cells for a system: the same seeds, each with a start of its own, and from copies.
func countSeeds(ctx context.Context, system string, n int) (string, error) {
	var perMinute []float64
	for _, flags := range [][]string{
		{"--seeds-per-start=1", fmt.Sprintf("--seeds=3..%d", n+2)},
		{"--seeds-per-start=1000", fmt.Sprintf("--seeds=2..%d", n+2)}, // seed 2 pays for the start
	} {
		_, tried, err := runHunt(ctx, append(strings.Fields(system+" --shrink=0 --finds=0"), flags...)...)
		if err != nil {
			return "", err
		}
		var spent time.Duration
		for _, t := range tried[len(tried)-n:] {
			if spent += t.Outcome.CPU; t.Trouble != "" {
				return "", errors.New(t.Trouble)
			}
		}
		perMinute = append(perMinute, float64(n)/spent.Minutes())
	}
	return fmt.Sprintf("%d | %.1f | %.1f | %.1f", n, perMinute[0], perMinute[1], perMinute[1]/perMinute[0]), nil
}

// runHunt runs a hunt on one core, and returns its summary and its seeds.
func runHunt(ctx context.Context, args ...string) (s hunt.Summary, tried []hunt.Tried, err error) {
	temp, err := os.MkdirTemp("", "fallacy-figures-")
	if err != nil {
		return s, nil, err
	}
	defer os.RemoveAll(temp)
	return huntIn(ctx, temp, args...)
}

// huntIn is runHunt with a directory that the hunt is kept in.
func huntIn(ctx context.Context, dir string, args ...string) (s hunt.Summary, tried []hunt.Tried, err error) {
	cmd := exec.CommandContext(ctx, "fallacy", append([]string{"hunt", "--cores=1", "--json", "--runs", dir}, args...)...)
	cmd.Stderr, cmd.Cancel = os.Stderr, nil // it gets Ctrl-C itself
	out, err := cmd.Output()
	if json.Unmarshal(out, &s) != nil || s.Seeds == 0 || s.Interrupted {
		return s, nil, fmt.Errorf("%v did not finish: %w", cmd, errors.Join(err, ctx.Err()))
	}
	lines, err := os.ReadFile(s.Dir + "/seeds.jsonl")
	for line := range strings.Lines(string(lines)) {
		var t hunt.Tried
		err = errors.Join(err, json.Unmarshal([]byte(line), &t))
		tried = append(tried, t)
	}
	return s, tried, err
}
