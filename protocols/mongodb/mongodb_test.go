package mongodb_test

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/fallacy-dev/fallacy/protocols/mongodb"
)

func settings(changed ...string) map[string]string {
	all := map[string]string{"w": "majority", "readConcernLevel": "linearizable", "database": "fallacy", "authSource": "admin", "tls": "off"}
	for i := 0; i < len(changed); i += 2 {
		all[changed[i]] = changed[i+1]
	}
	return all
}

func TestModel(t *testing.T) {
	for _, c := range []struct{ reads, workload, want string }{
		{"linearizable", "register", ""},
		{"majority", "register", "serializable"},
		{"majority", "set", "eventual"},
		{"local", "register", ""},
		{"linearizable", "append", "snapshot-isolation"},
		{"majority", "rw-register", "snapshot-isolation"},
	} {
		if got := mongodb.Model(settings("readConcernLevel", c.reads), c.workload); got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.workload, c.reads, got, c.want)
		}
	}
}

func TestWritesAreAcknowledged(t *testing.T) {
	if _, err := mongodb.Dial(settings("w", "0")); err == nil || !strings.Contains(err.Error(), "w is 0") {
		t.Error(err)
	}
}

// server starts a replica set of one member.
func server(t *testing.T) (addr string) {
	program, companion := require.Program(t, "mongodb", "mongod"), require.Program(t, "mongodb", mongodb.Program)
	port := require.Port(t)
	addr = fmt.Sprintf("127.0.0.1:%d", port)
	conform.Start(t, exec.Command(program, "--replSet", "fallacy", "--bind_ip", "127.0.0.1", "--port", strconv.Itoa(port), "--nounixsocket",
		"--dbpath", t.TempDir(), "--wiredTigerCacheSizeGB", "0.25"))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		out, err := exec.CommandContext(ctx, companion, "initiate", addr, addr+"="+addr).CombinedOutput()
		if err == nil {
			return addr
		}
		if ctx.Err() != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
}

func TestConform(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	addr := server(t)
	dial, err := mongodb.Dial(settings())
	if err != nil {
		t.Fatal(err)
	}
	a, b := conform.Open(t, dial, addr).(*mongodb.Conn), conform.Open(t, dial, addr).(*mongodb.Conn)
	elected(t, a)
	conform.Register(t, a, b, "r1")
	t.Run("set and counter", func(t *testing.T) { collections(t, a, b) })
	t.Run("transactions", func(t *testing.T) { transactions(t, a, b) })
	t.Run("deadline", func(t *testing.T) {
		late, cancel := context.WithTimeout(t.Context(), time.Nanosecond)
		defer cancel()
		if err := a.Write(late, "r2", 10); err == nil || errors.Is(err, fallacy.ErrFailed) {
			t.Errorf("%v: a write that nobody waited for may have happened", err)
		}
		if err := a.Write(t.Context(), "r2", 11); err != nil {
			t.Errorf("%v: another program goes on", err)
		}
	})
}

// elected waits until the member is the primary. Before, writes are refused.
func elected(t *testing.T, c *mongodb.Conn) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for err := errors.New("never asked"); err != nil; {
		if err = c.Write(ctx, "r0", 1); err != nil && !errors.Is(err, fallacy.ErrFailed) || ctx.Err() != nil {
			t.Fatalf("%v: a node that is not the primary has to refuse a write", err)
		}
	}
}

func collections(t *testing.T, a, b *mongodb.Conn) {
	ctx := t.Context()
	if all, err := a.Elements(ctx); len(all) > 0 || err != nil {
		t.Errorf("an empty set: %v, %v", all, err)
	}
	if err := errors.Join(a.Add(ctx, 1), b.Add(ctx, 2)); err != nil {
		t.Fatal(err)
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

func transactions(t *testing.T, a, b *mongodb.Conn) {
	op := func(f, key string, value fallacy.Value) fallacy.MicroOp {
		return fallacy.MicroOp{F: f, Key: fallacy.String(key), Value: value}
	}
	ctx := t.Context()
	if _, err := a.Txn(ctx, []fallacy.MicroOp{op("append", "x", fallacy.Int(1)), op("append", "x", fallacy.Int(2)), op("w", "y", fallacy.Int(7))}); err != nil {
		t.Fatal(err)
	}
	done, err := b.Txn(ctx, []fallacy.MicroOp{op("r", "x", fallacy.Nil()), op("r", "y", fallacy.Nil()), op("r", "nothing", fallacy.Nil())})
	if err != nil || !done[0].Value.Equal(fallacy.Ints(1, 2)) || !done[1].Value.Equal(fallacy.Int(7)) || !done[2].Value.IsNil() {
		t.Errorf("got %v, %v", done, err)
	}
	// The second part cannot be done, and the first one is gone with it.
	if _, err := a.Txn(ctx, []fallacy.MicroOp{op("append", "x", fallacy.Int(3)), op("append", "y", fallacy.Int(4))}); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("%v: it is known that this did not happen", err)
	}
	if done, err := b.Txn(ctx, []fallacy.MicroOp{op("r", "x", fallacy.Nil())}); err != nil || !done[0].Value.Equal(fallacy.Ints(1, 2)) {
		t.Errorf("after half a transaction: %v, %v", done, err)
	}
}
