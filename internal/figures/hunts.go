package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/hunt"
)

const (
	recordPage = "docs/track-record.md"
	huntsHead  = "| `fallacy hunt …` |"
	huntsCells = "%.1f | %d | %d | %d"
)

// hunted is a row of the table of hunts. Seeds that are neither valid nor invalid were unknown, or could not be run.
type hunted struct {
	minutes               float64 // of processor time
	seeds, valid, invalid int
}

func (h hunted) String() string {
	return fmt.Sprintf(huntsCells, h.minutes, h.seeds, h.valid, h.invalid)
}

// add adds a hunt of further seeds.
func (h *hunted) add(s hunt.Summary) {
	h.minutes, h.seeds = h.minutes+s.CPU.Minutes(), h.seeds+s.Seeds
	h.valid, h.invalid = h.valid+s.Verdicts[fallacy.Valid.String()], h.invalid+s.Verdicts[fallacy.Invalid.String()]
}

// huntedSoFar returns the row of a hunt, which is empty if there is none.
func huntedSoFar(rows []string, args string) (h hunted, err error) {
	if i := slices.IndexFunc(rows, func(row string) bool { return nameOf(row) == args }); i >= 0 {
		_, cells, _ := strings.Cut(rows[i], "` | ")
		_, err = fmt.Sscanf(cells, "%f | %d | %d | %d", &h.minutes, &h.seeds, &h.valid, &h.invalid)
	}
	return h, err
}

// huntOn continues a hunt of the table after its last seed, and returns the cells for all of it.
func huntOn(ctx context.Context, args string, span time.Duration) (string, error) {
	_, rows, _, err := read(recordPage, huntsHead)
	if err != nil {
		return "", err
	}
	h, err := huntedSoFar(rows, args)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "fallacy-figures-")
	if err != nil {
		return "", err
	}
	s, _, err := huntIn(ctx, dir, append(strings.Fields(args), "--shrink=0", "--why=0s", "--finds=0", "--for", span.String(), fmt.Sprintf("--seeds=%d..1000000", h.seeds+1))...)
	if err != nil {
		return "", err
	}
	h.add(s)
	if len(s.Finds) > 0 || len(s.Unrepeated) > 0 || s.Trouble > 0 {
		fmt.Fprintf(os.Stderr, "%s: there are failures to explain in %s\n", args, s.Dir)
		return h.String(), nil
	}
	return h.String(), os.RemoveAll(dir)
}
