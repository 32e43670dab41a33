package postgres_test

import (
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/fallacy-dev/fallacy/protocols/postgres"
)

// server starts a database, and returns its address.
func server(t *testing.T) string {
	t.Helper()
	initdb, program := require.Program(t, "postgres", "initdb"), require.Program(t, "postgres", "postgres")
	dir := filepath.Join(t.TempDir(), "db")
	port := require.Port(t)
	as := &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if os.Getuid() == 0 { // which it refuses
		who, err := user.Lookup("postgres")
		if err != nil {
			require.Absent(t, "postgres", err)
		}
		uid, _ := strconv.Atoi(who.Uid)
		gid, _ := strconv.Atoi(who.Gid)
		as.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		for d := filepath.Dir(dir); d != os.TempDir(); d = filepath.Dir(d) {
			if err := os.Chmod(d, 0o755); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Chown(dir, uid, gid); err != nil {
			t.Fatal(err)
		}
	}
	create := exec.Command(initdb, "-D", dir, "-A", "trust", "-U", "postgres", "--no-sync")
	create.SysProcAttr, create.Dir = as, "/"
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	run := exec.Command(program, "-D", dir, "-h", "127.0.0.1", "-p", strconv.Itoa(port), "-k", "")
	run.SysProcAttr, run.Dir = as, "/"
	conform.Start(t, run)
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func TestConform(t *testing.T) {
	addr := server(t)
	for _, isolation := range postgres.Isolations {
		t.Run(isolation, func(t *testing.T) {
			settings := map[string]string{"user": "postgres", "database": "postgres", "isolation": isolation, "tls": "off"}
			conform.Relational(t, postgres.Dial(settings), addr, isolation)
		})
	}
}
