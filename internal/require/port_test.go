package require

import (
	"net"
	"strconv"
	"testing"
)

func TestPortIsGivenOnce(t *testing.T) {
	taken := Port(t)
	portsTried.Add(-1) // as in another process, which begins its search at the same port
	if next := Port(t); next == taken {
		t.Errorf("port %d was given twice", taken)
	}
}

func TestPortHasNoListener(t *testing.T) {
	var used int
	t.Run("find one", func(t *testing.T) { used = Port(t) })
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(used)))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	portsTried.Add(-1)
	if Port(t) == used {
		t.Errorf("port %d was given though it has a listener", used)
	}
}
