package cmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers/txn"
	"github.com/fallacy-dev/fallacy/internal/report"
	"github.com/fallacy-dev/fallacy/results"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const runDoc = `Run a workload against a target under faults, and judge the history.

TARGET[/WORKLOAD] selects both, refstore/register by default: see "fallacy list
targets" and "fallacy list workloads". Your own system is described by a file,
./mine.yaml[/WORKLOAD], which says how to start its nodes and which program, in any
language, is its client: see docs/your-system.md. The file can also say what the system
guarantees and what it lacks; --model, --without and --option do so for a single run.

A Compose file, or its directory, is a system of services, which runs as it is: on simulated
hosts if a short run without faults is valid there, and else on Docker. --tests DIR runs your
own tests beside it. See docs/your-containers.md.

A node that was written for Maelstrom, in any language, is a target by its file or command:
./node, or "python3 node.py". -w names its workload; without it, all are listed. See
docs/maelstrom.md.

With --on sim everything runs in a simulated machine, on Linux on x86-64: unmodified
servers on hosts of their own, with one clock, one network and one source of randomness, so
that the same seed gives the same history to the byte, which --twice checks. The faults
power and disk only work there. This is the default for the bundled store, where it works.
See docs/simulated-machine.md, and fallacy replay.

With --on local, nodes are processes on this machine. They are connected through proxies of
fallacy, and each has a wall clock of its own. This is the default for everything else.

In neither case does anything have to be installed, and root is not needed. Every fault is
verified to have taken effect.

With --on docker every node is a container, created from the target's official image if
that exists or can be pulled, from the image that --image names, or from the programs
installed on this machine (--image host). fallacy's own binary is copied into the
containers and must be static (built with CGO_ENABLED=0). Faults on links are applied to
the packets in the containers' own network.

With --on ssh every node is a machine, --nodes n1,n2,n3. Hosts are resolved as ssh does it,
and refused unless their key is known. A password is taken from FALLACY_SSH_PASSWORD.

The verdict is printed to standard output, progress to standard error. The run is kept in
runs/<target>-<workload>/<time>/: the report in report.html, every operation in
history.jsonl.zst, run.json, plan.json, and the nodes' logs.

Ctrl-C ends a run early; it is still healed and judged. A second Ctrl-C ends it at once;
the nodes then heal and end on their own. Ctrl-\ (SIGQUIT) also ends it at once, and prints the
stack of every goroutine for a bug report.`

const runExamples = `  fallacy run
  fallacy run refstore/append --faults partition:leader,kill --time 60s
  fallacy run refstore/set --bug no-fsync            a store that forgets: what is found?
  fallacy run --seed 42                              the same history every time
  fallacy run --plan runs/latest/plan.json           the same faults at the same times
  fallacy run --seed 42 --twice                      in the simulated machine, two times the same
  fallacy run --on local                             with processes on this machine
  fallacy run refstore/register --on docker          the same in containers
  fallacy run etcd/register --on docker --faults packet,partition
  fallacy run etcd/register --on ssh --nodes n1,n2,n3 --ssh-key id_ed25519
  fallacy run --nodes 3 --concurrency 4n --rate 0    as fast as it can
  fallacy run docker-compose.yaml --tests ./tests    your services, and your own tests
  fallacy run ./mine.yaml --faults kill,pause        a system of your own
  fallacy run ./node -w broadcast --faults partition a node written for Maelstrom
  fallacy run ./node -w lin-kv -- --verbose          what follows -- are its arguments`

func runCommand(c Catalogue) *cobra.Command {
	r := defaultRequest()
	r.On = "" // for a single run fallacy chooses
	var asJSON bool
	cmd := &cobra.Command{
		Use:               "run [TARGET[/WORKLOAD]] [-- ARGUMENTS]",
		Short:             "run a test and judge it",
		Long:              runDoc,
		Example:           runExamples,
		Args:              atMostOne,
		ValidArgsFunction: complete(c.everyTest),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				r.What = withArguments(args)
			} else if len(r.files.More) > 0 {
				r.What = ""
			}
			p := newProgress(cmd.ErrOrStderr())
			t, place, err := c.prepareTyped(cmd.Context(), &r, cmd.Flags(), p)
			if err != nil {
				return troubled(cmd.OutOrStdout(), err, asJSON)
			}
			if t.usual != "" {
				p.say("%s", t.usual)
			}
			if t.bypassed() {
				p.say("%s", linksBypassed)
			}
			run, dir, err := t.run(cmd.Context(), p)
			if err != nil {
				return troubled(cmd.OutOrStdout(), err, asJSON)
			}
			if t.repeat {
				if err := t.twice(cmd, dir); err != nil {
					return unjudged(cmd.OutOrStdout(), err, asJSON)
				}
			}
			if place.overrules(run.Verdict, p) {
				run, dir = *place.failed, place.dir
			}
			err = announce(cmd.OutOrStdout(), run, dir, asJSON)
			if next := t.next(run.Verdict); next != "" && !asJSON {
				fmt.Fprintln(cmd.ErrOrStderr(), next)
			}
			return err
		},
	}
	r.flags(cmd, c)
	r.twiceFlag(cmd.Flags())
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the verdict and all findings as JSON")
	inGroups(cmd)
	return cmd
}

// prepareTyped prepares the run that a command line asks for. The flags are bound to r.
func (c Catalogue) prepareTyped(ctx context.Context, r *request, flags *pflag.FlagSet, p *progress) (*prepared, placement, error) {
	r.Given = givenIn(flags)
	place, err := c.placeServices(ctx, *r, flags, p)
	if err != nil {
		return nil, place, err
	}
	r.usual, r.FaultsGiven, r.Given = place.line, flags.Changed("faults"), givenIn(flags)
	t, err := c.prepare(*r)
	return t, place, err
}

// flags adds the flags of a run to a command, whose defaults are the values of r.
func (r *request) flags(cmd *cobra.Command, c Catalogue) {
	r.declare(cmd.Flags())
	_ = cmd.RegisterFlagCompletionFunc("faults", complete(faultNames)) // cannot fail: the flag exists
	_ = cmd.RegisterFlagCompletionFunc("workload", complete(c.workloadNames))
	_ = cmd.RegisterFlagCompletionFunc("checker", complete(c.checkerNames))
	_ = cmd.RegisterFlagCompletionFunc("bug", complete(c.bugNames))
	_ = cmd.RegisterFlagCompletionFunc("on", complete(remotes))
}

// declare binds a flag to each setting of a run. The command that repeats a run has them in this order, made from
// here: see command.go.
func (r *request) declare(f *pflag.FlagSet) {
	r.asking.flags(f)
	f.StringVar(&r.Bug, "bug", r.Bug, "planted bug, or variant of a description, to run the target with: see fallacy list bugs")
	f.StringVar(&r.Topology, "topology", r.Topology, "topology of the target, if it offers several: see fallacy list targets NAME")
	f.StringVar(&r.Model, "model", r.Model, "weaker guarantee to check instead: see fallacy list workloads NAME")
	f.StringSliceVar(&r.Without, "without", r.Without, "functions of the workload that the target lacks, such as cas")
	f.StringToIntVar(&r.Options, "option", r.Options, "options of the workload, as in keys=10,ops=8: see fallacy list workloads NAME")
	f.Lookup("option").DefValue = "" // which is not shown, as [] would be
	r.place.flags(f)
	f.StringVar(&r.Faults, "faults", r.Faults, "faults, comma-separated, with variants (partition:bridge) or names (kill:n1, partition:api+db); all, or none; with --on sim the default has power as well")
	f.StringVar(&r.Plan, "plan", r.Plan, "repeat the faults of this plan.json at the same times")
	f.StringVar(&r.Nodes, "nodes", r.Nodes, "number of nodes, or their names: n1,n2,n3")
	f.StringVar(&r.Concurrency, "concurrency", r.Concurrency, "number of clients; 2n means two for each node")
	f.Float64Var(&r.Rate, "rate", r.Rate, "operations per second of all clients together; 0: no limit")
	f.DurationVar(&r.Time, "time", r.Time, "duration of the workload under faults")
	f.DurationVar(&r.OpTimeout, "op-timeout", r.OpTimeout, "how long to wait for an answer; after that the outcome counts as unknown")
	f.DurationVar(&r.Recovery, "recovery", r.Recovery, "maximum time to wait after the faults until every node serves again")
	f.StringSliceVar(&r.Checkers, "checker", r.Checkers, "additional checker: a name, or the path of a program")
	f.DurationVar(&r.CheckerTime, "checker-time", r.CheckerTime, "how long each additional checker may take; 0: 5m")
	f.DurationVar(&r.Start, "start-timeout", r.Start, "maximum time until every node is ready (default 30s, or as in the target's description)")
	f.DurationVar(&r.Quiet, "quiet-time", r.Quiet, "average pause between faults; without it, faults keep the pace of a system that takes long to start")
	f.DurationVar(&r.Fault, "fault-time", r.Fault, "average duration of a fault")
	r.files.flags(f)
	f.Uint64Var(&r.StartSeed, "start-seed", r.StartSeed, "sim: seed until all nodes serve, where --seed takes over; 0: --seed counts from the beginning")
	f.BoolVar(&r.Continued, "continued", r.Continued, "")
	f.DurationVar(&r.Longer, "longer", r.Longer, "")
	_ = f.MarkHidden("continued") // for the simulated machine
	_ = f.MarkHidden("longer")    // for runs that fallacy replay --time has made
	f.StringVar(&r.Runs, "runs", r.Runs, "directory for runs")
	f.Uint64Var(&r.Seed, "seed", r.Seed, "seed of all random choices; 0: a new one each time")
}

// complete returns a completion function for a flag or an argument with a list of names.
func complete(names func() []string) func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return names(), cobra.ShellCompDirectiveNoFileComp
	}
}

// verdictJSON is the output of --json.
type verdictJSON struct {
	Verdict   fallacy.Verdict   `json:"verdict"`
	Reason    string            `json:"reason,omitempty"`
	Workload  string            `json:"workload,omitempty"`
	Examined  int               `json:"examined"`
	Anomalies []fallacy.Anomaly `json:"anomalies"`
	Run       string            `json:"run,omitempty"` // the run's directory
	Seed      uint64            `json:"seed,omitempty"`
	Models    *txn.Verdicts     `json:"models,omitempty"`
	Findings  []results.Finding `json:"findings"`

	Interrupted bool             `json:"interrupted,omitempty"` // the run was ended early
	Evidence    *report.Evidence `json:"evidence,omitempty"`    // what the run has shown under faults
	Error       string           `json:"error,omitempty"`       // why there is no verdict: a problem of fallacy itself
}

// troubled prints an object for a run without a verdict if JSON is wanted, and returns err.
func troubled(w io.Writer, err error, asJSON bool) error {
	if !asJSON {
		return err
	}
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	return errors.Join(err, out.Encode(verdictJSON{Anomalies: []fallacy.Anomaly{}, Findings: []results.Finding{}, Error: err.Error()}))
}

// unjudged is troubled for an error that may contain a verdict, which has been printed
// already.
func unjudged(w io.Writer, err error, asJSON bool) error {
	var verdict verdictError
	if err == nil || errors.As(err, &verdict) {
		return err
	}
	return troubled(w, err, asJSON)
}

// announce prints the verdict, and returns it as an error unless it is valid.
func announce(w io.Writer, run results.Run, dir string, asJSON bool) error {
	if !asJSON {
		summarize(w, run, dir)
		return judged(run.Verdict)
	}
	v := verdictJSON{Verdict: run.Verdict, Reason: run.Reason, Workload: run.Workload, Anomalies: []fallacy.Anomaly{}, Run: dir, Seed: run.Seed, Interrupted: run.Interrupted, Evidence: report.EvidenceOf(run), Findings: run.Findings}
	for _, f := range run.Findings {
		v.Examined = max(v.Examined, f.Examined)
		v.Anomalies = append(v.Anomalies, f.Anomalies...)
		if details, ok := f.Details.(txn.Details); ok {
			v.Models = &details.Models
		}
	}
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	if err := out.Encode(v); err != nil {
		return fmt.Errorf("print the findings: %w", err)
	}
	return judged(run.Verdict)
}
