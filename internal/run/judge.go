package run

import (
	"context"
	"errors"
	"io/fs"
	"strings"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/checkers"
	"github.com/fallacy-dev/fallacy/internal/lazyregexp"
	"github.com/fallacy-dev/fallacy/internal/nodelog"
	"github.com/fallacy-dev/fallacy/nemesis"
	"github.com/fallacy-dev/fallacy/results"
)

// fatalFault matches the exit of a process that the processor has stopped, also as a shell reports it. Other exits before the
// run begins are no crashes: many servers exit or abort until those that they need have started.
var fatalFault = lazyregexp.New(`^signal: (segmentation fault|bus error|illegal instruction|floating point exception)|^exit status 13[2569]$`)

// General returns the checkers that judge every run, given what is known of it and its
// nodes' logs, as <node>/<file>; may be nil.
func General(run results.Run, logs fs.FS) []*fallacy.Checker {
	trial := checkers.Trial{Nodes: run.Nodes, Final: run.Final, Lost: run.Lost, OpTimeout: run.OpTimeout, Waited: run.Recovery > 0, OnlyAccepts: run.OnlyAccepts, Unlike: run.Unlike, Front: run.Front, LastWords: func(node string) string { return lastLine(logs, node) }}
	for _, f := range run.Faults {
		trial.Faults = append(trial.Faults, f.Name)
	}
	var ends []checkers.End
	for _, m := range run.Members {
		for _, e := range m.Exits {
			if !e.Expected && (e.At >= 0 || fatalFault().MatchString(e.Status)) {
				ends = append(ends, checkers.End{Node: m.Node, At: e.At, Status: e.Status, Output: e.Output})
			}
		}
	}
	all := []*fallacy.Checker{checkers.CoverageOf(trial), checkers.Exits(len(run.Nodes), ends), checkers.Stats(), checkers.Recovery()}
	if len(run.CrashPatterns) > 0 {
		all = append(all, checkers.Crashes(logs, run.CrashPatterns))
	}
	if run.Unlike && len(run.Faults) > 0 {
		all = append(all, checkers.Returns(run.Nodes, run.Recovery))
	}
	if checkers.HasAssertions(logs) {
		all = append(all, checkers.Assertions(logs))
	}
	if nodelog.Kept(logs) {
		all = append(all, Mistakes(logs))
	}
	return all
}

// Report writes the report of a run into its directory.
type Report func(dir *results.Dir, run results.Run, h fallacy.History) error

// Judge runs all checkers on the history in dir, and saves their findings and the report.
func Judge(ctx context.Context, run results.Run, dir *results.Dir, all []*fallacy.Checker, report Report) (results.Run, error) {
	h, damage, err := dir.History()
	if err != nil {
		return run, err
	}
	return save(JudgeHistory(ctx, run, h, all), h, damage, dir, report)
}

// save saves a judged run with its plan and its report.
func save(run results.Run, h fallacy.History, damage *results.Damage, dir *results.Dir, report Report) (results.Run, error) {
	plan, err := nemesis.PlanOf(h, run.Seed, run.Time)
	if err != nil {
		return run, err
	}
	run = lessDamage(run, damage)
	return run, errors.Join(dir.SaveJSON("plan.json", plan), dir.SaveRun(run), report(dir, run, h))
}

// lessDamage returns run as it can be judged if its history is damaged: only a part was read,
// which proves nothing about the rest.
func lessDamage(run results.Run, damage *results.Damage) results.Run {
	if damage != nil {
		run.Reason = strings.TrimSuffix(damage.String()+"; "+run.Reason, "; ")
		run.Verdict = fallacy.Worse(run.Verdict, fallacy.Unknown)
	}
	return run
}

// JudgeHistory returns run with the verdict and the findings of all checkers on h.
func JudgeHistory(ctx context.Context, run results.Run, h fallacy.History, all []*fallacy.Checker) results.Run {
	run.Findings, run.Ops, run.Complaints = nil, results.Count(h), results.Complaints(h)
	for _, j := range checkers.Judge(ctx, h, all, checkers.Options{}) {
		checkers.Unanswered(&j.Finding, h)
		run.Findings = append(run.Findings, results.Finding{Checker: j.Checker, Title: j.Title, Finding: j.Finding, Took: j.Took})
	}
	return concluded(run)
}

// concluded returns run with the verdict that follows from its findings, and the reason if
// that is unknown.
func concluded(run results.Run) results.Run {
	run.Verdict, run.Reason = fallacy.Unknown, ""
	for i, f := range run.Findings {
		if i == 0 {
			run.Verdict = fallacy.Valid
		}
		run.Verdict = fallacy.Worse(run.Verdict, f.Verdict)
		if f.Verdict == fallacy.Unknown && run.Reason == "" {
			run.Reason = f.CannotTell()
		}
	}
	for _, c := range run.Complaints {
		if run.Verdict == fallacy.Unknown && c.OK == 0 && 2*c.Count >= c.Of {
			run.Reason += "; " + c.String()
		}
	}
	return run
}
