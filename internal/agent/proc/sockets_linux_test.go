package proc

import (
	"net"
	"slices"
	"testing"
)

// crowd opens connections, and returns the port of their listener.
func crowd(t testing.TB) uint16 {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	for range 50 {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
	}
	return uint16(l.Addr().(*net.TCPAddr).Port)
}

func TestListenersAmongConnections(t *testing.T) {
	for _, port := range []uint16{crowd(t), crowd(t), crowd(t)} {
		for _, state := range []string{listening, established} {
			if !slices.ContainsFunc(entries("/proc/self/net/tcp", state), func(e entry) bool { return e.Local.Port() == port }) {
				t.Errorf("no socket at port %d is in the state %s", port, state)
			}
		}
	}
}

func BenchmarkEntries(b *testing.B) {
	crowd(b)
	for name, state := range map[string]string{"listeners": listening, "connections": established} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				entries("/proc/self/net/tcp", state)
				entries("/proc/self/net/tcp6", state)
			}
		})
	}
}
