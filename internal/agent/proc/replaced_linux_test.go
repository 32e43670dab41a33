package proc

import (
	"fmt"
	"net"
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

// handover makes the test binary a server that hands its socket to another process and ends.
const handover = "FALLACY_TEST_HANDOVER"

// handOver plays a server that is upgraded while it runs.
func handOver(addr string) error {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	f, err := l.(*net.TCPListener).File()
	if err != nil {
		return err
	}
	time.Sleep(2 * serverEvery) // it has served for a while
	heir := exec.Command("sleep", "1000")
	heir.ExtraFiles = []*os.File{f}
	return heir.Start()
}

// A shell that starts its server again hides that it crashed. A server that hands its socket to
// another has not crashed.
func TestServerThatIsStartedAgain(t *testing.T) {
	require.Seconds(t)
	for name, c := range map[string]struct {
		script string
		killed bool
	}{
		"crashes":  {`while :; do env ` + listener + `=ADDR SELF & echo $! >server; wait; done`, true},
		"hands on": {`env ` + handover + `=ADDR SELF; touch over; sleep 1000`, false},
		"never":    {`env ` + listener + `=ADDR SELF & touch over; wait`, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			addr := &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: require.Port(t)}
			s, out := supervise(t, strings.NewReplacer("ADDR", addr.String(), "SELF", os.Args[0]).Replace(c.script))
			s.spec.Ports = []uint16{uint16(addr.Port)}
			if err := s.Set(t.Context(), fallacy.Running); err != nil {
				t.Fatal(err)
			}
			if !c.killed {
				eventually(t, func() error { _, err := os.Stat(filepath.Join(filepath.Dir(out), "over")); return err })
				<-time.After(3 * serverEvery)
				if exits := s.Status().Exits; len(exits) > 0 {
					t.Errorf("got %+v, want no exits", exits)
				}
				return
			}
			killed := time.Now()
			eventually(t, func() error {
				if exits := s.Status().Exits; len(exits) > 0 {
					if exits[0].Status != replacedEnd {
						t.Errorf("got %q, want %q", exits[0].Status, replacedEnd)
					}
					return nil
				}
				if time.Since(killed) > 2*serverEvery { // it was seen to listen
					var server int
					text, _ := os.ReadFile(filepath.Join(filepath.Dir(out), "server"))
					if _, err := fmt.Sscan(string(text), &server); err == nil {
						_ = syscall.Kill(server, syscall.SIGSEGV) // it may have ended
					}
					killed = time.Now()
				}
				return fmt.Errorf("no exit was noted")
			})
		})
	}
}
