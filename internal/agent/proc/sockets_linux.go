package proc

import (
	"bufio"
	"encoding/hex"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
)

// States of a socket in /proc/net/tcp.
const (
	established = "01"
	listening   = "0A"
	unconnected = "07" // of a datagram socket: it receives from anybody
)

// Sockets returns the TCP connections of the target's processes, as far as the kernel shows
// them.
func (s *Supervisor) Sockets() []Socket {
	found, _ := s.sockets(established, "tcp", "tcp6")
	return found
}

// Datagrams returns the UDP ports at which the target's processes receive from anybody, as
// far as the kernel shows them.
func (s *Supervisor) Datagrams() (ports []uint16) {
	found, _ := s.sockets(unconnected, "udp", "udp6")
	for _, one := range found {
		ports = append(ports, one.Local.Port())
	}
	return ports
}

// Listening returns the TCP addresses at which the target's processes listen. all is false if
// the list may be incomplete, as the files of another user's processes are hidden.
func (s *Supervisor) Listening() (addrs []netip.AddrPort, all bool) {
	found, all := s.sockets(listening, "tcp", "tcp6")
	for _, one := range found {
		addrs = append(addrs, one.Local)
	}
	return addrs, all
}

// Listens reports whether a process of the target listens at addr, host:port. If that is
// unknown, it returns true.
func (s *Supervisor) Listens(addr string) bool {
	want, err := netip.ParseAddrPort(addr)
	found, all := s.Listening()
	return err != nil || !all || slices.ContainsFunc(found, func(a netip.AddrPort) bool { return a.Port() == want.Port() })
}

// sockets returns the sockets of the kernel's tables that are in a state, and whether the list
// is complete.
func (s *Supervisor) sockets(state string, tables ...string) (found []Socket, all bool) {
	s.mu.Lock()
	runs := s.runs
	s.mu.Unlock()
	if runs == nil {
		return nil, true
	}
	members, err := runs.crew.members()
	all = err == nil
	held := make(map[string]bool)
	for _, m := range members {
		inodes, err := socketsOf(m.pid)
		all = all && !os.IsPermission(err)
		for _, inode := range inodes {
			held[inode] = true
		}
	}
	for _, table := range tables {
		if len(members) == 0 {
			break
		}
		for _, one := range entries(fmt.Sprintf("/proc/%d/net/%s", members[0].pid, table), state) {
			if held[one.inode] {
				found = append(found, one.Socket)
			}
		}
	}
	return found, all
}

// entry is a line of one of the kernel's tables of sockets.
type entry struct {
	Socket
	inode string
}

// entries returns those of a table's sockets that are in a state.
func entries(table, state string) (found []entry) {
	const local, remote, is, inode = 1, 2, 3, 9
	file, err := os.Open(table)
	if err != nil { // the process has ended
		return nil
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	if state == listening {
		// The kernel lists listeners first, and takes milliseconds for the rest: it is asked for little at a time.
		lines.Buffer(make([]byte, 256), bufio.MaxScanTokenSize)
	}
	for lines.Scan(); lines.Scan(); { // the first line names the columns
		switch f := strings.Fields(lines.Text()); {
		case len(f) > inode && f[is] == state:
			found = append(found, entry{Socket{endpoint(f[local]), endpoint(f[remote])}, f[inode]})
		case state == listening:
			return found
		}
	}
	return found
}

// endpoint parses an address as the kernel writes it: hexadecimal words of four bytes in host
// byte order, assumed to be little endian, and the port.
func endpoint(text string) netip.AddrPort {
	host, port, _ := strings.Cut(text, ":")
	bytes, err := hex.DecodeString(host)
	number, _ := strconv.ParseUint(port, 16, 16)
	if err != nil || len(bytes)%4 != 0 {
		return netip.AddrPort{}
	}
	for word := range slices.Chunk(bytes, 4) {
		slices.Reverse(word)
	}
	addr, _ := netip.AddrFromSlice(bytes)
	return netip.AddrPortFrom(addr.Unmap(), uint16(number))
}
