// Package conform tests clients of protocols against real servers.
package conform

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/protocols/relational"
)

// Start starts a server, which is killed at the end of the test. Its output is logged if the test fails.
func Start(t *testing.T, server *exec.Cmd) {
	t.Helper()
	var out bytes.Buffer
	server.Stdout, server.Stderr = &out, &out
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
		if t.Failed() {
			t.Logf("the server says:\n%s", &out)
		}
	})
}

// serveFor is how long a server may take to accept clients.
const serveFor = 2 * time.Minute

// Open opens a connection as soon as the server accepts clients.
func Open(t *testing.T, dial func(context.Context, string) (fallacy.Conn, error), addr string) fallacy.Conn {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), serveFor)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		conn, err := dial(ctx, addr)
		if err == nil {
			t.Cleanup(func() { _ = conn.Close() })
			return conn
		}
		if !errors.Is(err, fallacy.ErrFailed) {
			t.Errorf("%v: a connection that was not opened has done nothing, and the error has to say so", err)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatal(err)
		}
	}
}

// Relational tests a client of a database that speaks SQL, at an isolation level.
func Relational(t *testing.T, dial func(context.Context, string) (fallacy.Conn, error), addr, isolation string) {
	a, b := Open(t, dial, addr).(*relational.Conn), Open(t, dial, addr).(*relational.Conn)
	t.Run("register", func(t *testing.T) { Register(t, a, b, isolation) })
	t.Run("set and counter", func(t *testing.T) { collections(t, a, b) })
	t.Run("queue", func(t *testing.T) { queue(t, a, b) })
	t.Run("accounts", func(t *testing.T) { accounts(t, a, b, isolation) })
	t.Run("lock", func(t *testing.T) { lock(t, a, b) })
	t.Run("lock of a session that ends", func(t *testing.T) { lostLock(t, dial, addr, b) })
	t.Run("transactions", func(t *testing.T) { transactions(t, a, b, isolation) })
}

// Registers is a connection that serves the workload register.
type Registers interface {
	Read(ctx context.Context, key string) (value int, found bool, err error)
	Write(ctx context.Context, key string, value int) error
	CompareAndSet(ctx context.Context, key string, from, to int) (seen fallacy.Value, err error)
}

// Register tests two connections to a register that was never written.
func Register(t *testing.T, a, b Registers, key string) {
	t.Helper()
	ctx := t.Context()
	if _, found, err := a.Read(ctx, key); found || err != nil {
		t.Errorf("a key that was never written: %v, %v", found, err)
	}
	if seen, err := a.CompareAndSet(ctx, key, 1, 2); !errors.Is(err, fallacy.ErrFailed) || !seen.IsNil() {
		t.Errorf("a cas of nothing: %v, %v", seen, err)
	}
	if err := a.Write(ctx, key, 5); err != nil {
		t.Fatal(err)
	}
	if n, found, err := b.Read(ctx, key); n != 5 || !found || err != nil {
		t.Errorf("got %d, %v, %v, want 5", n, found, err)
	}
	if seen, err := b.CompareAndSet(ctx, key, 4, 6); !errors.Is(err, fallacy.ErrFailed) || !seen.Equal(fallacy.Int(5)) {
		t.Errorf("a cas that does not fit: %v, %v", seen, err)
	}
	if _, err := b.CompareAndSet(ctx, key, 5, 6); err != nil {
		t.Error(err)
	}
	if n, _, err := a.Read(ctx, key); n != 6 || err != nil {
		t.Errorf("got %d, %v, want 6", n, err)
	}
}

func collections(t *testing.T, a, b *relational.Conn) {
	ctx := t.Context()
	before, err := a.Elements(ctx)
	if err != nil {
		t.Fatal(err)
	}
	next := len(before) + 1
	if err := a.Add(ctx, next); err != nil {
		t.Fatal(err)
	}
	if err := b.Add(ctx, next); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("an element that is there: %v, want proof that it was not added again", err)
	}
	if all, err := b.Elements(ctx); len(all) != next || !slices.Contains(all, next) || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	was, err := a.Count(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := a.Increment(ctx, 3); err != nil {
		t.Fatal(err)
	}
	if n, err := b.Count(ctx); n != was+3 || err != nil {
		t.Errorf("got %d, %v, want %d", n, err, was+3)
	}
}

// queue lets two connections take elements at the same time, until there are none.
func queue(t *testing.T, a, b *relational.Conn) {
	ctx := t.Context()
	const elements = 40
	for i := range elements {
		if err := a.Enqueue(ctx, i); err != nil {
			t.Fatal(err)
		}
	}
	taken := make(chan []int, 2)
	for _, c := range []*relational.Conn{a, b} {
		go func() {
			var all []int
			for {
				element, ok, err := c.Dequeue(ctx)
				switch {
				case err != nil && !errors.Is(err, fallacy.ErrFailed):
					t.Errorf("%v: it is known that this did not happen", err)
				case err == nil && ok:
					all = append(all, element)
				}
				if err == nil && !ok || ctx.Err() != nil {
					taken <- all
					return
				}
			}
		}()
	}
	all := slices.Sorted(slices.Values(slices.Concat(<-taken, <-taken)))
	if len(all) != elements || len(slices.Compact(all)) != elements {
		t.Errorf("%d elements came out, want each of %d once", len(all), elements)
	}
}

func lock(t *testing.T, a, b *relational.Conn) {
	ctx := t.Context()
	if err := a.Lock(ctx, "a"); err != nil || !a.Holds("a") {
		t.Fatal(err)
	}
	if err := b.Lock(ctx, "b"); !errors.Is(err, fallacy.ErrFailed) || b.Holds("b") {
		t.Errorf("a lock that is held: %v", err)
	}
	if lapsed, err := a.Unlock(ctx, "a"); lapsed || err != nil {
		t.Error(lapsed, err)
	}
	if err := b.Lock(ctx, "b"); err != nil {
		t.Error(err)
	}
	if _, err := b.Unlock(ctx, "b"); err != nil {
		t.Error(err)
	}
}

// lostLock ends a session that has the lock while nothing is asked of it.
func lostLock(t *testing.T, dial func(context.Context, string) (fallacy.Conn, error), addr string, other *relational.Conn) {
	ctx := t.Context()
	through, hangUp := relay(t, addr)
	a := Open(t, dial, through).(*relational.Conn)
	if err := a.Lock(ctx, "a"); err != nil || !a.Holds("a") {
		t.Fatalf("%v, and it holds the lock: %v", err, a.Holds("a"))
	}
	hangUp()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	end := time.After(serveFor)
	for gone := false; !gone || a.Holds("a"); {
		select {
		case <-tick.C:
			gone = gone || other.Lock(ctx, "b") == nil
		case <-end:
			t.Fatalf("the other one has the lock: %v; the session that ended believes that it has it: %v", gone, a.Holds("a"))
		}
	}
	if lapsed, _ := a.Unlock(ctx, "a"); !lapsed {
		t.Error("a lock that was lost is released")
	}
	if _, err := other.Unlock(ctx, "b"); err != nil {
		t.Error(err)
	}
}

// relay returns an address that leads one connection to addr, and a function that ends it on both sides.
func relay(t *testing.T, addr string) (through string, hangUp func()) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	both := make(chan [2]net.Conn, 1)
	go func() {
		defer close(both)
		client, err := l.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", addr)
		if err != nil {
			_ = client.Close()
			return
		}
		both <- [2]net.Conn{client, server}
		go func() { _, _ = io.Copy(server, client) }()
		_, _ = io.Copy(client, server)
	}()
	return l.Addr().String(), func() {
		for _, conn := range <-both {
			_ = conn.Close()
		}
	}
}

// transactions runs two that overlap: each reads what the other writes. Only serializability forbids it.
func transactions(t *testing.T, a, b *relational.Conn, isolation string) {
	ctx := t.Context()
	x, y := fallacy.String("x "+isolation), fallacy.String("y "+isolation)
	op := func(f string, key, value fallacy.Value) fallacy.MicroOp {
		return fallacy.MicroOp{F: f, Key: key, Value: value}
	}
	if _, err := a.Txn(ctx, []fallacy.MicroOp{op("append", x, fallacy.Int(1)), op("append", x, fallacy.Int(2)), op("w", y, fallacy.Int(7))}); err != nil {
		t.Fatal(err)
	}
	done, err := b.Txn(ctx, []fallacy.MicroOp{op("r", x, fallacy.Nil()), op("r", y, fallacy.Nil()), op("r", fallacy.String("nothing"), fallacy.Nil())})
	if err != nil || !done[0].Value.Equal(fallacy.Ints(1, 2)) || !done[1].Value.Equal(fallacy.Int(7)) || !done[2].Value.IsNil() {
		t.Errorf("got %v, %v", done, err)
	}
	skewed := 0
	for i := range 40 {
		key := func(name string) fallacy.Value { return fallacy.String(name + isolation + string(rune('a'+i))) }
		one, two := key("one "), key("two ")
		other := make(chan error, 1)
		var saw []fallacy.MicroOp
		go func() {
			var err error
			saw, err = b.Txn(ctx, []fallacy.MicroOp{op("r", one, fallacy.Nil()), op("append", two, fallacy.Int(1))})
			other <- err
		}()
		mine, err := a.Txn(ctx, []fallacy.MicroOp{op("r", two, fallacy.Nil()), op("append", one, fallacy.Int(1))})
		err2 := <-other
		for _, err := range []error{err, err2} {
			if err != nil && !errors.Is(err, fallacy.ErrFailed) {
				t.Errorf("%v: it is known that this did not happen", err)
			}
		}
		if err == nil && err2 == nil && mine[0].Value.IsNil() && saw[0].Value.IsNil() {
			skewed++
		}
	}
	if skewed > 0 && isolation == "serializable" {
		t.Errorf("%d of 40 pairs of transactions were not serializable: is the isolation level set?", skewed)
	}
}
