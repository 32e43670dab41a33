package companion

import (
	"archive/zip"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// files are those of a small repository that is laid out as fallacy's.
var files = map[string]string{
	"go.mod":                       "module " + mainModule + "\ngo 1.26\n",
	"internal/word/word.go":        "package word\nconst Word = \"built\"\n",
	"extras/go.mod":                "module " + extrasModule + "\ngo 1.26\nrequire " + mainModule + " v0.0.0\nreplace " + mainModule + " => ../\n",
	"extras/fallacy-kafka/main.go": "package main\nimport \"" + mainModule + "/internal/word\"\nfunc main() { print(word.Word) }\n",
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// isolate gives the test a cache of programs and of modules, and keeps Go's cache of builds.
func isolate(t *testing.T) {
	builds, err := goIn(".", "env", "GOCACHE")
	if err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		"GOCACHE": string(bytes.TrimSpace(builds)), "HOME": t.TempDir(), "XDG_CACHE_HOME": t.TempDir(), "GOMODCACHE": t.TempDir(),
		"GOFLAGS": os.Getenv("GOFLAGS") + " -modcacherw", "GOPROXY": "off", "GOSUMDB": "off", "GOPRIVATE": "", "GONOPROXY": "",
	} {
		t.Setenv(name, value)
	}
}

func prints(t *testing.T, s source, want string) {
	t.Helper()
	path, err := s.build("fallacy-kafka")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := exec.Command(path).CombinedOutput(); err != nil || string(got) != want {
		t.Errorf("the program prints %q, %v, want %q", got, err, want)
	}
}

func TestBuildFromAClone(t *testing.T) {
	isolate(t)
	s := source{clone: t.TempDir()}
	for name, text := range files {
		write(t, filepath.Join(s.clone, name), text)
	}
	prints(t, s, "built")
	write(t, filepath.Join(s.clone, "internal/word/word.go"), "package word\nconst Word = \"changed\"\n")
	prints(t, s, "changed")
}

// TestBuildAVersion has a directory for a module proxy.
func TestBuildAVersion(t *testing.T) {
	isolate(t)
	const commit = "0123456789abcdef0123456789abcdef01234567"
	proxy := t.TempDir()
	for _, m := range []struct{ path, dir, version string }{{mainModule, "", "v1.2.3"}, {extrasModule, "extras/", "v0.0.0-20260101000000-" + commit[:12]}} {
		var packed strings.Builder
		z := zip.NewWriter(&packed)
		for name, text := range files {
			if rest, in := strings.CutPrefix(name, m.dir); in && !strings.HasPrefix(rest, "extras/") {
				f, _ := z.Create(m.path + "@" + m.version + "/" + rest) // Close tells
				_, _ = f.Write([]byte(text))
			}
		}
		if err := z.Close(); err != nil {
			t.Fatal(err)
		}
		info := `{"Version": "` + m.version + `", "Time": "2026-01-01T00:00:00Z", "Origin": {"VCS": "git", "Hash": "` + commit + `"}}`
		for name, text := range map[string]string{
			"list": "", commit + ".info": info, m.version + ".info": info, m.version + ".mod": files[m.dir+"go.mod"], m.version + ".zip": packed.String(),
		} {
			write(t, filepath.Join(proxy, m.path, "@v", name), text)
		}
	}
	t.Setenv("GOPROXY", "file://"+filepath.ToSlash(proxy))
	prints(t, source{version: "v1.2.3"}, "built")
	if _, err := (source{version: "v9.9.9"}).build("fallacy-kafka"); err == nil || !strings.Contains(err.Error(), "v9.9.9") {
		t.Errorf("a version that there is not: %v", err)
	}
}

func TestWhatIsBuiltExists(t *testing.T) {
	for _, name := range built {
		if !exists(filepath.Join("..", "..", "extras", name, "main.go")) {
			t.Errorf("the module extras has no %s", name)
		}
	}
}
