package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/remote"
	"github.com/fallacy-dev/fallacy/internal/remote/docker"
	"github.com/fallacy-dev/fallacy/internal/remote/local"
	remotesim "github.com/fallacy-dev/fallacy/internal/remote/sim"
	"github.com/fallacy-dev/fallacy/internal/remote/ssh"
	"github.com/fallacy-dev/fallacy/internal/system"
	"github.com/spf13/pflag"
)

// remotes returns the values of --on.
func remotes() []string { return []string{"local", "sim", "docker", "ssh"} }

// place describes where the nodes run, and with which programs.
type place struct {
	On     string // empty: fallacy decides, and says why in usual
	usual  string // a line that says where fallacy has put the nodes, and why
	Image  string
	Binary string
	IPv6   bool
	repeat bool        // the run is repeated afterwards, and has to be the same
	trace  string      // file for a trace of the simulated machine's system calls
	Races  string      // functions in which the simulated machine takes the processor away; empty: none
	Timing string      // settings of the simulated machine: usualTiming, drawnTiming or a list
	ssh    ssh.Options // how to reach machines

	Longer    time.Duration // until when the workload of an extended run lasts
	StartSeed uint64        // of all that chance decides in the simulated machine until the nodes serve; 0: the run's seed

	UnsyncedStart bool // power cuts also take what nodes wrote until all were ready
}

// passwordVariable is the environment variable with the password: a flag would be visible
// in the process table.
const passwordVariable = "FALLACY_SSH_PASSWORD"

func (p *place) flags(f *pflag.FlagSet) {
	f.StringVar(&p.On, "on", p.On, "where the nodes are: sim for a simulated machine, local, docker, or ssh with the machines' names as --nodes")
	f.StringVar(&p.Image, "image", p.Image, "docker, sim: image of the nodes, NAME[:TAG], or host for the programs installed here; sim: also an archive, FILE.tar")
	f.StringVar(&p.Binary, "binary", p.Binary, "program file to use instead of the target's; must be static for containers")
	f.BoolVar(&p.IPv6, "ipv6", p.IPv6, "docker, sim: use IPv6 between nodes")
	f.StringVar(&p.trace, "trace", p.trace, "sim: write every system call of every program to this file")
	f.StringVar(&p.Races, "races", p.Races, "sim: also preempt servers inside functions: those that the target lists, or those that match --races=REGEXP")
	f.Lookup("races").NoOptDefVal = usualRaces
	f.StringVar(&p.Timing, "timing", p.Timing, "sim: latencies and processors: "+usualTiming+", "+drawnTiming+" from the seed, or a list such as sync=9ms,latency=2ms")
	f.BoolVar(&p.UnsyncedStart, "unsynced-start", p.UnsyncedStart, "sim: power cuts also take what the nodes wrote at their first start and did not sync")
	p.sshFlags(f)
}

func (p *place) sshFlags(f *pflag.FlagSet) {
	f.StringVar(&p.ssh.Key, "ssh-key", p.ssh.Key, "ssh: file of a private key (default: the keys that ssh would try)")
	f.StringVar(&p.ssh.User, "ssh-user", p.ssh.User, "ssh: user to log in as")
	f.IntVar(&p.ssh.Port, "ssh-port", p.ssh.Port, "ssh: port of sshd on the machines")
	f.StringVar(&p.ssh.Jump, "ssh-jump", p.ssh.Jump, "ssh: jump hosts, [USER@]HOST[:PORT], comma-separated")
	f.StringVar(&p.ssh.Config, "ssh-config", p.ssh.Config, "ssh: configuration file (default: ~/.ssh/config)")
	f.StringVar(&p.ssh.KnownHosts, "ssh-known-hosts", p.ssh.KnownHosts, "ssh: known_hosts file (default: as configured)")
}

// sshNamed reports whether any option for SSH is set.
func (p place) sshNamed() bool {
	o := p.ssh
	return o.Key != "" || o.User != "" || o.Port != 0 || o.Jump != "" || o.Config != "" || o.KnownHosts != ""
}

// sshOptions returns the options for SSH, including the program to run.
func (p place) sshOptions() ssh.Options {
	o := p.ssh
	o.Password, o.Program = os.Getenv(passwordVariable), p.Binary
	return o
}

// checkServices returns an error for options that a system of services has no use for.
func (p place) checkServices() error {
	if p.On != "docker" && p.On != "sim" {
		return fmt.Errorf("a Compose file only works with --on docker and --on sim, not with --on %s", p.On)
	}
	if p.Image != "" || p.Binary != "" {
		return errors.New("--image and --binary do not go with a Compose file, in which every service has an image of its own")
	}
	return nil
}

// check returns an error for options that contradict each other.
func (p place) check(target fallacy.Target) error {
	if !slices.Contains(remotes(), p.On) {
		return unknown("remote", p.On, remotes())
	}
	if p.On != "docker" && p.On != "sim" && p.Image != "" {
		return fmt.Errorf("--image only works with --on docker and --on sim, not with --on %s", p.On)
	}
	if p.On == "sim" && p.Image != "" && p.Binary != "" {
		return errors.New("--image and --binary are two sources of the nodes' programs: with --on sim give one of them")
	}
	if p.On != "docker" && p.On != "sim" && p.IPv6 {
		return fmt.Errorf("--ipv6 only works with --on docker and --on sim, not with --on %s", p.On)
	}
	if p.On != "sim" && p.trace != "" {
		return fmt.Errorf("--trace only works with --on sim, not with --on %s", p.On)
	}
	if p.On != "sim" && p.repeat {
		return fmt.Errorf("--twice only works with --on sim, not with --on %s", p.On)
	}
	if p.On != "sim" && p.StartSeed != 0 {
		return fmt.Errorf("--start-seed only works with --on sim, not with --on %s", p.On)
	}
	if p.On != "sim" && p.Races != "" {
		return fmt.Errorf("--races only works with --on sim, not with --on %s", p.On)
	}
	if p.On != "sim" && p.UnsyncedStart {
		return fmt.Errorf("--unsynced-start only works with --on sim, not with --on %s", p.On)
	}
	if p.On != "sim" && p.Timing != usualTiming {
		return fmt.Errorf("--timing only works with --on sim, not with --on %s", p.On)
	}
	if _, err := p.machineTiming(1); err != nil {
		return fmt.Errorf("--timing: %w", err)
	}
	if _, err := regexp.Compile(p.Races); err != nil {
		return fmt.Errorf("--races=%s is not a regular expression for names of functions: %w", p.Races, err)
	}
	if p.On != "ssh" && p.sshNamed() {
		return fmt.Errorf("the flags that begin with --ssh- only work with --on ssh, not with --on %s", p.On)
	}
	if _, ok := target.(fallacy.Images); !ok && (p.Binary != "" || p.Image == docker.Host) {
		return errors.New("--binary and --image host replace the target's programs, but this target is part of fallacy's own binary")
	}
	return nil
}

// dial returns the dialer for the place of the run.
func (t *prepared) dial(ctx context.Context, ports []string, note func(string)) (remote.Dialer, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find fallacy's own binary: %w", err)
	}
	var image fallacy.Image
	if target, ok := t.target.(fallacy.Images); ok {
		image = target.Image()
	}
	if t.On == "sim" {
		return remotesim.New(roomSeen, t.IPv6)
	}
	sweep(note)
	if t.On == "docker" {
		var services *system.System
		if t.composed != nil {
			services = t.composed.project.System
		}
		return docker.New(ctx, docker.Options{
			System: services,
			Binary: self, Args: []string{"agent"}, Image: t.Image, Target: image, Program: t.Binary, HostEnv: t.inherited(),
			Ports: ports, Fixed: t.listensAnywhere(), Packets: t.onPackets(), Clocks: t.onClocks(), IPv6: t.IPv6, Note: note,
		})
	}
	if t.On == "ssh" {
		if _, err := strconv.Atoi(t.Nodes); err == nil {
			return nil, errors.New("--on ssh needs the names of machines: --nodes n1,n2,n3, each as ssh knows it")
		}
		o := t.sshOptions()
		o.Binary, o.Args, o.Target, o.Packets = self, []string{"agent"}, image, t.onPackets()
		d, err := ssh.New(o)
		if err != nil {
			return nil, err
		}
		note("getting " + strings.Join(t.names, ", ") + " ready")
		if err := d.Prepare(ctx, t.names); err != nil {
			return nil, errors.Join(err, d.Close())
		}
		return d, nil
	}
	d, err := local.New(self, "agent")
	if err != nil {
		return nil, err
	}
	if t.Binary != "" {
		if err := d.Provide(t.Binary, image); err != nil {
			return nil, errors.Join(err, d.Close())
		}
	}
	return d, nil
}

// sweep removes what runs that were killed have left on this machine.
func sweep(note func(string)) {
	if err := local.Sweep(); err != nil {
		note(fmt.Sprintf("the leftovers of earlier runs could not be removed completely: %v", err))
	}
}

// listensAnywhere reports whether the target never tells its processes where to listen.
func (t *prepared) listensAnywhere() bool {
	l, ok := t.target.(fallacy.Portless)
	return ok && l.ListensAnywhere()
}

// onClocks reports whether the agents need the capability to skew the clock of a server
// that an image's entrypoint runs as another user.
func (t *prepared) onClocks() bool {
	return slices.ContainsFunc(t.test.Nemeses, func(n fallacy.Nemesis) bool {
		return slices.Contains(n.Needs, fallacy.NeedClock)
	})
}

// onPackets reports whether the agents must filter packets, which needs a capability. This
// is the case for faults that packets model better than connections, and for servers of
// others, whose members know each other by a single address.
func (t *prepared) onPackets() bool {
	if _, others := t.target.(fallacy.Images); others {
		return true
	}
	return slices.ContainsFunc(t.test.Nemeses, func(n fallacy.Nemesis) bool {
		return slices.Contains(n.Needs, fallacy.NeedLinks) || slices.Contains(n.Needs, fallacy.NeedPackets)
	})
}
