package cql_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/cql"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/goccy/go-yaml"
)

func settings(consistency string) map[string]string {
	return map[string]string{"consistency": consistency, "replicas": "1", "database": "fallacy", "tls": "off"}
}

// node starts a database by itself, from the jars in CASSANDRA_HOME. Java's options are those of the built-in system.
func node(t *testing.T) (addr string) {
	java, home := require.Program(t, "cassandra", "java"), os.Getenv("CASSANDRA_HOME")
	if home == "" {
		require.Absent(t, "cassandra", "CASSANDRA_HOME does not name a directory that has Cassandra's jars in lib")
	}
	text, err := os.ReadFile("../../internal/targets/external/systems/cassandra.yaml")
	var system struct {
		Node struct{ Files map[string]string }
	}
	if err = errors.Join(err, yaml.Unmarshal(text, &system)); err != nil {
		t.Fatal(err)
	}
	dir, port, storage := t.TempDir(), require.Port(t), require.Port(t)
	files := system.Node.Files
	files["cassandra.yaml"] = fmt.Sprintf(`cluster_name: fallacy
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
num_tokens: 1
listen_address: 127.0.0.1
storage_port: %[1]d
rpc_address: 127.0.0.1
native_transport_port: %[2]d
endpoint_snitch: SimpleSnitch
seed_provider: [{class_name: org.apache.cassandra.locator.SimpleSeedProvider, parameters: [{seeds: "127.0.0.1:%[1]d"}]}]
paxos_variant: v2
commitlog_sync: batch
`, storage, port)
	for _, name := range []string{"java.options", "logback.xml", "cassandra.yaml"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(files[name]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	server := exec.Command(java, "@java.options", "-cp", filepath.Join(home, "lib", "*"), "org.apache.cassandra.service.CassandraDaemon")
	server.Dir = dir
	conform.Start(t, server)
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func TestReplicasAreANumber(t *testing.T) {
	if _, err := cql.Dial(map[string]string{"consistency": "serial", "replicas": "all"}); err == nil || !strings.Contains(err.Error(), "1 or more") {
		t.Error(err)
	}
}

func TestConform(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	addr := node(t)
	open := func(consistency string) *cql.Conn {
		dial, err := cql.Dial(settings(consistency))
		if err != nil {
			t.Fatal(err)
		}
		return conform.Open(t, dial, addr).(*cql.Conn)
	}
	a, b := open("serial"), open("serial")
	conform.Register(t, a, b, "r1")
	collections(t, a, b)
	plain(t, open("quorum"), a)
}

func collections(t *testing.T, a, b *cql.Conn) {
	ctx := t.Context()
	if all, err := a.Elements(ctx); len(all) > 0 || err != nil {
		t.Errorf("an empty set: %v, %v", all, err)
	}
	if err := errors.Join(a.Add(ctx, 2), b.Add(ctx, 1)); err != nil {
		t.Fatal(err)
	}
	if err := b.Add(ctx, 2); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("an element that is there: %v, want proof that it was not added again", err)
	}
	if all, err := a.Elements(ctx); !slices.Equal(all, []int{1, 2}) || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	if n, err := a.Count(ctx); n != 0 || err != nil {
		t.Errorf("a new counter: %d, %v", n, err)
	}
	if err := errors.Join(a.Increment(ctx, 1), b.Increment(ctx, 3)); err != nil {
		t.Fatal(err)
	}
	if n, err := b.Count(ctx); n != 4 || err != nil {
		t.Errorf("got %d, %v, want 4", n, err)
	}
}

// plain writes beside one that writes by transactions.
func plain(t *testing.T, a, other *cql.Conn) {
	ctx := t.Context()
	if err := errors.Join(a.Write(ctx, "r2", 5), a.Add(ctx, 3)); err != nil {
		t.Fatal(err)
	}
	if n, found, err := other.Read(ctx, "r2"); n != 5 || !found || err != nil {
		t.Errorf("got %d, %v, %v, want 5", n, found, err)
	}
	if all, err := a.Elements(ctx); !slices.Equal(all, []int{1, 2, 3}) || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	if _, err := a.CompareAndSet(ctx, "r2", 5, 6); !errors.Is(err, fallacy.ErrNotSupported) {
		t.Errorf("%v: it takes a transaction", err)
	}
}
