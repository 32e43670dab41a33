package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/controller"
	"github.com/fallacy-dev/fallacy/internal/remote"
	"github.com/fallacy-dev/fallacy/internal/report"
	"github.com/fallacy-dev/fallacy/internal/run"
	"github.com/fallacy-dev/fallacy/internal/sim/guest"
	"github.com/fallacy-dev/fallacy/internal/targets/external"
	"github.com/fallacy-dev/fallacy/internal/targets/services"
	"github.com/fallacy-dev/fallacy/results"
)

// run performs the test and judges it. It returns the run and its directory. The error reports
// problems of fallacy itself; what was recorded until then is kept.
func (t *prepared) run(ctx context.Context, p *progress) (results.Run, string, error) {
	made, dir, err := t.runOnNodes(ctx, p)
	if ways := external.WaysToGet(t.kind.Record); ways != "" && errors.Is(err, exec.ErrNotFound) {
		err = fmt.Errorf("%w\n%s", err, strings.TrimSpace(ways))
	}
	return made, dir, err
}

// runOnNodes does the run where its nodes are.
func (t *prepared) runOnNodes(ctx context.Context, p *progress) (results.Run, string, error) {
	if t.simulates() {
		return t.simulate(ctx, p)
	}
	if t.On != "sim" {
		if err := t.discover(ctx, func(text string) { p.say("%s", text) }); err != nil {
			return results.Run{}, "", err
		}
	}
	made, dir, err := run.Run(ctx, t.asTrial(p))
	if dir != "" && t.asked != nil {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, askedPlan), t.asked, 0o644))
	}
	return made, dir, err
}

// askedPlan is the plan that a run was given, in the run's directory: the file that was given may be
// another one later. The plan that it came to, plan.json, has the same faults a little later.
const askedPlan = "asked-plan.json"

func (t *prepared) asTrial(p *progress) run.Trial {
	say := func(text string) { p.say("%s", text) }
	if t.say = say; t.composed != nil && !t.simulates() { // the controller in the machine has said that
		for _, note := range t.composed.notes {
			say(note)
		}
	}
	write := report.Write
	if t.unreported {
		write = func(*results.Dir, results.Run, fallacy.History) error { return nil }
	}
	var goesOn func(context.Context) (run.Trial, error)
	if t.Continued {
		goesOn = func(context.Context) (run.Trial, error) { return t.goOn(p) }
	}
	var steps func(int) (controller.Step, error)
	begin := p.start
	if guest.Inside() {
		steps = askForSteps()
		begin = func(length time.Duration) {
			if !t.UnsyncedStart {
				syncNodes(say)
			}
			p.start(length)
		}
	}
	extra := t.extra
	if t.composed != nil && t.composed.asked != nil {
		extra = services.WithoutHealth(extra)
	}
	return run.Trial{
		Test:  t.test,
		Nodes: t.names,
		Open: run.Through(func(ctx context.Context, ports []string) (remote.Dialer, error) {
			return t.dial(ctx, ports, say)
		}),
		About:   t.about(),
		Runs:    t.Runs,
		Report:  write,
		Lenient: t.optional,
		Pace:    t.keepPace(t.awaitsNodes(), p.say),

		Continue:   goesOn,
		Steps:      steps,
		Longer:     t.Longer,
		AwaitNodes: t.awaitsNodes(),

		StartTimeout: t.Start,
		Checkers:     extra,
		Unjudged:     t.On == "sim",
		Watch:        run.Watch{Say: say, Begin: begin, Until: p.prolong, Note: p.note, Early: p.cut, End: p.stop},
	}
}

// about returns what the run's record says about its arguments.
func (t *prepared) about() results.Run {
	run := results.Run{Target: t.kind.Name, Command: t.command(), Version: version(), Remote: t.On, Model: t.offer.Model, Parameters: t.chosen()}
	for _, b := range t.kind.Bugs {
		if b.Name == t.Bug && len(b.Anomalies) > 0 {
			run.Bug = t.Bug
			run.BugDoc, _, _ = strings.Cut(b.Doc, "\n")
		} else if b.Name == t.Bug {
			run.Parameters["variant"] = t.Bug
		}
	}
	return run
}

// chosen returns the chosen options of the target and the workload, for readers.
func (t *prepared) chosen() map[string]string {
	all := make(map[string]string)
	for name, n := range t.offer.Options {
		all["option "+name] = strconv.Itoa(n)
	}
	if t.Topology != "" {
		all["topology"] = t.Topology
	}
	if t.Latency != "" {
		all["latency"] = t.Latency
	}
	if t.composed != nil {
		all["services"] = strings.Join(t.composed.notes, "; ")
	}
	if len(t.offer.Without) > 0 {
		all["without"] = strings.Join(t.offer.Without, ", ")
	}
	return all
}
