package proc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
)

// Roles of the test binary. Its processes try to escape, or keep others from escaping.
const (
	keeper   = "FALLACY_TEST_KEEPER"   // adopts orphans and takes a supervisor through all states
	listener = "FALLACY_TEST_LISTENER" // listens at the address and answers
)

// runaways are the ways in which a server can leave the process that started it. SERVER
// stands for the command.
var runaways = map[string]string{
	"session":      `setsid SERVER & wait`,
	"background":   `setsid SERVER & exit 0`,
	"daemon":       `setsid sh -c 'SERVER & exit 0'; exit 0`,
	"nested":       `setsid sh -c 'setsid SERVER & wait' & wait`,
	"start-stop":   `exec start-stop-daemon --start --pidfile /nonexistent/pid --background --no-close --exec /usr/bin/env -- SERVER`,
	"tini":         `exec tini -s -- SERVER`,
	"su":           `exec su root -c 'SERVER'`,
	"init":         `exec tini -s -- sh -c "setsid sh -c 'SERVER & exit 0'; exec sleep 1000"`,
	"forks":        `FALLACY_TEST_FORKER=1 SELF & exec SERVER`,
	"relay":        `relay() { : >beat; [ -e stop ] || relay & exit 0; }; (relay); SERVER & wait`,
	"ignores TERM": `trap '' TERM; setsid SERVER & while :; do wait; done`,
}

// TestNobodyGetsAway checks that a state applies to all processes of the target, wherever
// they went. A separate process plays the agent, as it adopts all orphans.
func TestNobodyGetsAway(t *testing.T) {
	for name, script := range runaways {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "session" && name != "daemon" && name != "relay" {
				t.Skip("leave out -short to try every way out")
			}
			t.Parallel()
			program := strings.Fields(script)[1]
			if strings.HasPrefix(script, "exec ") {
				require.Program(t, program, program)
			}
			if name == "su" && os.Getuid() != 0 {
				require.Absent(t, "root", "su asks others for a password")
			}
			if _, err := usableGroup(); name == "relay" && err != nil {
				require.Absent(t, "cgroups", err) // it forks faster than processes can be listed
			}
			cmd := exec.Command(os.Args[0])
			cmd.Dir = t.TempDir()
			cmd.Env = append(os.Environ(), keeper+"="+require.Addr(t)+" "+script, "TMPDIR="+cmd.Dir)
			defer func() { _ = os.WriteFile(filepath.Join(cmd.Dir, "stop"), nil, 0o600) }()
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// keep plays the agent. The script is preceded by the address of its server.
func keep(script string) error {
	if err := AdoptOrphans(); err != nil {
		return err
	}
	addr, script, _ := strings.Cut(script, " ")
	server := fmt.Sprintf("env %s=%s %s", listener, addr, os.Args[0])
	s := New(Spec{
		Argv: []string{"/bin/sh", "-c", strings.NewReplacer("SERVER", server, "SELF", os.Args[0]).Replace(script)},
		Env:  append(os.Environ(), keeper+"="), Output: filepath.Join(os.TempDir(), "out"), Ports: []uint16{netip.MustParseAddrPort(addr).Port()},
	})
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var lives []group
	for _, want := range []fallacy.ProcessState{
		fallacy.Running, fallacy.Paused, fallacy.Running, fallacy.Killed, fallacy.Running, fallacy.Terminated, fallacy.Running, fallacy.Paused, fallacy.Killed,
	} {
		if err := s.Set(ctx, want); err != nil {
			return err
		}
		s.mu.Lock()
		if s.runs != nil {
			lives = append(lives, s.runs.crew.group)
		}
		s.mu.Unlock()
		if err := s.Verify(); err != nil {
			return fmt.Errorf("%s: %w", want, err)
		}
		if err := awaitSilence(want != fallacy.Running); err != nil {
			return fmt.Errorf("%s: %w", want, err)
		}
		if err := RunBeside(exec.Command("/bin/true")); err != nil {
			return fmt.Errorf("%s: a program beside the target: %w", want, err)
		}
		if err := await(addr, want == fallacy.Running); err != nil {
			return fmt.Errorf("%s: %w: %+v\n%s", want, err, s.Status(), lastLines(s.spec.Output))
		}
	}
	if exits := s.Status().Exits; len(exits) > 0 {
		return fmt.Errorf("requested exits are reported: %+v", exits)
	}
	return removed(lives)
}

// removed checks that the target had control groups if they can be made, and that none is left.
func removed(lives []group) error {
	_, unusable := usableGroup()
	for _, g := range lives {
		if (g.dir == "") != (unusable != nil) {
			return fmt.Errorf("got the control group %q; they cannot be used: %v", g.dir, unusable)
		}
		if _, err := os.Stat(g.dir); err == nil {
			return fmt.Errorf("the control group %s is left", g.dir)
		}
	}
	return nil
}

// awaitSilence checks that no process of a relay has run, if none may. Each touches a file.
func awaitSilence(silent bool) error {
	beat := "beat"
	if err := os.Remove(beat); err != nil || !silent {
		return nil // there is no relay
	}
	time.Sleep(50 * time.Millisecond)
	if _, err := os.Stat(beat); err == nil {
		return errors.New("a process of the relay still runs")
	}
	return nil
}

// await waits until the server answers, or checks that it does not.
func await(addr string, answers bool) error {
	patience := 100 * time.Millisecond
	if answers {
		patience = time.Minute
	}
	for deadline := time.Now().Add(patience); ; time.Sleep(5 * time.Millisecond) {
		got := ask(addr)
		switch {
		case got && !answers:
			return fmt.Errorf("the server answers")
		case got == answers && answers:
			return nil
		case time.Now().After(deadline) && answers:
			return fmt.Errorf("the server does not answer")
		case time.Now().After(deadline):
			return nil
		}
	}
}

func ask(addr string) bool {
	c, err := net.DialTimeout("tcp", addr, 50*time.Millisecond)
	if err != nil {
		return false
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(50 * time.Millisecond))
	n, _ := c.Read(make([]byte, 1))
	return n == 1
}

// listen plays the server.
func listen(addr string) error {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		_, _ = c.Write([]byte("x"))
		c.Close()
	}
}

// An unexpected exit of a server in the background is noticed, with its status.
func TestEndInTheBackground(t *testing.T) {
	s, out := supervise(t, `echo $$; [ -e again ] && exec sleep 1000; touch again; (exec sleep 1000) & echo $! >&2; exit 0`)
	if err := s.Set(t.Context(), fallacy.Running); err != nil {
		t.Fatal(err)
	}
	var first, server int
	eventually(t, func() error {
		text, _ := os.ReadFile(out)
		_, err := fmt.Sscan(string(text), &first, &server)
		if err == nil && s.Status().PID != server {
			err = fmt.Errorf("got process %d, want the server in the background, %d", s.Status().PID, server)
		}
		return err
	})
	if err := syscall.Kill(server, syscall.SIGSEGV); err != nil {
		t.Fatal(err)
	}
	eventually(t, func() error {
		if exits := s.Status().Exits; len(exits) != 1 || !strings.Contains(exits[0].Output, fmt.Sprint(server)) {
			return fmt.Errorf("got exits %+v, want one with what was written", exits)
		}
		return nil
	})
}
