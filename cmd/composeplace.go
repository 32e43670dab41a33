package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/report"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/internal/system"
	"github.com/fallacy-dev/fallacy/results"
	"github.com/spf13/pflag"
)

// The services of a Compose file run on simulated hosts if they work there, and else in containers. No file tells whether they
// do: a program may need a call that the machine refuses, and a test may need the user's environment. So they are tried there
// first without faults, and what the machine lacks is not mistaken for the effect of a fault.

// rehearsalTime is how long they are tried.
const rehearsalTime = 4 * time.Second

// A placement is the choice of a place for services.
type placement struct {
	line string // says which place and why; "" if there was no choice

	// The rehearsal and its directory, if it has shown a bug. The command is invalid then, whatever its own runs show.
	failed *results.Run
	dir    string
}

// placeServices sets the flag --on if r is about a Compose file and the user has left it open.
func (c Catalogue) placeServices(ctx context.Context, r request, flags *pflag.FlagSet, p *progress) (placement, error) {
	if paths, _ := composeFiles(r.What, r.files.More); len(paths) == 0 || flags.Changed("on") {
		return placement{}, nil
	}
	if err := sim.Supported(); err != nil { // before images are unpacked for it
		return placement{line: fmt.Sprintf("using --on docker: %v", err)}, flags.Set("on", "docker")
	}
	r.On, r.FaultsGiven = "sim", flags.Changed("faults")
	r.give("on")
	_, refused := c.prepare(r)
	t, err := c.prepare(r.rehearsal())
	if refused != nil || err != nil {
		return placement{}, nil // the run itself reports what is wrong with the request
	}
	var place placement
	obstacle := onlyInContainers(t.composed.project.System)
	if obstacle == nil {
		p.say("trying the services on simulated hosts, without faults; --on sim or --on docker skips that")
		place, obstacle = t.rehearse(ctx)
	}
	switch {
	case ctx.Err() != nil:
		return placement{}, errors.New("interrupted before the run began")
	case obstacle != nil:
		return placement{line: fmt.Sprintf("using --on docker: %v", obstacle)}, flags.Set("on", "docker")
	}
	place.line = "using --on sim: the power is cut as well, and the same seed gives the same history"
	return place, flags.Set("on", "sim")
}

// overrules reports whether the rehearsal has shown a bug that a command with this verdict has missed, and says so.
func (place placement) overrules(verdict fallacy.Verdict, p *progress) bool {
	if place.failed == nil || verdict == fallacy.Invalid {
		return false
	}
	p.say("this was %s, but the short run without faults before it was invalid: %s; it is kept in %s", verdict, mainReason(*place.failed), place.dir)
	return true
}

// rehearsal returns the request for a short run of the same system and workload without faults.
func (r request) rehearsal() request {
	r.reset("plan", "races", "timing", "trace", "start-seed")
	r.Faults, r.FaultsGiven, r.Time, r.Checkers, r.repeat = "none", true, rehearsalTime, nil, false
	r.give("faults", "time")
	return r
}

// onlyInContainers returns why a system cannot run on simulated hosts as its file says, if that is known beforehand.
func onlyInContainers(all *system.System) error {
	if i := slices.IndexFunc(all.Services, func(s *system.Service) bool {
		return s.Limits.Memory > 0 || s.Limits.CPUs > 0 || len(s.Limits.Sysctls) > 0
	}); i >= 0 {
		return fmt.Errorf("%s has sysctls or a limit of memory or processors, which simulated hosts do not enforce", all.Services[i].Name)
	}
	return nil
}

// rehearse does the run, and returns why the services do not work on simulated hosts. It is kept unless it is valid.
func (t *prepared) rehearse(ctx context.Context) (place placement, err error) {
	if t.Runs, err = os.MkdirTemp("", "fallacy-rehearsal-"); err != nil {
		return place, err
	}
	made, dir, err := t.run(ctx, nil)
	switch {
	case ctx.Err() != nil || err == nil && made.Verdict == fallacy.Valid:
		return place, os.RemoveAll(t.Runs)
	case err != nil:
		_ = os.Remove(t.Runs) // if it is empty; else the error names the logs in it
		return place, fmt.Errorf("the services do not run on simulated hosts: %s", strings.Join(strings.Fields(err.Error()), " "))
	case showsBug(made):
		return placement{failed: &made, dir: dir}, nil
	}
	return place, fmt.Errorf("on simulated hosts a run without faults was %s: %s; it is kept in %s", made.Verdict, mainReason(made), dir)
}

// showsBug reports whether a run has an anomaly that no gap of the machine explains. A call that it refuses, or a variable that
// is missing there, makes programs crash and tests fail, but gives no wrong answers.
func showsBug(run results.Run) bool {
	return slices.ContainsFunc(run.Findings, func(f results.Finding) bool {
		return len(f.Anomalies) > 0 && !slices.Contains([]string{"crashes", "exits", "returns", "tests"}, f.Checker)
	})
}

// mainReason returns the first anomaly of a run, or else why it is unknown.
func mainReason(run results.Run) string {
	for _, f := range run.Findings {
		if len(f.Anomalies) > 0 {
			return f.Anomalies[0].Name + ": " + report.Brief(f.Anomalies[0].Why)
		}
	}
	return run.Reason
}
