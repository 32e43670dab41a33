package cmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/hunt"
	"github.com/fallacy-dev/fallacy/results"
	"github.com/spf13/cobra"
)

// When another build makes a find another run that does not fail, otherSeeds are tried, and more of them while that is quick: what
// was shrunk to a few operations may fail under one seed in ten.
const (
	otherSeeds     = 10
	otherSeedsMost = 100
	otherSeedsFor  = 20 * time.Second
)

// replayFind runs again what a hunt has found, and judges it.
func (c Catalogue) replayFind(cmd *cobra.Command, path string, f hunt.Find) error {
	out := cmd.OutOrStdout()
	fmt.Fprintln(out, f.Setup.Story(damageWords))
	temp, err := os.MkdirTemp("", "fallacy-again-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	worst, same, began := fallacy.Valid, true, time.Now()
	for try, tries := 0, f.Tries(); try < tries; try++ {
		r, _, err := c.recordedRequest(path)
		if err != nil {
			return err
		}
		r.Runs = temp
		if f.Outcome.Print != "" {
			r.Seed = f.Setup.Other(try).Seed
		}
		t, err := c.prepare(r)
		if err != nil {
			return err
		}
		ran, dir, err := t.run(cmd.Context(), nil)
		if err != nil {
			return err
		}
		o, err := outcomeIn(hunt.Outcome{Dir: dir})
		if err != nil {
			return err
		}
		if o.Print != "" && try == 0 {
			if same, err = t.tellSame(out, path, dir, f); err != nil {
				return err
			}
			if !same {
				tries = otherSeeds
			}
		}
		if o.Alike(f.Outcome) {
			fmt.Fprintf(out, "%s: %s\n", strings.Join(o.Kinds, ", "), o.Told)
			return judged(fallacy.Invalid)
		}
		worst = fallacy.Worse(worst, ran.Verdict)
		if cmd.Context().Err() != nil {
			return cmd.Context().Err()
		}
		if try == tries-1 && !same && tries < otherSeedsMost && time.Since(began) < otherSeedsFor {
			tries++
		}
		if try == tries-1 {
			fmt.Fprintf(out, "%s: not found again in %d runs: %s\n", worst, tries, strings.Join(f.Kinds, ", "))
		}
	}
	return judged(worst)
}

// tellSame says how a run compares with the record of a find, and whether it is the same.
// Where other programs run it may be another run, as servers are mended and rebuilt.
func (t *prepared) tellSame(out io.Writer, path, again string, f hunt.Find) (same bool, err error) {
	first, err := results.Open(path)
	if err != nil {
		return false, err
	}
	second, err := results.Open(again)
	if err != nil {
		return false, err
	}
	before, err := machineOf(first)
	if err != nil {
		return false, err
	}
	after, err := machineOf(second)
	if err != nil {
		return false, err
	}
	text, parted := compared(first, before, second, after)
	if parted == nil {
		fmt.Fprintln(out, text)
		return true, nil
	}
	programs, err := t.fingerprints()
	if err != nil {
		return false, err
	}
	var others []string
	for _, p := range programs {
		if !slices.Contains(f.Programs, p) {
			others = append(others, p.Name)
		}
	}
	if len(others) == 0 || !errors.Is(parted, errParted) {
		return false, parted
	}
	fmt.Fprintf(out, "another run than the recorded one, as it runs another build of %s\n", strings.Join(others, ", "))
	return false, nil
}
