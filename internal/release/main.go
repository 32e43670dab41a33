// Release makes a release in a clone of fallacy: archives for each platform with all programs,
// packages for Debian, and container images.
//
//	go run ./internal/release v1.2.3
//
// It writes to dist, or where -out says. What it writes is found again by install.sh and action.yml
// once it is attached to a release on GitHub.
package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// programs are what a release has, with the modules that they are built in.
var programs = []struct{ name, module, pkg string }{
	{"fallacy", ".", "./cmd/fallacy"}, {"fallacy-parquet", "extras", "./fallacy-parquet"}, {"fallacy-bucket", "extras", "./fallacy-bucket"},
	{"fallacy-registry", "extras", "./fallacy-registry"}, {"fallacy-kafka", "extras", "./fallacy-kafka"}, {"fallacy-mongodb", "extras", "./fallacy-mongodb"},
}

// versions match what Go, Debian and GitHub all take for a version.
var versions = regexp.MustCompile(`^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$`)

// making is a release for one platform after the other.
type making struct {
	version, out, work string
	files              []string // that are made, by their names in out
}

func main() {
	out := flag.String("out", "dist", "directory for the release")
	platforms := flag.String("platforms", "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64", "for which to build")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: go run ./internal/release [flags] v1.2.3, in a clone of fallacy")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() != 1 || !versions.MatchString(flag.Arg(0)) {
		flag.Usage()
		os.Exit(2)
	}
	if err := release(flag.Arg(0), *out, strings.Split(*platforms, ",")); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func release(version, out string, platforms []string) error {
	out, err := filepath.Abs(out)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "fallacy-release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	m := &making{version: version, out: out, work: work}
	for _, platform := range platforms {
		system, machine, ok := strings.Cut(platform, "/")
		if !ok {
			return fmt.Errorf("-platforms %s: write it as in linux/amd64", platform)
		}
		if err := m.platform(system, machine); err != nil {
			return fmt.Errorf("%s: %w", platform, err)
		}
	}
	return m.sums()
}

// platform builds the programs for a platform, and packs them.
func (m *making) platform(system, machine string) error {
	fmt.Printf("%s for %s/%s\n", m.version, system, machine)
	built := filepath.Join(m.work, system+"-"+machine)
	for _, p := range programs {
		build := exec.Command("go", "build", "-C", p.module, "-trimpath", "-ldflags", "-X github.com/fallacy-dev/fallacy/cmd.released="+m.version,
			"-o", filepath.Join(built, p.name), p.pkg)
		build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+machine)
		if err := run(build); err != nil {
			return err
		}
	}
	name := fmt.Sprintf("fallacy-%s-%s", system, machine)
	if err := m.write(name+".tar.gz", func(w io.Writer) error { return archive(w, "fallacy", built) }); err != nil {
		return err
	}
	if system != "linux" {
		return nil
	}
	if err := m.write(name+"-image.tar.gz", func(w io.Writer) error { return image(w, m.version, machine, built) }); err != nil {
		return err
	}
	return m.debian(name+".deb", machine, built)
}

func run(command *exec.Cmd) error {
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	if err := command.Run(); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(command.Args, " "), err)
	}
	return nil
}

// write writes a file of the release.
func (m *making) write(name string, content func(io.Writer) error) error {
	f, err := os.Create(filepath.Join(m.out, name))
	if err != nil {
		return err
	}
	defer f.Close()
	if err := content(f); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	m.files = append(m.files, name)
	return f.Close()
}

// sums writes the SHA-256 of each file, as sha256sum does it.
func (m *making) sums() error {
	slices.Sort(m.files)
	var lines strings.Builder
	for _, name := range m.files {
		f, err := os.Open(filepath.Join(m.out, name))
		if err != nil {
			return err
		}
		sum := sha256.New()
		_, err = io.Copy(sum, f)
		f.Close()
		if err != nil {
			return err
		}
		fmt.Fprintf(&lines, "%x  %s\n", sum.Sum(nil), name)
	}
	fmt.Print(lines.String())
	return os.WriteFile(filepath.Join(m.out, "SHA256SUMS"), []byte(lines.String()), 0o644)
}
