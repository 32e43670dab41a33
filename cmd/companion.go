package cmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"

	programs "github.com/fallacy-dev/fallacy/internal/companion"
	"github.com/fallacy-dev/fallacy/protocols"
)

// Programs of the module extras. They use libraries that are larger than the rest of
// fallacy, and that few users need.
const (
	bucketProgram  = "fallacy-bucket"
	parquetProgram = "fallacy-parquet"
)

// companion runs a program of the module extras, from the directory of this program or from
// PATH.
func companion(ctx context.Context, name string, in io.Reader, out io.Writer, args ...string) error {
	path, err := programs.Find(name)
	if err != nil {
		return err
	}
	c := exec.CommandContext(ctx, path, args...)
	c.Stdin, c.Stdout, c.Stderr = in, out, os.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// companion returns the name of the program of the module extras that the run's clients need; "" if there is none.
func (t *prepared) companion() string {
	if t.composed != nil && t.composed.asked != nil {
		if p, err := protocols.Find(protocols.All(), t.composed.question.protocol); err == nil {
			return p.Program
		}
	}
	if target, ok := t.target.(interface{ Companion() string }); ok {
		return target.Companion()
	}
	return ""
}
