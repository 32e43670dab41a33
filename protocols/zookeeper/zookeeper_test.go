package zookeeper_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/fallacy-dev/fallacy/protocols/zookeeper"
)

// server starts a server by itself, and returns its address.
func server(t *testing.T) string {
	t.Helper()
	const jar = "/usr/share/java/zookeeper.jar"
	if _, err := os.Stat(jar); err != nil {
		require.Absent(t, "zookeeper", err)
	}
	java := require.Program(t, "zookeeper", "java")
	dir, port := t.TempDir(), require.Port(t)
	config := fmt.Sprintf("tickTime=500\ndataDir=%s\nclientPort=%d\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n", dir, port)
	path := filepath.Join(dir, "zoo.cfg")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	conform.Start(t, exec.Command(java, "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", jar+":/usr/share/java/slf4j-simple.jar",
		"org.apache.zookeeper.server.quorum.QuorumPeerMain", path))
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func TestConform(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	addr := server(t)
	a, b := conform.Open(t, zookeeper.Dial, addr).(*zookeeper.Conn), conform.Open(t, zookeeper.Dial, addr).(*zookeeper.Conn)
	conform.Register(t, a, b, "r1")
	t.Run("versions", func(t *testing.T) { versions(t, a, b) })
	t.Run("set and counter", func(t *testing.T) { collections(t, a, b) })
	t.Run("lock", func(t *testing.T) { lock(t, a, b) })
	t.Run("watch", func(t *testing.T) { watch(t, a, b) })
	t.Run("deadline", func(t *testing.T) {
		over, cancel := context.WithCancel(t.Context())
		cancel()
		if err := a.Write(over, "r1", 9); err == nil || errors.Is(err, fallacy.ErrFailed) {
			t.Errorf("%v: a write that nobody waited for is open", err)
		}
		if err := a.Write(t.Context(), "r1", 10); err != nil {
			t.Errorf("%v: the next one has a connection of its own", err)
		}
	})
}

func watch(t *testing.T, a, b *zookeeper.Conn) {
	ctx := t.Context()
	next := func(want ...fallacy.Value) {
		t.Helper()
		if got, err := b.Watched(ctx); err != nil || !got.Equal(fallacy.List(want...)) {
			t.Errorf("got %v, %v, want %v", got, err, want)
		}
	}
	next()
	var last fallacy.Value
	for i := 1; i <= 10; i++ { // sequence numbers begin with zeros, and are not octal
		if revision, err := a.Set(ctx, "w1", -i); revision != i || err != nil {
			t.Fatal(revision, err)
		}
		last = fallacy.List(fallacy.Int(i), fallacy.String("w1"), fallacy.Int(-i))
		next(last)
		next(fallacy.List(fallacy.Int(i), fallacy.Nil(), fallacy.Nil()))
	}
	if got, err := a.Watch(ctx, 10); err != nil || !got.Equal(fallacy.List(last)) {
		t.Errorf("from the last revision: %v, %v", got, err)
	}
}

func versions(t *testing.T, a, b *zookeeper.Conn) {
	ctx := t.Context()
	if version, _, err := a.ReadVersion(ctx, "v1"); version != 0 || err != nil {
		t.Errorf("a key that was never written: %d, %v", version, err)
	}
	first, _, err := a.SwapVersion(ctx, "v1", 0, 5)
	if first != 1 || err != nil {
		t.Errorf("the first version: %d, %v", first, err)
	}
	if _, seen, err := b.SwapVersion(ctx, "v1", 0, 6); !errors.Is(err, fallacy.ErrFailed) || !seen.Equal(fallacy.Ints(1, 5)) {
		t.Errorf("the first version for the second time: %v, %v", seen, err)
	}
	if second, err := b.WriteVersion(ctx, "v1", 7); second != 2 || err != nil {
		t.Errorf("the second version: %d, %v", second, err)
	}
	if _, seen, err := a.SwapVersion(ctx, "v1", first, 8); !errors.Is(err, fallacy.ErrFailed) || !seen.Equal(fallacy.Ints(2, 7)) {
		t.Errorf("an old version: %v, %v", seen, err)
	}
	if third, _, err := a.SwapVersion(ctx, "v1", 2, 8); third != 3 || err != nil {
		t.Errorf("the third version: %d, %v", third, err)
	}
}

func collections(t *testing.T, a, b *zookeeper.Conn) {
	ctx := t.Context()
	if all, err := a.Elements(ctx); len(all) > 0 || err != nil {
		t.Errorf("an empty set: %v, %v", all, err)
	}
	if err := errors.Join(a.Add(ctx, 4), b.Add(ctx, 5)); err != nil {
		t.Error(err)
	}
	if err := b.Add(ctx, 4); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("an element that is there: %v", err)
	}
	all, err := b.Elements(ctx)
	if slices.Sort(all); !slices.Equal(all, []int{4, 5}) || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	// Both at once: each has to count, although only one of two changes of a version succeeds.
	other := make(chan error, 1)
	const each = 50
	add := func(c *zookeeper.Conn) (err error) {
		for range each {
			err = errors.Join(err, c.Increment(ctx, 1))
		}
		return err
	}
	go func() { other <- add(b) }()
	if err := errors.Join(add(a), <-other); err != nil {
		t.Error(err)
	}
	if n, err := a.Count(ctx); n != 2*each || err != nil {
		t.Errorf("got %d, %v, want %d", n, err, 2*each)
	}
}

func lock(t *testing.T, a, b *zookeeper.Conn) {
	ctx := t.Context()
	first, err := a.Acquire(ctx, "a")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.Acquire(ctx, "b"); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a lock that is held: %v", err)
	}
	if err := errors.Join(a.Guard(ctx, first, 1), a.Release(ctx, "a", first)); err != nil {
		t.Error(err)
	}
	if err := a.Release(ctx, "a", first); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a lock that was released: %v", err)
	}
	second, err := b.Acquire(ctx, "b")
	if err != nil || second <= first {
		t.Errorf("got the token %d after %d, %v", second, first, err)
	}
	if err := a.Guard(ctx, first, 2); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a stale token: %v", err)
	}
	if err := a.Release(ctx, "a", first); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("the lock of another one: %v", err)
	}
	if err := errors.Join(b.Guard(ctx, second, 3), b.Close()); err != nil {
		t.Error(err)
	}
	if third, err := a.Acquire(ctx, "a"); err != nil || third <= second {
		t.Errorf("the session with the lock has ended: %d after %d, %v", third, second, err)
	}
}
