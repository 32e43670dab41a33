package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/charset"
	"github.com/fallacy-dev/fallacy/internal/compose"
	"github.com/fallacy-dev/fallacy/internal/hunt"
	"github.com/fallacy-dev/fallacy/internal/lazyregexp"
	"github.com/fallacy-dev/fallacy/internal/system"
	"github.com/fallacy-dev/fallacy/internal/targets/services"
	"github.com/spf13/pflag"
)

// files selects what is read of Compose files, and what runs beside the system.
type files struct {
	More     []string // further Compose files, each over those before
	Profiles []string
	Tests    string // directory of executables
	Template string // name of a test template in the containers
}

func (f *files) flags(set *pflag.FlagSet) {
	set.StringArrayVarP(&f.More, "file", "f", f.More, "Compose file, over those before; can be given several times")
	set.StringSliceVar(&f.Profiles, "profile", f.Profiles, "Compose: profiles whose services run as well")
	set.StringVar(&f.Template, "template", f.Template, "Compose: test template in the containers; default: one that the seed draws")
	set.StringVar(&f.Tests, "tests", f.Tests, "Compose: directory of executables that drive and check the system")
}

// usesFiles returns an error if the run would ignore tests, or a part of a system, that the user named:
// its verdict would be taken for theirs.
func (t *prepared) usesFiles(w *fallacy.Workload) error {
	if t.composed == nil {
		if given := t.files.arguments(); len(given) > 0 {
			return fmt.Errorf("%s needs a Compose file, and %s is none", strings.Join(given[:2], " "), t.typed)
		}
		return nil
	}
	if t.files.Tests != "" && w.Name != "tests" {
		return fmt.Errorf("--tests %s cannot be combined with the workload %s: a run has one of them", t.files.Tests, w.Name)
	}
	if t.files.Template != "" && !t.composed.bare {
		return fmt.Errorf("--template %s cannot be combined with the workload %s: a run has one of them", t.files.Template, w.Name)
	}
	return nil
}

// composed is what a run of Compose files has beside others.
type composed struct {
	project *compose.Project
	tests   *services.Tests // nil: none
	notes   []string
	usual   request // the settings of a run for which the user sets none
	bare    bool    // nothing but health is asked, unless there are test templates
	chosen  bool    // the user named the workload

	question *composeQuestion // nil: none
	asked    *services.Asked  // the workload that it leads to, if that runs
}

// hasServices matches a Compose file; descriptions have no such key.
var hasServices = lazyregexp.New(`(?m)^["']?services["']?\s*:|^\s*\{\s*"services"\s*:`)

// composeFiles returns the Compose files that a target stands for, with the workload that follows it;
// none if it is something else.
func composeFiles(what string, more []string) (paths []string, workload string) {
	at, workload := splitTest(what)
	if info, err := os.Stat(what); err == nil && info.IsDir() {
		return append(compose.Find(what), more...), ""
	}
	if what == "" && len(more) > 0 {
		return more, ""
	}
	if !isDescription(at) {
		return nil, ""
	}
	text, err := charset.ReadFile(at)
	if err != nil || !hasServices().Match(text) {
		return nil, ""
	}
	return append([]string{at}, more...), workload
}

// compose loads the system of Compose files.
func (t *prepared) compose(paths []string) error {
	p, err := loadProject(func() (*compose.Project, error) {
		return compose.Load(context.Background(), paths, compose.Options{Profiles: t.files.Profiles, Without: t.Without})
	})
	if err != nil {
		return err
	}
	c := &composed{project: p, notes: p.Notes}
	dir := t.files.Tests
	if own, ok := p.Extension["tests"].(string); ok && dir == "" {
		if dir = own; !filepath.IsAbs(own) {
			dir = filepath.Join(p.Dir, own)
		}
	}
	if dir != "" {
		if c.tests, err = services.LoadTests(dir); err != nil {
			return err
		}
	}
	if c.question, err = questionOf(p, paths[0]); err != nil {
		return err
	}
	subjects := p.With(system.Node)
	if len(subjects) == 0 {
		return errors.New("no service is a node that can be tested: all are clients or jobs")
	}
	c.notes = append([]string{cast(p.System)}, c.notes...)
	t.composed = c
	t.kind = &fallacy.TargetKind{
		Name: p.Name, Doc: "the services of " + strings.Join(paths, " and "),
		New: func(o fallacy.TargetOptions) (fallacy.Target, error) {
			if o.Topology != "" {
				return nil, fmt.Errorf("--topology %s: a Compose file has no topologies; -f adds another file that changes it", o.Topology)
			}
			return services.New(services.Options{System: p.System, Tests: c.tests, Asked: c.asked, Say: t.tell}), nil
		},
	}
	return nil
}

// tell passes a message on, once the run has begun.
func (t *prepared) tell(text string) {
	if t.say != nil {
		t.say(text)
	}
}

// cast says which services are what.
func cast(s *system.System) string {
	var parts []string
	for _, role := range []system.Role{system.Node, system.Client, system.Job} {
		if names := s.With(role); len(names) > 0 {
			parts = append(parts, role.String()+"s: "+strings.Join(names, ", "))
		}
	}
	return strings.Join(parts, " · ")
}

// The usual times of a system of services: they start and recover more slowly than a store.
const (
	composeTime     = time.Minute
	composeRecovery = time.Minute
	composeTimeout  = time.Minute     // of tests and health checks
	composeAnswer   = 5 * time.Second // of operations and health checks
	composeQuiet    = 6 * time.Second
	composeFault    = 4 * time.Second
)

// simulatedTests is how many tests start in a second on simulated hosts, beside a question to each service for its health. Programs
// start in no simulated time there, so that short ones would be started hundreds of times in it, which takes real time.
const simulatedTests = 20

// slower replaces the defaults that the user has left by those for a system of services.
func (t *prepared) slower() error {
	was := defaultRequest()
	if t.Nodes != was.Nodes && t.Nodes != strings.Join(t.names, ",") {
		return fmt.Errorf("--nodes %s: the nodes are the services of the file: --without leaves one out", t.Nodes)
	}
	timeout := composeTimeout
	if t.composed.asked != nil {
		timeout = composeAnswer
	}
	for _, d := range []struct {
		flag      string
		is        *time.Duration
		was, want time.Duration
	}{
		{"time", &t.Time, was.Time, composeTime}, {"recovery", &t.Recovery, was.Recovery, composeRecovery},
		{"op-timeout", &t.OpTimeout, was.OpTimeout, timeout},
		{"quiet-time", &t.Quiet, was.Quiet, composeQuiet}, {"fault-time", &t.Fault, was.Fault, composeFault},
	} {
		if *d.is == d.was && !t.isGiven(d.flag) {
			*d.is = d.want
		}
	}
	t.composed.usual = was
	usual := &t.composed.usual
	usual.Time, usual.Recovery, usual.OpTimeout, usual.Quiet, usual.Fault = composeTime, composeRecovery, timeout, composeQuiet, composeFault
	if t.On == "sim" && t.composed.asked == nil {
		usual.Rate = simulatedTests + float64(len(t.names))
		if t.Rate == was.Rate && !t.isGiven("rate") {
			t.Rate = usual.Rate
		}
	}
	if t.Concurrency == was.Concurrency {
		defer func() { usual.Concurrency = t.Concurrency }()
		n := len(t.composed.project.With(system.Node))
		if t.composed.asked != nil {
			n += 2 * len(t.composed.asked.At)
		} else if t.composed.tests != nil {
			n += t.testWorkers()
		}
		t.Concurrency = strconv.Itoa(n)
	}
	return nil
}

// testWorkers returns how many tests run at a time at most. On simulated hosts a run is the same on every machine.
func (t *prepared) testWorkers() int {
	if t.On == "sim" {
		return 4
	}
	return min(max(2, 2*runtime.NumCPU()), 8)
}

// compose makes a hunt fit a system of services, if it is one: it runs in containers unless a place has been chosen,
// and each run has the length and the clients that a single one would have.
func (h *hunting) compose(flags *pflag.FlagSet) {
	h.Given = givenIn(flags)
	if paths, _ := composeFiles(h.What, h.files.More); len(paths) == 0 {
		return
	}
	usual := defaultRequest()
	h.composes = true
	if !flags.Changed("on") {
		h.On = "docker"
	}
	if !flags.Changed("nodes") {
		h.Nodes = usual.Nodes
	}
	if !flags.Changed("time") {
		h.Time = usual.Time
	}
	if !flags.Changed("concurrency") {
		h.Concurrency = usual.Concurrency
	}
}

// as takes over from a prepared run what all runs of a system of services have in common.
func (h *hunting) as(t *prepared, s *hunt.Space) {
	h.Time, h.Recovery, h.OpTimeout, h.Quiet, h.Fault = t.Time, t.Recovery, t.OpTimeout, t.Quiet, t.Fault
	s.Time, s.Recovery, s.Quiet, s.Fault = t.Time, t.Recovery, t.Quiet, t.Fault
	s.Clients, s.Rate = t.test.Concurrency, t.Rate
	if t.composed.project.Subnet.IsValid() && h.On != "sim" {
		h.cores = 1 // two networks cannot have the addresses that the file asks for
	}
}

// composedWorkload returns the workload called name for a system of services. The default is what there
// is: tests, the question of x-fallacy, or health alone.
func (t *prepared) composedWorkload(c Catalogue, name string) (*fallacy.Workload, error) {
	own, nodes := t.composed, len(t.composed.project.With(system.Node))
	if own.chosen = name != ""; !own.chosen {
		switch {
		case own.tests != nil && (own.question == nil || t.files.Tests != ""):
			name = "tests"
		case own.question == nil:
			name, own.bare = "health", true
		}
	}
	switch {
	case name == "health":
		return services.Health(nodes), nil
	case name == "tests" && own.tests != nil:
		return own.tests.Workload(nodes), nil
	case name == "tests":
		return nil, errors.New("there are no tests: --tests DIR names a directory of executables")
	case own.question == nil:
		return nil, fmt.Errorf("nothing says how clients of the workload %s connect: add x-fallacy: {workload: %s, client: …} to the file, as docs/your-containers.md shows", name, name)
	}
	var err error
	if own.asked, err = t.askedOf(c, name); err != nil {
		return nil, err
	}
	return own.asked.Whole(nodes), nil
}

// arguments returns the flags that select the same system.
func (f files) arguments() []string { return request{files: f}.arguments(request{}) }
