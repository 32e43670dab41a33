package main

import (
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/image"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/crane"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// private returns a registry on the loopback that wants a password. Its image store:1 has a file that names its architecture.
func private(t *testing.T) (server *httptest.Server, host string) {
	open := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			http.Error(w, "who is there?", http.StatusUnauthorized)
			return
		}
		open.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	host = server.Listener.Addr().String()
	var index v1.ImageIndex = empty.Index
	for _, arch := range []string{"arm64", "amd64"} {
		one := must(crane.Image(map[string][]byte{"arch": []byte(arch)}))
		config := must(one.ConfigFile())
		config.OS, config.Architecture = "linux", arch
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: must(mutate.ConfigFile(one, config)), Descriptor: v1.Descriptor{Platform: config.Platform()}})
	}
	if err := remote.WriteIndex(must(name.ParseReference(host+"/store:1")), index, remote.WithAuth(&authn.Basic{Username: "me", Password: "secret"})); err != nil {
		t.Fatal(err)
	}
	return server, host
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestPull(t *testing.T) {
	dir, cache := t.TempDir(), t.TempDir()
	if out, err := exec.Command("go", "build", "-o", dir, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("PATH", dir)
	t.Setenv("HOME", dir)
	t.Setenv("DOCKER_CONFIG", dir)
	server, host := private(t)
	if _, err := image.FromRegistry(t.Context(), host+"/store:1", cache); err == nil || !strings.Contains(err.Error(), "401") {
		t.Errorf("without a password: %v", err)
	}
	login := fmt.Appendf(nil, `{"auths": {%q: {"auth": %q}}}`, host, base64.StdEncoding.EncodeToString([]byte("me:secret")))
	if err := os.WriteFile(filepath.Join(dir, "config.json"), login, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := image.FromRegistry(t.Context(), host+"/store:2", cache); err == nil || !strings.Contains(err.Error(), "store:2") || !strings.Contains(err.Error(), "MANIFEST_UNKNOWN") {
		t.Errorf("a tag that there is not: %v", err)
	}
	for _, when := range []string{"from the registry", "after it is gone"} {
		i, err := image.FromRegistry(t.Context(), host+"/store:1", cache)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		if got := i.Text("/arch"); got != "amd64" {
			t.Errorf("%s: the image is for %q", when, got)
		}
		server.Close()
	}
}
