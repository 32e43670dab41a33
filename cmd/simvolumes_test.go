package cmd

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/image"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/internal/system"
)

// TestSharedDirs has services share a volume, which begins with what the image has there, and a bound directory. Those that
// only one has are not shared.
func TestSharedDirs(t *testing.T) {
	bound, room, i := t.TempDir(), filepath.Join(t.TempDir(), "shared"), saved(t)
	for path, mode := range map[string]os.FileMode{filepath.Join(bound, "key"): 0o600, filepath.Join(i.Root, "data", "first"): 0o644} {
		if err := os.WriteFile(path, []byte("x"), mode); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("/data", filepath.Join(i.Root, "link")); err != nil {
		t.Fatal(err)
	}
	i.Owners = map[string]image.Owner{"/data/first": {UID: 5}, "/database": {UID: 6}, "/other": {UID: 7}}
	all := &system.System{Services: []*system.Service{
		{Name: "api", Mounts: []system.Mount{{Target: "/empty", Volume: "data"}, {Target: "/etc/api", From: bound, Fixed: true}, {Target: "/a", Volume: "own"}}, Limits: system.Limits{CPUs: 1}},
		{Name: "db", Mounts: []system.Mount{{Target: "/link", Volume: "data"}, {Target: "/etc/api", From: bound, Fixed: true}, {Target: "/b", Volume: "other"}}},
	}}
	got, err := sharedDirs(room, all, []*nodeImage{i, i})
	if err != nil {
		t.Fatal(err)
	}
	if names := slices.Sorted(maps.Keys(got)); !slices.Equal(names, []string{bound, "data"}) {
		t.Fatalf("%q are shared", names)
	}
	for path, mode := range map[string]os.FileMode{filepath.Join(got["data"].dir, "first"): 0o644, filepath.Join(got[bound].dir, "key"): 0o600} {
		if info, err := os.Stat(path); err != nil || info.Mode() != mode || !info.ModTime().Equal(sim.Epoch) {
			t.Errorf("%s: %v, %v", path, info, err)
		}
	}
	if owners := got["data"].owners; len(owners) != 2 || owners["/first"].UID != 5 || owners[""].UID != 0 {
		t.Errorf("owners of the volume's files: got %v, want those of the image", owners)
	}
	if key, want := got[bound].owners["/key"], (sim.Owner{UID: uint32(os.Getuid()), GID: uint32(os.Getgid()), Mode: 0o100600}); key != want {
		t.Errorf("owner of a bound file: got %v, want %v", key, want)
	}
	want := []string{"cpus and sysctls of api have no effect on simulated hosts", "api and db share data: a power cut takes from it only when none of them goes on, as under power:all"}
	if notes := unlikeDocker(all, got); !slices.Equal(notes, want) {
		t.Errorf("got %q, want %q", notes, want)
	}
}
