package require

import (
	"io"
	"net"
	"strconv"
	"sync/atomic"
	"testing"
)

// The ports of tests lie above those of agents and below those that the kernel gives to connections and to listeners at port 0.
const (
	firstPort = 30_000
	ports     = 2_700
)

var portsTried atomic.Int32

// Port returns a port of the loopback without a listener, for a server that the test starts. Until the test ends no other
// test gets it, in whatever process. A port that was found by listening at port 0 has no such protection.
func Port(t testing.TB) int {
	t.Helper()
	for range ports {
		port := firstPort + int(portsTried.Add(1))%ports
		if claim, ok := claimPort(port); ok {
			t.Cleanup(func() { _ = claim.Close() })
			return port
		}
	}
	t.Fatal("no port of the loopback is free for tests")
	return 0
}

// Addr returns the address of a Port.
func Addr(t testing.TB) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(Port(t))) }

// claimPort takes the UDP port of the same number as a lock, which ends with the process.
func claimPort(port int) (claim io.Closer, ok bool) {
	addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	claim, err := net.ListenPacket("udp", addr)
	if err != nil {
		return nil, false
	}
	l, err := net.Listen("tcp", addr)
	if err != nil || l.Close() != nil {
		_ = claim.Close()
		return nil, false
	}
	return claim, true
}
