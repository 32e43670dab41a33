package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/fallacy-dev/fallacy/internal/report"
	"github.com/fallacy-dev/fallacy/internal/run"
	"github.com/fallacy-dev/fallacy/learn"
	"github.com/fallacy-dev/fallacy/results"
	"github.com/spf13/cobra"
)

const learnDoc = `Try a mistake of distributed systems: see it happen, and see it mended.

Without a NAME, list the questions, in an order in which they can be read. With one, run a small
program that gets it wrong, on a few nodes within this process, and say what happened, which
operations prove it, what mends it, and what that costs. --mended runs the same program without
the mistake.

Time is virtual, so this takes about a second. The clients, faults and checkers are those of all
other runs. A seed always has the same history. Unless one is given, it is one of
the first that show the mistake, for the mended program as well.

--copy writes the program to a directory, as a node that reads messages on standard input and writes
them on standard output. It needs nothing but Go's standard library, and runs with fallacy run.

The exit code is 1 if the checkers found something, and 0 if they did not.`

const learnExamples = `  fallacy learn
  fallacy learn cache
  fallacy learn cache --mended
  fallacy learn cache --seed 7 --report cache.html
  fallacy learn cache --copy my-cache`

// lesson has the arguments of the command learn.
type lesson struct {
	seed   uint64 // 0: one that shows the mistake
	mended bool
	report string // file for the report; empty: none
	copy   string // directory for the program; empty: none
	json   bool
}

func learnCommand() *cobra.Command {
	var l lesson
	cmd := &cobra.Command{
		Use:     "learn [NAME]",
		Short:   "see a mistake of distributed systems happen, and see it mended",
		Long:    learnDoc,
		Example: learnExamples,
		Args:    cobra.MaximumNArgs(1),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return learn.Names(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && l.copy != "" {
				return errors.New("--copy copies one experiment: name it, as in fallacy learn cache --copy " + report.Quoted([]string{l.copy}))
			}
			if len(args) == 0 {
				return listQuestions(cmd.OutOrStdout())
			}
			e := learn.Find(args[0])
			if e == nil {
				return unknown("experiment", args[0], learn.Names())
			}
			if l.copy != "" {
				for _, other := range []string{"mended", "seed", "report", "json"} {
					if cmd.Flags().Changed(other) {
						return fmt.Errorf("--copy runs nothing, and writes the program with and without the mistake: leave out --%s", other)
					}
				}
				return l.copyTo(cmd.OutOrStdout(), e)
			}
			return unjudged(cmd.OutOrStdout(), l.run(cmd, e), l.json)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&l.mended, "mended", false, "run the program without the mistake")
	f.Uint64Var(&l.seed, "seed", 0, "seed of all random choices; 0: the first that shows the mistake")
	f.StringVar(&l.report, "report", "", "write the report to this file")
	f.StringVar(&l.copy, "copy", "", "write the program to this directory, as a node that runs alone, and do not run it here")
	f.BoolVar(&l.json, "json", false, "print the verdict and all findings as JSON")
	return cmd
}

// copyTo writes an experiment's program to a directory, and says how to run it.
func (l lesson) copyTo(w io.Writer, e *learn.Experiment) error {
	if err := e.Copy(l.copy); err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(l.copy, "README.md"))
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "program.go has what each node does. Build and run it:\n  cd %s\n", report.Quoted([]string{l.copy}))
	for line := range strings.Lines(string(text)) {
		if command, ok := strings.CutPrefix(line, "    "); ok {
			fmt.Fprint(w, "  "+command)
		}
	}
	return nil
}

func listQuestions(w io.Writer) error {
	widest := 0
	for _, name := range learn.Names() {
		widest = max(widest, len(name))
	}
	for _, p := range learn.Catalogue() {
		fmt.Fprintln(w, strings.ToUpper(p.Name))
		for _, e := range p.Experiments {
			fmt.Fprintf(w, "  %-*s  %s\n", widest, e.Name, e.Question)
		}
	}
	fmt.Fprintln(w, "\nNo run can honestly fail by these:")
	for _, u := range learn.Unfit() {
		fmt.Fprintf(w, "  %s: %s\n", u[0], u[1])
	}
	_, err := fmt.Fprintf(w, "\nTry one: fallacy learn %s\n", learn.Names()[0])
	return err
}

// run runs an experiment and says what happened.
func (l lesson) run(cmd *cobra.Command, e *learn.Experiment) error {
	t, err := l.recording(cmd.Context(), e)
	if err != nil {
		return err
	}
	r := run.JudgeHistory(cmd.Context(), recordOf(e, t, l.mended), t.History, t.Workload.Checkers)
	if l.report != "" {
		if err := reportFile(cmd.Context(), l.report, r, t.Workload, t.History); err != nil {
			return err
		}
	}
	if l.json {
		return announce(cmd.OutOrStdout(), r, "", true)
	}
	l.tell(cmd.OutOrStdout(), e, t, r)
	return judged(r.Verdict)
}

func (l lesson) recording(ctx context.Context, e *learn.Experiment) (learn.Recording, error) {
	if l.seed == 0 {
		t, err := e.Search(ctx)
		if err != nil || !l.mended {
			return t, err
		}
		l.seed = t.Seed
	}
	return e.Run(ctx, l.seed, l.mended)
}

// recordOf returns what is known of a recording besides its history.
func recordOf(e *learn.Experiment, t learn.Recording, mended bool) results.Run {
	r := results.Run{
		Name: "learn/" + e.Name, Target: "learn", Workload: t.Workload.Name, Seed: t.Seed, Nodes: t.Nodes, Front: t.Front, Concurrency: t.Concurrency, Rate: t.Rate,
		Command: []string{"fallacy", "learn", e.Name, "--seed", strconv.FormatUint(t.Seed, 10)},
	}
	if mended {
		r.Command = append(r.Command, "--mended")
	}
	if len(t.History) > 0 {
		r.Took = t.History[len(t.History)-1].Time
	}
	for _, n := range t.Nemeses {
		title, _, _ := strings.Cut(n.Doc, "\n")
		r.Faults = append(r.Faults, results.Fault{Name: n.Name, Title: title, Fallacy: n.Fallacy})
	}
	return r
}
