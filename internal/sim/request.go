//go:build linux && amd64

package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"

	"github.com/fallacy-dev/fallacy/internal/sim/guest"
)

// requestMax is the longest request.
const requestMax = 64 << 10

// request answers what a program inside asks of the machine.
func request(m *Machine, t *thread, a args) {
	text := make([]byte, min(a[1], requestMax))
	t.read(a[0], text)
	var r guest.Request
	err := json.Unmarshal(text, &r)
	if r.Do == guest.Continue && err == nil {
		m.askedToContinue(t, a)
		return
	}
	var answer guest.Answer
	if err == nil {
		answer, err = m.grant(t, r)
	}
	if err != nil {
		answer.Error = err.Error()
	}
	out, err := json.Marshal(answer)
	fits := len(out) <= int(a[3])
	if err != nil || !fits && r.Do != guest.NextStep { // which can be asked again
		t.ret = einval
		return
	}
	if fits {
		t.write(a[2], out)
	}
	t.ret = int64(len(out))
}

func (m *Machine) grant(t *thread, r guest.Request) (a guest.Answer, err error) {
	if r.Host < 0 || r.Host >= len(m.hosts) || r.To < 0 || r.To >= len(m.hosts) {
		return a, fmt.Errorf("there are hosts 0 to %d", len(m.hosts)-1)
	}
	h := m.hosts[r.Host]
	switch r.Do {
	case guest.Look:
		a.Hosts = m.look()
		return a, nil
	case guest.Enter:
		t.on = h
		return a, nil
	case guest.Checkpoint:
		m.onward.checkpoint = m.opts.Branch != nil && m.opts.Branch.Wanted != nil
		m.onward.step = r.Step
		return a, nil
	case guest.NextStep:
		if m.onward.checkpoint = false; m.opts.Steps != nil {
			a.Orders = m.opts.Steps(r.Step)
		}
		return a, nil
	case guest.SetLink:
		m.setLink(h, m.hosts[r.To], r.Link)
		return a, nil
	}
	if r.Host == 0 {
		return a, errors.New("that is the controller's own host")
	}
	switch r.Do {
	case guest.SetClock:
		m.setSkew(h, r.Skew)
	case guest.SetDisk:
		h.faults = r.Disk
		for _, d := range h.disks() {
			for _, f := range d.Files() {
				m.changed(f)
			}
		}
	case guest.Flip:
		a.What, err = m.flip(h, t.p.host.real(r.Dir), r.Disk.Bit)
	case guest.SyncAll:
		h.syncAll()
	case guest.Kill:
		m.endAll(h)
	case guest.Pause:
		h.paused, m.dirty = !r.Off, true
	case guest.Unplug:
		h.off = true
	case guest.CutPower:
		a.Loss = m.cutPower(h)
	case guest.SwitchOn:
		h.off, m.dirty = false, true
	default:
		err = errors.New("unknown request")
	}
	return a, err
}

func (m *Machine) look() []guest.Host {
	all := make([]guest.Host, len(m.hosts))
	for i, h := range m.hosts {
		all[i] = guest.Host{Name: h.Name, Address: h.address(), IPv6: netip.AddrFrom16(toIPv6(h.ip, true)).String(), Spared: h.spared(), OverMemory: h.overMemory}
	}
	for _, p := range m.procs {
		all[p.host.n].Processes++
	}
	return all
}

func (h *host) address() string {
	return fmt.Sprintf("%d.%d.%d.%d", h.ip>>24, h.ip>>16&255, h.ip>>8&255, h.ip&255)
}
