package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/charset"
	"github.com/fallacy-dev/fallacy/internal/report"
	"github.com/fallacy-dev/fallacy/internal/suite"
	"github.com/fallacy-dev/fallacy/results"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const suiteDoc = `Run all tests of a file, and summarize their outcomes.

The file is YAML: a list of tests, each with parameters named like the flags of
"fallacy run", and of matrices of them. --schema prints its JSON Schema.

  name: nightly
  parallel: 2                         # tests at a time
  budget: 30m                         # no test is started after this time
  defaults: {time: 20s}
  tests:
    - matrix:
        target: [refstore]
        workload: [register, append]
        faults: [partition, [kill, pause], all]
      exclude:
        - {workload: append, faults: all}
    - {target: refstore, workload: register, bug: stale-read, expect: invalid}
    - {hunt: refstore/set, for: 5m, faults: [power, kill]}     # finds nothing: see fallacy hunt

Relative paths in the file start in the current directory or, if nothing is there, in the
directory of the file.

Each test has an expected verdict, valid by default. If a configuration that is known to
be bad passes, that is unexpected too. A test that could not be run because of a problem
of fallacy itself is retried (retries), which is reported; no other test is ever retried.

Outcomes are saved in --out as the tests end: outcomes.jsonl, finally summary.json and
index.html, and the runs themselves. After Ctrl-C or a crash, --resume continues the
suite. With --repeat each test runs several times, with another seed each, and the share
of invalid runs is reported with its confidence interval. --baseline compares that with
the summary.json of an earlier suite, which is also used to balance shards.

Exit codes: 0 all as expected, 1 some unexpected verdict, 3 some test could not be run,
2 some verdict unknown or test not run; 1 takes precedence over 3, and 3 over 2.`

const suiteExamples = `  fallacy suite nightly.yaml
  fallacy suite nightly.yaml --list
  fallacy suite nightly.yaml --repeat 20 --baseline last/summary.json
  fallacy suite nightly.yaml --junit junit.xml --markdown summary.md
  fallacy suite nightly.yaml --shard 2/5 --out shard-2
  fallacy merge shard-1 shard-2 shard-3 shard-4 shard-5 --out all
  fallacy suite nightly.yaml --k8s --shards 20 --k8s-image registry/fallacy --upload s3://results`

// suiteRequest has the arguments of the command suite.
type suiteRequest struct {
	catalogue Catalogue
	path      string
	out       string
	baseline  string
	upload    string
	shard     string
	repeat    int
	parallel  int
	seed      uint64
	budget    time.Duration
	failFast  bool
	resume    bool
	list      bool
	schema    bool
	k8s       bool
	job       suite.Job
	outputs   suiteOutputs
}

func suiteCommand(c Catalogue) *cobra.Command {
	s := suiteRequest{catalogue: c}
	cmd := &cobra.Command{
		Use:     "suite FILE.yaml",
		Short:   "run all tests of a file",
		Long:    suiteDoc,
		Example: suiteExamples,
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case s.schema:
				_, err := cmd.OutOrStdout().Write(suite.Schema(c.suiteFlags()))
				return err
			case len(args) == 0:
				return errors.New("no suite file given: name one, or use --schema to see its format")
			}
			s.path = args[0]
			return s.run(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	s.flags(cmd.Flags())
	return cmd
}

func (s *suiteRequest) flags(f *pflag.FlagSet) {
	f.StringVar(&s.out, "out", "", "directory for all results (default runs/suites/NAME/TIME)")
	f.BoolVar(&s.resume, "resume", false, "continue the suite in --out, if there is one")
	f.BoolVar(&s.list, "list", false, "print the tests, and run none")
	f.BoolVar(&s.schema, "schema", false, "print the JSON Schema of suite files")
	f.IntVar(&s.parallel, "parallel", 0, "number of slots; overrides the file")
	f.IntVar(&s.repeat, "repeat", 0, "how often each test runs; overrides the file")
	f.Uint64Var(&s.seed, "seed", 0, "source of the seeds of tests that have none; overrides the file")
	f.DurationVar(&s.budget, "budget", 0, "no test is started after this time; overrides the file")
	f.BoolVar(&s.failFast, "fail-fast", false, "start no test after the first unexpected outcome")
	f.StringVar(&s.baseline, "baseline", "", "summary.json of an earlier suite, to report changes and to balance shards")
	f.StringVar(&s.shard, "shard", "", "run one of several parts: 2/5, or auto/5 for the part given by JOB_COMPLETION_INDEX or CI_NODE_INDEX")
	f.StringVar(&s.upload, "upload", "", "bucket to copy --out to at the end: s3://NAME?region=…, file:///DIRECTORY")
	f.BoolVar(&s.k8s, "k8s", false, "print a Kubernetes Job that runs the suite in --shards pods, and run nothing")
	f.IntVar(&s.job.Shards, "shards", 1, "with --k8s: number of pods")
	f.StringVar(&s.job.Image, "k8s-image", "", "with --k8s: image whose entrypoint is fallacy")
	f.StringVar(&s.job.Claim, "k8s-claim", "", "with --k8s: PersistentVolumeClaim to write to, instead of --upload")
	f.StringVar(&s.job.CPU, "k8s-cpu", "2", "with --k8s: CPUs per pod")
	f.StringVar(&s.job.Memory, "k8s-memory", "4Gi", "with --k8s: memory per pod")
	s.outputs.flags(f)
}

// suiteFlags returns the flags of runs and hunts that a suite's tests may set.
func (c Catalogue) suiteFlags() []string {
	var names []string
	for _, command := range []*cobra.Command{runCommand(c), huntCommand(c)} {
		command.Flags().VisitAll(func(f *pflag.Flag) {
			if !slices.Contains(names, f.Name) {
				names = append(names, f.Name)
			}
		})
	}
	return suite.Flags(names)
}

// requestOf returns the request for a test of a suite.
func (c Catalogue) requestOf(test suite.Case, runs string) (request, error) {
	r := defaultRequest()
	cmd := &cobra.Command{}
	r.flags(cmd, c)
	r.twiceFlag(cmd.Flags())
	if err := cmd.ParseFlags(test.Args()[1:]); err != nil {
		return r, err
	}
	r.What, r.Runs, r.FaultsGiven, r.Given = test.What(), runs, cmd.Flags().Changed("faults"), givenIn(cmd.Flags())
	return r, nil
}

func (s *suiteRequest) run(ctx context.Context, stdout, stderr io.Writer) error {
	text, err := charset.ReadFile(s.path)
	if err != nil {
		return err
	}
	f, err := suite.Parse(s.path, text, s.catalogue.suiteFlags())
	if err != nil {
		return err
	}
	s.override(f)
	cases, err := s.cases(f)
	if err != nil {
		return err
	}
	if s.k8s {
		s.job.Bucket = s.upload
		return f.WriteKubernetes(stdout, text, s.job)
	}
	shard, err := suite.ParseShard(s.shard, nil)
	if err != nil {
		return err
	}
	past, pastText, err := s.past()
	if err != nil {
		return err
	}
	cases = shard.Take(cases, past.Durations())
	if s.list {
		for _, c := range cases {
			fmt.Fprintf(stdout, "%s: %s\n", c.Expect, c.ID())
		}
		return nil
	}
	dir, err := s.open(suite.HeadOf(f, text, shard, len(cases), pastText))
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }() // every outcome has been synced
	outcomes, err := dir.Outcomes()
	if err != nil {
		return err
	}
	p := newProgress(stderr)
	left := suite.Left(cases, outcomes)
	p.say("%s: %d tests, of which %d are already done: %s", f.Name, len(cases), len(cases)-len(left), dir.Path())
	ended := s.runner(f, dir, p).Run(ctx, left)
	return s.finish(context.WithoutCancel(ctx), dir, past, ended, stdout)
}

// override replaces settings of the file by those of the command line.
func (s *suiteRequest) override(f *suite.File) {
	if s.repeat > 0 {
		f.Repeat = s.repeat
	}
	if s.parallel > 0 {
		f.Parallel = s.parallel
	}
	if s.seed > 0 {
		f.Seed = s.seed
	}
	if s.budget > 0 {
		f.Budget = s.budget
	}
}

// cases returns the suite's tests, after checking that each can run.
func (s *suiteRequest) cases(f *suite.File) ([]suite.Case, error) {
	cases, err := f.Cases()
	if err != nil {
		return nil, err
	}
	for _, c := range cases {
		if err := s.catalogue.checkCase(beside(s.path, c)); err != nil {
			return nil, f.ErrorAt(c, whereLooked(s.path, err))
		}
	}
	return cases, nil
}

// checkCase returns an error if a test cannot run.
func (c Catalogue) checkCase(test suite.Case) error {
	if test.Hunts() {
		h, flags, err := c.huntingOf(test, "")
		if err == nil {
			_, _, _, err = h.check(flags)
		}
		if err == nil {
			_, err = h.common(flags)
		}
		return err
	}
	r, err := c.requestOf(test, "")
	if err == nil {
		_, err = c.prepare(r)
	}
	return err
}

func (s *suiteRequest) past() (suite.Summary, []byte, error) {
	if s.baseline == "" {
		return suite.Summary{}, nil, nil
	}
	text, err := os.ReadFile(s.baseline)
	if err != nil {
		return suite.Summary{}, nil, err
	}
	past, err := suite.ReadSummary(s.baseline)
	return past, text, err
}

func (s *suiteRequest) open(head suite.Head) (*suite.Dir, error) {
	if s.out == "" {
		if s.resume {
			return nil, errors.New("--resume needs --out, the directory of the suite to continue")
		}
		s.out = filepath.Join("runs", "suites", results.SafeName(head.Name), time.Now().UTC().Format("20060102T150405.000Z"))
	}
	if s.resume {
		if _, err := os.Stat(s.out); err == nil {
			return suite.Resume(s.out, head)
		}
	}
	return suite.Create(s.out, head)
}

func (s *suiteRequest) runner(f *suite.File, dir *suite.Dir, p *progress) *suite.Runner {
	return &suite.Runner{
		Do: func(ctx context.Context, c suite.Case) (suite.Result, error) {
			c = beside(s.path, c)
			if c.Hunts() {
				return s.catalogue.huntCase(ctx, c, dir.Runs())
			}
			r, err := s.catalogue.requestOf(c, dir.Runs())
			if err != nil {
				return suite.Result{}, err
			}
			t, err := s.catalogue.prepare(r)
			if err != nil {
				return suite.Result{}, err
			}
			if t.usual == withoutPartitions {
				p.say("%s: %s", c.Title(), t.usual)
			}
			run, path, err := t.run(ctx, nil)
			result := resultOf(run, path)
			result.Again = t.command()
			if t.repeat && err == nil {
				if _, err = t.again(ctx, path); errors.Is(err, errParted) { // the verdict is about one of two runs
					result.Verdict, result.Reason, err = fallacy.Unknown, err.Error(), nil
				}
			}
			return result, err
		},
		Note: dir.Note, Say: func(text string) { p.say("%s", text) },
		Slots: f.Parallel, Retries: f.Retries, Budget: f.Budget, FailFast: s.failFast,
	}
}

// resultOf returns the part of a run's results that a suite saves.
func resultOf(run results.Run, dir string) suite.Result {
	r := suite.Result{Verdict: run.Verdict, Reason: run.Reason, Ops: run.Ops.Invoked, Dir: dir, Headline: report.Headline(run)}
	for _, f := range run.Findings {
		for _, a := range f.Anomalies {
			if f.Verdict == fallacy.Invalid && r.Told == "" {
				r.Told = a.Why
			}
			if !slices.Contains(r.Anomalies, a.Name) {
				r.Anomalies = append(r.Anomalies, a.Name)
			}
		}
	}
	if d, err := results.Open(dir); err == nil {
		if page, err := report.Load(d); err == nil { // what the report tells first
			r.Lead = page.Lead
		}
	}
	return r
}

// finish writes and prints the summary of the outcomes.
func (s *suiteRequest) finish(ctx context.Context, dir *suite.Dir, past suite.Summary, ended error, stdout io.Writer) error {
	outcomes, err := dir.Outcomes()
	if err != nil {
		return err
	}
	if errors.Is(ended, context.Canceled) {
		ended = fmt.Errorf("interrupted: continue with --out %s --resume", dir.Path())
	}
	summary := suite.Summarize(dir.Head, outcomes, ended)
	if s.baseline != "" {
		summary.Compare(past, s.baseline)
	}
	if err := s.outputs.write(summary, s.path, dir, stdout); err != nil {
		return err
	}
	if s.upload != "" {
		prefix, err := upload(ctx, dir, s.upload)
		if err != nil {
			return err
		}
		fmt.Fprintf(stdout, "uploaded to %s under %s\n", s.upload, prefix)
	}
	return judgedSuite(summary)
}

// judgedSuite returns the suite's exit code as an error.
func judgedSuite(s suite.Summary) error {
	switch s.Worst() {
	case suite.AsExpected:
		return nil
	case suite.Unexpected:
		return verdictError{fallacy.Invalid}
	case suite.NotRun:
		return fmt.Errorf("%d tests could not be run", s.Count(suite.NotRun))
	}
	return verdictError{fallacy.Unknown}
}
