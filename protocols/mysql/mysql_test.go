package mysql_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
	"github.com/fallacy-dev/fallacy/protocols/mysql"
)

// server starts a database, and returns its address.
func server(t *testing.T) string {
	t.Helper()
	install, program := require.Program(t, "mariadb", "mariadb-install-db"), require.Program(t, "mariadb", "mariadbd")
	dir, port := filepath.Join(t.TempDir(), "db"), require.Port(t)
	as := "--user=" + os.Getenv("USER")
	if os.Getuid() == 0 {
		as = "--user=root"
	}
	create := exec.Command(install, "--no-defaults", as, "--datadir="+dir, "--auth-root-authentication-method=normal")
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	conform.Start(t, exec.Command(program, "--no-defaults", as, "--datadir="+dir, "--bind-address=127.0.0.1", fmt.Sprintf("--port=%d", port), "--socket="+filepath.Join(dir, "s")))
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func TestConform(t *testing.T) {
	addr := server(t)
	for _, isolation := range mysql.Isolations {
		t.Run(isolation, func(t *testing.T) {
			settings := map[string]string{"user": "root", "database": "test", "isolation": isolation, "tls": "off"}
			conform.Relational(t, mysql.Dial(settings), addr, isolation)
		})
	}
}
