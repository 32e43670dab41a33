package nats_test

import (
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
	"github.com/fallacy-dev/fallacy/protocols/nats"
	driver "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func server(t *testing.T) (addr string) {
	program := require.Program(t, "nats", "nats-server")
	port, conf := require.Port(t), filepath.Join(t.TempDir(), "conf")
	if err := os.WriteFile(conf, fmt.Appendf(nil, "listen: \"127.0.0.1:%d\"\njetstream {store_dir: %q, max_file: 1GB}\n", port, t.TempDir()), 0o644); err != nil {
		t.Fatal(err)
	}
	conform.Start(t, exec.Command(program, "-c", conf))
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func TestConform(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	addr, dial := server(t), nats.Dial(map[string]string{})
	a, b := conform.Open(t, dial, addr).(*nats.Conn), conform.Open(t, dial, addr).(*nats.Conn)
	conform.Register(t, a, b, "r1")
	t.Run("versions", func(t *testing.T) { versions(t, a, b) })
	t.Run("set and stream", func(t *testing.T) { collections(t, a, b) })
	t.Run("queue", func(t *testing.T) { queue(t, a, b) })
	t.Run("watches", func(t *testing.T) { watches(t, a, b) })
	t.Run("a stream that is gone", func(t *testing.T) { gone(t, a, addr) })
}

func versions(t *testing.T, a, b *nats.Conn) {
	ctx := t.Context()
	if version, _, err := a.ReadVersion(ctx, "v1"); version != 0 || err != nil {
		t.Errorf("a key that was never written: %d, %v", version, err)
	}
	first, _, err := a.SwapVersion(ctx, "v1", 0, 5)
	if first <= 0 || err != nil {
		t.Errorf("the first version: %d, %v", first, err)
	}
	if _, seen, err := b.SwapVersion(ctx, "v1", 0, 6); !errors.Is(err, fallacy.ErrFailed) || !seen.Equal(fallacy.Ints(first, 5)) {
		t.Errorf("the first version for the second time: %v, %v", seen, err)
	}
	second, err := b.WriteVersion(ctx, "v1", 7)
	if second <= first || err != nil {
		t.Errorf("the second version: %d, %v", second, err)
	}
	if _, seen, err := a.SwapVersion(ctx, "v1", first, 8); !errors.Is(err, fallacy.ErrFailed) || !seen.Equal(fallacy.Ints(second, 7)) {
		t.Errorf("an old version: %v, %v", seen, err)
	}
	if third, _, err := a.SwapVersion(ctx, "v1", second, 8); third <= second || err != nil {
		t.Errorf("the third version: %d, %v", third, err)
	}
}

func collections(t *testing.T, a, b *nats.Conn) {
	ctx := t.Context()
	if all, err := a.Elements(ctx); len(all) > 0 || err != nil {
		t.Errorf("an empty set: %v, %v", all, err)
	}
	if err := errors.Join(a.Add(ctx, 4), b.Add(ctx, 5)); err != nil {
		t.Error(err)
	}
	all, err := b.Elements(ctx)
	if slices.Sort(all); !slices.Equal(all, []int{4, 5}) || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	if all, err := a.Records(ctx, "s1", 0); len(all) > 0 || err != nil {
		t.Errorf("an empty stream: %v, %v", all, err)
	}
	one, err1 := a.Send(ctx, "s1", 7)
	_, err2 := a.Send(ctx, "s2", 8)
	two, err3 := b.Send(ctx, "s1", 9)
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	if all, err := b.Records(ctx, "s1", 0); !slices.Equal(all, [][2]int{{one, 7}, {two, 9}}) || err != nil {
		t.Errorf("got %v, %v", all, err)
	}
	if all, err := b.Records(ctx, "s1", one); !slices.Equal(all, [][2]int{{two, 9}}) || err != nil {
		t.Errorf("after the first one: %v, %v", all, err)
	}
}

func queue(t *testing.T, a, b *nats.Conn) {
	ctx := t.Context()
	if _, ok, err := a.Dequeue(ctx); ok || err != nil {
		t.Errorf("an empty queue: %v, %v", ok, err)
	}
	if err := errors.Join(a.Enqueue(ctx, 4), a.Enqueue(ctx, 5)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{4, 5} {
		if got, ok, err := b.Dequeue(ctx); got != want || !ok || err != nil {
			t.Errorf("got %d, %v, %v, want %d", got, ok, err, want)
		}
	}
}

// watches has one that begins with the second change, continues with the third, and then hears that this was all.
func watches(t *testing.T, a, b *nats.Conn) {
	ctx := t.Context()
	first, err1 := a.Set(ctx, "w1", 4)
	second, err2 := a.Set(ctx, "w1", 5)
	if err := errors.Join(err1, err2); err != nil || second != first+1 {
		t.Fatalf("the revisions are %d and %d, %v", first, second, err)
	}
	event := func(revision int, key string, value int) fallacy.Value {
		return fallacy.List(fallacy.List(fallacy.Int(revision), fallacy.String(key), fallacy.Int(value)))
	}
	if got, err := b.Watch(ctx, second); !got.Equal(event(second, "w1", 5)) || err != nil {
		t.Errorf("from the second change on: %v, %v", got, err)
	}
	third, err := a.Set(ctx, "w2", 6)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := b.Watched(ctx); !got.Equal(event(third, "w2", 6)) || err != nil {
		t.Errorf("the third change: %v, %v", got, err)
	}
	if got, err := b.Watched(ctx); !got.Equal(fallacy.List(fallacy.List(fallacy.Int(third), fallacy.Nil(), fallacy.Nil()))) || err != nil {
		t.Errorf("after the last change: %v, %v", got, err)
	}
}

// gone deletes a stream. The next operations say so, and then find it empty.
func gone(t *testing.T, a *nats.Conn, addr string) {
	ctx := t.Context()
	conn, err := driver.Connect("nats://" + addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	if err := js.DeleteStream(ctx, "KV_fallacy"); err != nil {
		t.Fatal(err)
	}
	if err := a.Add(ctx, 6); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("an element for a stream that is gone: %v", err)
	}
	if _, err := a.Elements(ctx); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("the elements of a stream that is gone: %v", err)
	}
	if all, err := a.Elements(ctx); len(all) > 0 || err != nil {
		t.Errorf("the stream that was created again has %v, %v", all, err)
	}
}
