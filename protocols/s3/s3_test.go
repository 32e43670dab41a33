package s3_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/fallacy-dev/fallacy/protocols/s3"
)

// store starts SeaweedFS, which takes signed requests only.
func store(t *testing.T) (addr string) {
	weed, dir := require.Program(t, "seaweedfs", "weed"), t.TempDir()
	users := filepath.Join(dir, "users.json")
	if err := os.WriteFile(users, []byte(`{"identities": [{"name": "app", "credentials": [{"accessKey": "app", "secretKey": "secret"}], "actions": ["Admin", "Read", "Write", "List"]}]}`), 0o644); err != nil {
		t.Fatal(err)
	}
	argv := []string{"-logtostderr=true", "server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-dir=" + dir, "-master.telemetry=false", "-master.volumeSizeLimitMB=64",
		"-volume.max=10", "-filer", "-s3", "-s3.config=" + users, "-s3.port.iceberg=0"}
	for _, name := range []string{"master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc"} {
		argv = append(argv, "-"+name+"="+strconv.Itoa(require.Port(t)))
	}
	port := require.Port(t)
	conform.Start(t, exec.Command(weed, append(argv, fmt.Sprintf("-s3.port=%d", port))...))
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func TestConform(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	addr := store(t)
	dial := s3.Dial(map[string]string{"user": "app", "password": "secret", "database": "fallacy", "region": "us-east-1", "tls": "off"})
	a, b := conform.Open(t, dial, addr).(*s3.Conn), conform.Open(t, dial, addr).(*s3.Conn)
	ctx := t.Context()
	if _, found, err := a.Read(ctx, "r1"); found || err != nil {
		t.Errorf("a key that was never written: %v, %v", found, err)
	}
	if _, err := a.CompareAndSet(ctx, "r1", 1, 2); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a cas of nothing: %v", err)
	}
	if err := a.Write(ctx, "r1", 5); err != nil {
		t.Fatal(err)
	}
	if _, err := b.CompareAndSet(ctx, "r1", 4, 6); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a cas that does not fit: %v", err)
	}
	if _, err := b.CompareAndSet(ctx, "r1", 5, 6); err != nil {
		t.Error(err)
	}
	if n, found, err := a.Read(ctx, "r1"); n != 6 || !found || err != nil {
		t.Errorf("got %d, %v, %v, want 6", n, found, err)
	}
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
	first, err1 := a.Upsert(ctx, "u1")
	second, err2 := b.Upsert(ctx, "u1")
	other, err3 := b.Upsert(ctx, "u2")
	if err := errors.Join(err1, err2, err3); err != nil || first != second || other == first {
		t.Errorf("one key has the records %d and %d, another one %d: %v", first, second, other, err)
	}
	if all, err := b.RecordsOf(ctx, "u1"); !slices.Equal(all, []int{first}) || err != nil {
		t.Errorf("got the records %v, %v", all, err)
	}
	wrong := s3.Dial(map[string]string{"user": "app", "password": "guess", "database": "fallacy", "region": "us-east-1", "tls": "off"})
	if _, err := wrong(ctx, addr); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a wrong password: %v", err)
	}
}
