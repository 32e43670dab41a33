package etcd

import (
	"context"
	"fmt"
	"sync"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/clients/etcd"
	"github.com/fallacy-dev/fallacy/internal/clients/etcd/gateway"
	"github.com/fallacy-dev/fallacy/internal/targets/kit"
)

// Kind is etcd's entry in the catalogue.
var Kind = &fallacy.TargetKind{Name: "etcd", Doc: manual, New: newTarget, Record: record}

const officialImage = "gcr.io/etcd-development/etcd:v3.6.12"

var record = fallacy.Record{
	Image: officialImage, Package: "Debian: etcd-server", Own: "etcd in PATH, or --binary", Versions: []string{"3.4.23", "3.5.2", "3.7.3"},
	Promises: []fallacy.Promise{
		{
			Says: "operations on keys are strictly serializable", Source: "https://etcd.io/docs/v3.6/learning/api_guarantees/",
			Run: "etcd/register --on sim --nodes 3 --faults power:all --time 8s --quiet-time 1s --fault-time 500ms",
		},
		{
			Says: "a lock is not safe if what it protects does not check its key", Source: "https://etcd.io/docs/v3.6/learning/why/#notes-on-the-usage-of-lock-and-lease",
			Run: "etcd/mutex --faults partition:clients --fault-time 3s --quiet-time 1s --time 60s", Shows: "double grant",
		},
	},
}

const manual = `etcd, version 3.4 or later

A cluster of 1 to 9 members with etcd's own defaults, except for faster elections: a
heartbeat every 50 ms, an election after 500 ms, a snapshot every 1000 entries. Writes
are synced to disk as by default. Members are removed and added without etcd's own check
(--strict-reconfig-check=false), which refuses changes for some seconds after a member
was away, as is always the case under faults; the fault member keeps a majority itself.

With --on local the program etcd is looked up in PATH.

Documented guarantees: all key-value operations are strictly serializable, except for
watches, which are ordered, unique, atomic, reliable, resumable and bookmarkable
(https://etcd.io/docs/v3.6/learning/api_guarantees/). Locks are not safe without
checking the lock's key in the transaction that it protects, as etcd's manual says
(https://etcd.io/docs/v3.6/learning/why/#notes-on-the-usage-of-lock-and-lease):
the workload mutex, which does not check it, is expected to fail; lock, which does, is not.

A leader that was paused may revoke leases that were kept alive with its successor in
the meantime. The fix of etcd-io/etcd#15247 leaves a gap: a member assumes that it still
leads, without asking the others, if its clock has ticked just before (3.7.3, etcdserver's
ensureLeadership). The workload lease is expected to find that under pause:leader,
and nothing under faults that pause no process.`

// membersMax is slightly more than etcd recommends.
const membersMax = 9

type target struct {
	mu    sync.Mutex
	names names
}

func newTarget(opts fallacy.TargetOptions) (fallacy.Target, error) {
	switch {
	case opts.Bug != "":
		return nil, fmt.Errorf("etcd has no planted bugs, so there is no %q", opts.Bug)
	case opts.Topology != "":
		return nil, fmt.Errorf("etcd has one topology only: leave out %q", opts.Topology)
	case opts.Nodes > membersMax:
		return nil, fmt.Errorf("%d nodes: an etcd cluster has at most %d members here", opts.Nodes, membersMax)
	}
	return &target{}, nil
}

// Ports returns the names of the ports that every member listens on.
func (*target) Ports() []string { return []string{"client", "peer"} }

// Image returns the source of etcd.
func (*target) Image() fallacy.Image {
	return fallacy.Image{Name: officialImage, Programs: []string{"etcd"}}
}

// Process returns how to run a member of a new cluster.
func (t *target) Process(n fallacy.Node, cluster []fallacy.Node) (fallacy.Process, error) {
	return t.process(n, cluster, cluster, "new")
}

// process returns how to run n. The members in initial are those that n must know when it
// starts for the first time.
func (t *target) process(n fallacy.Node, cluster, initial []fallacy.Node, state string) (fallacy.Process, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.names.learn(cluster); err != nil {
		return fallacy.Process{}, err
	}
	env, err := t.names.env(n, cluster)
	if err != nil {
		return fallacy.Process{}, err
	}
	client := "http://" + n.Listen["client"]
	return fallacy.Process{
		Argv: []string{
			"etcd", "--name", n.Name, "--data-dir", n.Dir + "/etcd",
			"--listen-peer-urls", "http://" + n.Listen["peer"],
			"--initial-advertise-peer-urls", t.names.url(n),
			"--listen-client-urls", client, "--advertise-client-urls", client,
			"--initial-cluster", t.names.initialCluster(initial), "--initial-cluster-state", state,
			"--initial-cluster-token", "fallacy", "--strict-reconfig-check=false",
			"--heartbeat-interval", "50", "--election-timeout", "500", "--snapshot-count", "1000",
			"--logger", "zap",
		},
		Env: env,
	}, nil
}

// Close closes the proxies of the members.
func (t *target) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.names.close()
}

// Ready returns nil once n answers a linearizable read.
func (t *target) Ready(ctx context.Context, n fallacy.Node) error {
	c, err := open(n)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	_, _, err = c.Read(ctx, "ready")
	return err
}

// Open returns a connection to n, which is opened by the first operation.
func (t *target) Open(_ context.Context, n fallacy.Node) (fallacy.Conn, error) { return open(n) }

// Primaries returns the members that believe they lead, except for those that do not answer
// soon.
func (t *target) Primaries(ctx context.Context, cluster []fallacy.Node) ([]string, error) {
	return kit.Leaders(ctx, cluster, func(ctx context.Context, n fallacy.Node) bool {
		status, err := statusOf(ctx, n)
		return err == nil && status.Leader != 0 && status.Leader == status.Header.MemberID
	}), nil
}

// Version returns the version of n's program.
func (*target) Version(ctx context.Context, n fallacy.Node) (string, error) {
	status, err := statusOf(ctx, n)
	if err != nil {
		return "", err
	}
	return status.Version, nil
}

func statusOf(ctx context.Context, n fallacy.Node) (*gateway.StatusResponse, error) {
	c, err := apiOf(n)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.Status(ctx)
}

// Conn is a client of one member, for one process.
type Conn = etcd.Conn

func open(n fallacy.Node) (*Conn, error) {
	addr, err := addressOf(n)
	return etcd.Open(addr), err
}

// apiOf returns a client for what administrators ask of n.
func apiOf(n fallacy.Node) (*gateway.Client, error) {
	addr, err := addressOf(n)
	return gateway.New(addr), err
}

func addressOf(n fallacy.Node) (string, error) {
	if n.Public["client"] == "" {
		return "", fmt.Errorf("no address for the client port of %s", n.Name)
	}
	return n.Public["client"], nil
}
