//go:build linux && amd64

package sim_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy/internal/sim"
)

// census counts the real children of the test's children whenever a program writes.
type census struct {
	said strings.Builder
	most int
}

func (c *census) Write(text []byte) (int, error) {
	n := 0
	for _, child := range childrenOf(strconv.Itoa(os.Getpid())) {
		n += len(childrenOf(child))
	}
	c.most = max(c.most, n)
	return c.said.Write(text)
}

func childrenOf(pid string) (all []string) {
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, path := range lists {
		text, _ := os.ReadFile(path) // the thread may have ended
		all = append(all, strings.Fields(string(text))...)
	}
	return all
}

// A long run starts more programs than the real machine has numbers for.
func TestEndedProgramsLeaveTheRealMachine(t *testing.T) {
	const script = `trap 'n=$n' CHLD; i=0; sum=0
		while [ $i -lt 100 ]; do i=$((i+1)); /bin/true; (exit 2) & wait $!; sum=$((sum+$?)); done
		echo $sum; /bin/sleep 1`
	var c census
	m, err := sim.New(sim.Options{Hosts: []sim.Host{{Name: "n1", Dir: room(t, goGuest), Argv: []string{"/bin/sh", "-c", script}, Stdout: &c, Stderr: &c}}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.Run(); err != nil || c.said.String() != "200\n" {
		t.Fatalf("got %q, %v", c.said.String(), err)
	}
	if c.most == 0 || c.most > 50 {
		t.Errorf("the real kernel still has %d of 200 programs that have ended, want a few", c.most)
	}
}
