package external

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy"
)

func TestNeeds(t *testing.T) {
	t.Setenv("SERVER_HOME", t.TempDir())
	f := &File{Record: Record{Package: "Debian: server", Own: "the server's directory", Image: "server:1"}}
	for need, missing := range map[string]string{
		"sh": "", "no-such-server|sh": "", "${SERVER_HOME:-/none}/.": "",
		"no-such-server": "no-such-server", "$SERVER_HOME/lib|no-such-server": "/lib",
	} {
		out, err := exec.Command("sh", "-c", f.lookFor([]string{"sh", need})).CombinedOutput()
		if (err == nil) != (missing == "") {
			t.Errorf("%s: %v, %s", need, err, out)
		}
		for _, want := range []string{missing + " is not installed", "Debian: server", "the server's directory", "--image server:1", "--on sim"} {
			if missing != "" && !strings.Contains(string(out), want) {
				t.Errorf("%s: %q lacks %q", need, out, want)
			}
		}
	}
}

func TestNotOn(t *testing.T) {
	made, err := SystemNamed("rabbitmq").New(fallacy.TargetOptions{Nodes: 3, Topology: "quorum"})
	if err != nil {
		t.Fatal(err)
	}
	nodes := made.(*target).examples()
	if _, err := made.Process(nodes[0], nodes); err == nil || !strings.Contains(err.Error(), "--on local: Erlang") {
		t.Errorf("on one host: %v", err)
	}
	nodes[0].Listen["client"] = "192.0.2.1:1"
	if _, err := made.Process(nodes[0], nodes); err != nil {
		t.Errorf("on a host of its own: %v", err)
	}
}

func TestFewerNodesHaveFewerReplicas(t *testing.T) {
	for nodes, want := range map[int]string{1: "1", 2: "2", 3: "3", 5: "3"} {
		made, err := SystemNamed("cassandra").New(fallacy.TargetOptions{Nodes: nodes})
		if err != nil {
			t.Fatal(err)
		}
		if got := made.(*target).settings["replicas"]; got != want {
			t.Errorf("%d nodes have %s replicas, want %s", nodes, got, want)
		}
	}
}

func TestClaimsAreThoseOfTheSetting(t *testing.T) {
	for _, c := range []struct{ system, topology, bug, workload, want string }{
		{"mariadb", "galera-synced", "", "register", "wsrep_sync_wait"},
		{"galera", "", "", "register", "always consistent (https://"},
		{"cassandra", "", "plain", "register", "can be tuned"},
		{"mariadb", "galera", "", "queue", ""},
	} {
		made, err := SystemNamed(c.system).New(fallacy.TargetOptions{Nodes: 3, Topology: c.topology, Bug: c.bug})
		if err != nil {
			t.Fatal(err)
		}
		got := made.(fallacy.Claims).Claims(c.workload)
		if len(got) != min(1, len(c.want)) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestWhatCannotBeUsed(t *testing.T) {
	for client, want := range map[string]string{
		"{protocol: postgres, cache: {careless: true}}": "set role",
		"{protocol: postgres, cache: {role: none}}":     "0 nodes have the role",
		"{protocol: amqp, cache: {role: n2}}":           "has no registers",
		"{argv: [sh]}\nnot_on: {moon: no air}":          "there are local and sim",
		"{argv: [sh], cache: {role: n2}}":               "set protocol",
	} {
		f, err := parse("own.yaml", []byte("node: {argv: [sh]}\nclient: "+client), false)
		if err == nil {
			_, err = f.target(fallacy.TargetOptions{Nodes: 2})
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", client, err, want)
		}
	}
}

func TestInstalledFilesByVariables(t *testing.T) {
	home := t.TempDir()
	t.Setenv("SERVER_HOME", home)
	install := Install{Files: []string{"/not/there", "${SERVER_HOME:-/usr}", "$SERVER_HOME/none", "${OTHER_HOME:-/usr}/lib", "$OTHER_HOME/usr"}}
	if got, want := install.paths(), []string{"/not/there", home, "/usr/lib"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
