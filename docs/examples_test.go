package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// TestExampleModule builds examples/own as a user would, outside of this module. Its
// checkers, in Go and in Python, must find what none of fallacy's own does.
func TestExampleModule(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a command and runs it: leave out -short")
	}
	t.Parallel()
	require.Program(t, "python3", "python3")
	module, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../examples/own")); err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile("../go.sum")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "go.sum"), sums, 0o644); err != nil {
		t.Fatal(err)
	}
	run := func(want int, argv ...string) string {
		t.Helper()
		command := exec.Command(argv[0], argv[1:]...)
		command.Dir, command.Env = dir, append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod", "GOWORK=off", "CGO_ENABLED=0")
		out, _ := command.CombinedOutput()
		if got := command.ProcessState.ExitCode(); got != want {
			t.Fatalf("%s: exit code %d, want %d\n%s", strings.Join(argv, " "), got, want, out)
		}
		return string(out)
	}
	run(0, "go", "mod", "edit", "-replace", "github.com/fallacy-dev/fallacy="+module)
	run(0, "go", "build", "-o", "own", ".")
	run(0, "go", "build", "-o", "invoices/invoices", "./invoices")
	run(0, "go", "vet", "./...")
	run(0, "go", "test", ".")
	common := []string{filepath.Join(dir, "own"), "run", "invoices/numbers", "--nodes", "1", "--binary", "invoices/invoices",
		"--checker", "./gaps.py", "--time", "10s", "--rate", "50", "--op-timeout", "5s", "--recovery", "60s"}
	run(0, append(common, "--faults", "rolling")...)
	out := run(1, append(common, "--bug", "blocks")...)
	for _, anomaly := range []string{"gap: ", "missing number: "} {
		if !strings.Contains(out, anomaly) {
			t.Errorf("there is no %q in\n%s", anomaly, out)
		}
	}
	require.Docker(t)
	if out := run(1, append(common, "--bug", "blocks", "--on", "docker")...); !strings.Contains(out, "gap: ") {
		t.Errorf("in a container there is no gap in\n%s", out)
	}
}

// TestExampleInJavaScript runs the store of examples/kv with its other client.
func TestExampleInJavaScript(t *testing.T) {
	if testing.Short() {
		t.Skip("starts three nodes in Python and clients in JavaScript: leave out -short")
	}
	t.Parallel()
	require.Program(t, "python3", "python3")
	require.Program(t, "node", "node")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../examples/kv")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(self(t), filepath.Join(dir, "fallacy")); err != nil {
		t.Fatal(err)
	}
	command := exec.Command(filepath.Join(dir, "fallacy"), "run", "js.yaml", "--nodes", "3", "--concurrency", "3", "--rate", "30",
		"--time", "6s", "--op-timeout", "10s", "--recovery", "60s", "--faults", "none")
	command.Dir = dir
	if out, err := command.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestExampleInAnImage runs the store of examples/kv in containers of an image, as docs/where-nodes-run.md
// does, and then the same image without them.
func TestExampleInAnImage(t *testing.T) {
	require.Patience(t)
	t.Parallel()
	require.Program(t, "python3", "python3")
	require.Docker(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../examples/kv")); err != nil {
		t.Fatal(err)
	}
	module, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"go build -C " + module + " -o " + dir + "/fallacy ./cmd/fallacy",
		"go build -o kv kv.go",
		"docker build -q -t kv:1 .",
		"./fallacy run image.yaml --on docker --nodes 3 --rate 50 --time 8s --op-timeout 3s --recovery 60s --faults kill,partition",
		"./fallacy run image.yaml --on sim --nodes 3 --rate 50 --time 8s --op-timeout 3s --twice",
		"docker image rm kv:1",
	} {
		command := exec.Command("sh", "-c", line)
		command.Dir, command.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
	}
}

// postgres copies examples/postgres to a directory with the command in it, or skips the test
// where PostgreSQL is not installed.
func postgres(t *testing.T) (dir string) {
	t.Helper()
	for _, program := range []string{"postgres", "initdb", "psql", "pg_isready"} {
		require.Program(t, "postgres", program)
	}
	if out, err := exec.Command("/usr/bin/python3", "-c", "import psycopg2").CombinedOutput(); err != nil {
		require.Absent(t, "postgres", string(out))
	}
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../examples/postgres")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(self(t), filepath.Join(dir, "fallacy")); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestPostgreSQLInPowerCuts runs a database that syncs, and one that is configured not to.
func TestPostgreSQLInPowerCuts(t *testing.T) {
	require.Patience(t)
	t.Parallel()
	if err := sim.Supported(); err != nil {
		require.Absent(t, "ptrace", err)
	}
	dir := postgres(t)
	run := func(variant string, seed int, more ...string) (code int, out []byte) {
		run := exec.Command("./fallacy", "run", "postgres.yaml", "--on", "sim", "--nodes", "1", "--faults", "power", "--quiet-time", "3s",
			"--fault-time", "500ms", "--time", "12s", "--rate", "20", "--recovery", "10s", "--seed", strconv.Itoa(seed), "--bug="+variant)
		run.Args = append(run.Args, more...)
		run.Dir = dir
		out, _ = run.CombinedOutput()
		return run.ProcessState.ExitCode(), out
	}
	// It takes two seconds to start again, and has to serve between the power cuts.
	if code, out := run("", 1, "--quiet-time", "7s", "--time", "20s"); code != 0 {
		t.Errorf("synced: exit code %d, want 0\n%s", code, out)
	}
	// Some power cuts take the table itself. Nothing can be read then, and the run is unknown.
	var last []byte
	for seed := range 6 {
		code, out := run("unsynced", seed+1)
		if code == 1 {
			return
		}
		last = out
	}
	t.Errorf("unsynced: none of six runs was invalid; the last one:\n%s", last)
}

// TestExampleOfPostgreSQL tests a real database against its documented guarantees, and
// against stronger ones. What breaks those takes two transactions at once, which a busy machine
// may not run: the simulated one does.
func TestExampleOfPostgreSQL(t *testing.T) {
	if testing.Short() {
		t.Skip("runs PostgreSQL twice: leave out -short")
	}
	t.Parallel()
	dir := postgres(t)
	run := func(want int, args ...string) {
		t.Helper()
		run := exec.Command("./fallacy", append([]string{"run", "postgres.yaml", "--nodes", "1", "--faults", "none", "--time", "3s", "--rate", "200",
			"--concurrency", "8", "--op-timeout", "5s"}, args...)...)
		run.Dir = dir
		out, _ := run.CombinedOutput()
		if got := run.ProcessState.ExitCode(); got != want {
			t.Errorf("%q: exit code %d, want %d\n%s", args, got, want, out)
		}
	}
	run(0, "--on", "local")
	if err := sim.Supported(); err != nil {
		require.Absent(t, "ptrace", err)
	}
	run(1, "--on", "sim", "--seed", "1", "--bug=overrated")
}

// TestNoClientToWrite runs a description that names the protocol of its servers, and one variant that
// is held to more than its isolation level promises.
func TestNoClientToWrite(t *testing.T) {
	if testing.Short() {
		t.Skip("runs PostgreSQL twice: leave out -short")
	}
	t.Parallel()
	dir := postgres(t)
	const description = `name: pg
workload: append
start_timeout: 60s
node:
  user: postgres
  before: [initdb, -D, db, -A, trust, -U, postgres, --no-sync]
  argv: [postgres, -D, db, -h, "{{host .Listen.client}}", -p, "{{port .Listen.client}}", -k, ""]
client: {protocol: postgres, isolation: repeatable read}
variants:
  overrated: {doc: "repeatable read, held to serializability", promise: {append: serializable}}
`
	if err := os.WriteFile(filepath.Join(dir, "pg.yaml"), []byte(description), 0o644); err != nil {
		t.Fatal(err)
	}
	run := func(want int, args ...string) {
		t.Helper()
		run := exec.Command("./fallacy", append([]string{"run", "pg.yaml", "--on", "local", "--nodes", "1", "--recovery", "60s", "--seed", "1"}, args...)...)
		run.Dir = dir
		out, _ := run.CombinedOutput()
		if got := run.ProcessState.ExitCode(); got != want {
			t.Errorf("%q: exit code %d, want %d\n%s", args, got, want, out)
		}
	}
	run(0, "--faults", "kill", "--quiet-time", "2s", "--fault-time", "500ms", "--time", "6s")
	run(1, "--faults", "none", "--time", "10s", "--rate", "300", "--concurrency", "8", "--bug", "overrated")
}
