// Package docker runs a cluster in containers: a network for the run, and for every node a
// container with the agent in it. It needs Docker Engine 20.10 or later. The agent is the
// controller's own binary, which must be static. It is copied into a container of any
// image, even one without a shell, and replaces the image's entrypoint, which it starts as
// the target.
//
// [Options] selects the image. No registry is needed: an image can be built from the
// programs installed on this machine, and a target that is part of fallacy runs in an empty
// image.
//
// Clients reach nodes at their containers' addresses if Docker Engine runs on the same
// Linux machine, and otherwise through ports published on the loopback interface.
//
// All resources have labels that name the run and its controller, so that [Leftovers] finds
// those of controllers that have ended. A container is removed when the stream to its agent
// ends.
package docker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/agent"
	"github.com/fallacy-dev/fallacy/internal/agent/owner"
	"github.com/fallacy-dev/fallacy/internal/system"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
)

// Options says how to create the containers of nodes.
type Options struct {
	Binary string   // file of the agent's program, static, for Linux
	Args   []string // arguments that make it an agent; flags are appended
	Env    []string // environment of the agent and its children, as KEY=value

	Image   string        // name of the image, or Host; empty: the target's default
	Target  fallacy.Image // source of the target's programs; zero: the agent's binary
	Program string        // file of a static program to use as the target's own
	HostEnv []string      // further environment if the programs are those of this machine, such as where they are installed

	// System has a service for every node, each with an image, a command and files of its own; the
	// options above are then of no use. It is completed from the images. Nil: all nodes are alike.
	System *system.System

	Ports   []string          // names of the ports that the target listens on
	Fixed   bool              // the target always uses the ports that the image's EXPOSE lists
	Packets bool              // give the agents the capability to filter packets
	Clocks  bool              // give the agents the capability to trace processes of other users, to skew their clocks
	IPv6    bool              // nodes use IPv6 among themselves
	Note    func(text string) // called with progress messages of long operations; may be nil
}

// Dialer starts agents in containers. It is a remote.Dialer.
type Dialer struct {
	docker *client.Client
	opts   Options
	run    string
	labels map[string]string
	pack   []byte // tar archive of the agent's binary and the target's program
	arch   string // architecture of Docker's machine, as Go names it
	image  image
	images map[string]image // by node, if nodes are services

	within  container.InspectResponse // the container in which this program runs, if any
	network network

	mu      sync.Mutex
	nodes   []*node
	volumes map[string]string // by volume or directory of services: its name

	dressing sync.Mutex      // held while the container of a service is made, as volumes are shared
	filled   map[string]bool // the directories of this machine that are in their volumes; guarded by dressing
}

// Labels of all resources.
const (
	labelRun        = "fallacy.run"
	labelController = "fallacy.controller"
	labelNode       = "fallacy.node"
	labelWithin     = "fallacy.within" // the container in which the controller runs, and since when
)

// Timeouts of calls to Docker that have no other deadline.
const (
	closeTimeout = 30 * time.Second
	pingTimeout  = 5 * time.Second
)

// New removes the leftovers of controllers that have ended, and creates a network for the
// run. If Docker is not available or the binary is not static, the error says how to solve
// that.
func New(ctx context.Context, opts Options) (*Dialer, error) {
	machine, err := agent.Inspect(opts.Binary)
	if err != nil {
		return nil, err
	}
	if opts.Program != "" {
		if err := inspectProgram(opts.Program, machine, opts.Target); err != nil {
			return nil, err
		}
	}
	if opts.Note == nil {
		opts.Note = func(string) {}
	}
	docker, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	d := newDialer(ctx, docker, opts)
	if err := d.prepare(ctx, machine); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// newDialer returns the dialer of a new run, whose resources can be told from those of all others.
func newDialer(ctx context.Context, docker *client.Client, opts Options) *Dialer {
	d := &Dialer{docker: docker, opts: opts, run: strings.ToLower(rand.Text()[:12]), filled: make(map[string]bool)}
	d.within = findSelf(ctx, docker)
	d.labels = map[string]string{labelRun: d.run, labelController: owner.Self().String(), labelWithin: started(d.within)}
	return d
}

func (d *Dialer) prepare(ctx context.Context, machine string) error {
	version, err := d.docker.ServerVersion(ctx, client.ServerVersionOptions{})
	if err != nil {
		return fmt.Errorf("ask Docker for its system: %w", err)
	}
	if version.Os != "linux" || version.Arch != machine {
		return fmt.Errorf("%s is for linux/%s and Docker runs %s/%s: build it with GOOS=linux GOARCH=%s", d.opts.Binary, machine, version.Os, version.Arch, version.Arch)
	}
	left, err := leftovers(ctx, d.docker)
	if err != nil {
		return err
	}
	for _, l := range left {
		if err := l.heal(ctx, d.docker); err != nil {
			return err
		}
	}
	d.arch = version.Arch
	if d.pack, err = d.opts.archive(); err != nil {
		return err
	}
	if d.opts.System != nil {
		err = d.systemImages(ctx)
	} else if d.image, err = d.chooseImage(ctx); err == nil {
		err = d.ownImages(ctx)
	}
	if err != nil {
		return err
	}
	return d.makeNetwork(ctx)
}

// Origin returns what the nodes are created from; empty for the empty image.
func (d *Dialer) Origin() string { return d.image.name }

// connect returns a client of the Docker Engine that the environment selects, after
// checking that it answers.
func connect(ctx context.Context) (*client.Client, error) {
	docker, err := client.New(client.FromEnv)
	if err != nil {
		return nil, fmt.Errorf("find Docker: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	_, err = docker.Ping(ctx, client.PingOptions{NegotiateAPIVersion: true})
	if err == nil {
		return docker, nil
	}
	host := docker.DaemonHost()
	_ = docker.Close() // the ping's error is more useful
	switch {
	case errors.Is(err, fs.ErrPermission) || strings.Contains(err.Error(), "permission denied"):
		return nil, &unreachableError{fmt.Sprintf("no permission to use Docker at %s: run as root, or join the group docker", host)}
	case client.IsErrConnectionFailed(err):
		return nil, &unreachableError{fmt.Sprintf("there is no Docker at %s: start Docker Engine, or set DOCKER_HOST to where it is", host)}
	}
	return nil, fmt.Errorf("reach Docker at %s: %w", host, err)
}

// unreachableError reports that Docker is not running or that this user may not use it.
type unreachableError struct{ text string }

func (e *unreachableError) Error() string { return e.text }

// labelled returns the labels of the run and of a node.
func (d *Dialer) labelled(name string) map[string]string {
	labels := maps.Clone(d.labels)
	labels[labelNode] = name
	return labels
}

// Dial starts the agent of node in a container of its own.
func (d *Dialer) Dial(ctx context.Context, name string) (io.ReadWriteCloser, error) {
	n := &node{name: name, docker: d.docker}
	if err := d.dial(ctx, n); err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx) // errors of the interrupted call are not useful
		}
		return nil, err
	}
	return n.stream, nil
}

func (d *Dialer) dial(ctx context.Context, n *node) error {
	if err := d.make(ctx, n); err != nil {
		return err
	}
	if err := n.upload(ctx, d.pack); err != nil {
		return err
	}
	if err := n.start(ctx); err != nil {
		return err
	}
	return n.reach(ctx, d)
}

// make makes the node's container, with the files of its service.
func (d *Dialer) make(ctx context.Context, n *node) error {
	s := d.service(n.name)
	if s != nil {
		d.dressing.Lock()
		defer d.dressing.Unlock()
	}
	if err := d.create(ctx, n, s); err != nil {
		return err
	}
	d.mu.Lock()
	d.nodes = append(d.nodes, n)
	d.mu.Unlock()
	if s == nil {
		return nil
	}
	return d.fill(ctx, n, s)
}

// Close waits until every agent has exited and its container is removed, and removes the
// network.
func (d *Dialer) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	d.mu.Lock()
	defer d.mu.Unlock()
	errs := make([]error, len(d.nodes))
	var all sync.WaitGroup
	for i, n := range d.nodes {
		all.Go(func() { errs[i] = n.end(ctx) })
	}
	all.Wait()
	d.nodes = nil
	errs = append(errs, d.leaveNetwork(ctx))
	// If a call was interrupted, it may have created a container whose ID we don't know. It
	// has the run's label.
	left, err := list(ctx, d.docker, labelRun+"="+d.run)
	errs = append(errs, err)
	for _, l := range left {
		errs = append(errs, l.heal(ctx, d.docker))
	}
	return errors.Join(append(errs, d.docker.Close())...)
}

// ignoreGone drops the error of removing something that has been removed already, or is
// being removed.
func ignoreGone(err error) error {
	if errdefs.IsNotFound(err) || errdefs.IsConflict(err) {
		return nil
	}
	return err
}

// isNodeName reports whether name can be part of a container name and a host name.
func isNodeName(name string) bool {
	ok := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-'
	}
	return len(name) <= 40 && !strings.HasPrefix(name, "-") && !slices.ContainsFunc([]rune(name), func(r rune) bool { return !ok(r) })
}
