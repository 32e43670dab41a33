package memcached_test

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"os/user"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/fallacy-dev/fallacy/protocols/memcached"
)

// server starts a server, and returns its address.
func server(t *testing.T) string {
	program := require.Program(t, "memcached", "memcached")
	who, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	port := require.Port(t)
	conform.Start(t, exec.Command(program, "-l", "127.0.0.1", "-U", "0", "-p", fmt.Sprint(port), "-u", who.Username))
	return fmt.Sprintf("127.0.0.1:%d", port)
}

// overtaken is a store whose reads are followed by something else before they return.
type overtaken struct {
	memcached.Store
	by func()
}

func (o overtaken) Read(ctx context.Context, key string) (int, bool, error) {
	defer o.by()
	return o.Store.Read(ctx, key)
}

func TestInFront(t *testing.T) {
	ctx, cache, down := t.Context(), server(t), fmt.Sprintf("127.0.0.1:%d", require.Port(t))
	store := conform.Open(t, memcached.Dial, server(t)).(*memcached.Conn)
	conform.Open(t, memcached.Dial, cache)
	c := memcached.InFront(store, cache, false)
	slow := memcached.InFront(overtaken{store, func() {
		if err := c.Write(ctx, "r1", 1); err != nil {
			t.Error(err)
		}
	}}, cache, false)
	if _, _, err := slow.Read(ctx, "r1"); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a read that a write has overtaken: %v", err)
	}
	if n, _, err := c.Read(ctx, "r1"); n != 1 || err != nil {
		t.Errorf("after it: %d, %v", n, err)
	}
	if err := memcached.InFront(store, down, false).Write(ctx, "r1", 2); err == nil || errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("%v: a write without its delete is open", err)
	}
	if err := memcached.InFront(store, down, true).Write(ctx, "r1", 3); err != nil {
		t.Errorf("%v: a careless one is acknowledged", err)
	}
	if n, _, err := c.Read(ctx, "r1"); n != 1 || err != nil {
		t.Errorf("got %d, %v, want what the cache still holds", n, err)
	}
}

func TestConform(t *testing.T) {
	addr := server(t)
	a, b := conform.Open(t, memcached.Dial, addr).(*memcached.Conn), conform.Open(t, memcached.Dial, addr).(*memcached.Conn)
	conform.Register(t, a, b, "r1")

	ctx := t.Context()
	if n, err := a.Count(ctx); n != 0 || err != nil {
		t.Errorf("a counter before its first increment: %d, %v", n, err)
	}
	for _, conn := range []*memcached.Conn{a, b} {
		if err := conn.Increment(ctx, 6); err != nil {
			t.Error(err)
		}
	}
	if err := b.Increment(ctx, -1); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("%v: it cannot count down reliably, and has to say so", err)
	}
	if n, err := a.Count(ctx); n != 12 || err != nil {
		t.Errorf("got %d, %v, want 12", n, err)
	}
}
