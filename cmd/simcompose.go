package cmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy/internal/compose"
	"github.com/fallacy-dev/fallacy/internal/image"
	remotesim "github.com/fallacy-dev/fallacy/internal/remote/sim"
	"github.com/fallacy-dev/fallacy/internal/sim"
	"github.com/fallacy-dev/fallacy/internal/sim/guest"
	"github.com/fallacy-dev/fallacy/internal/system"
	"github.com/fallacy-dev/fallacy/internal/voidstar"
)

// systemFile has what a Compose file says, completed from the images, for the controller in the simulated machine: there
// it has neither the user's environment nor Docker.
const systemFile = "system.json"

// loadProject reads Compose files, or in the simulated machine what was read of them.
func loadProject(load func() (*compose.Project, error)) (*compose.Project, error) {
	b, err := os.ReadFile(filepath.Join(roomSeen, systemFile))
	if err != nil || !guest.Inside() {
		return load()
	}
	p := new(compose.Project)
	if err := json.Unmarshal(b, p); err != nil {
		return nil, fmt.Errorf("read the system of services: %w", err)
	}
	for _, s := range p.Services {
		s.Complete(system.Image{})
	}
	return p, nil
}

// serviceHosts returns a host for each service of a system, which has the service's image, and when the youngest of
// these was built.
func (t *prepared) serviceHosts(room string) (hosts []sim.Host, begins time.Time, err error) {
	p, images := t.composed.project, map[string]*nodeImage{}
	var own []*nodeImage
	for _, s := range p.Services {
		i, err := serviceImage(s, images)
		if err != nil {
			return nil, begins, err
		}
		s.Complete(saysOf(i.Config))
		if at := i.begins(); at.After(begins) {
			begins = at
		}
		own = append(own, i)
	}
	shared, err := sharedDirs(filepath.Join(room, sharedRoom), p.System, own)
	if err != nil {
		return nil, begins, err
	}
	for n, s := range p.Services {
		told := *s
		if p.Prepared() {
			told.Env = slices.Concat(s.Env, voidstar.Environment())
		}
		h, err := t.serviceHost(room, &told, own[n], shared)
		if err != nil {
			return nil, begins, fmt.Errorf("prepare the host of %s: %w", s.Name, err)
		}
		hosts = append(hosts, h)
	}
	inside, all := *p, *p.System // a repeated run has the same notes
	inside.System, all.Notes = &all, slices.Concat(all.Notes, unlikeDocker(p.System, shared))
	b, err := json.Marshal(inside)
	return hosts, begins, errors.Join(err, os.WriteFile(filepath.Join(room, systemFile), b, 0o644))
}

// unlikeDocker says what is different for a system on simulated hosts.
func unlikeDocker(all *system.System, shared map[string]*sharedDir) (notes []string) {
	limited := []string{}
	for _, s := range all.Services {
		if l := s.Limits; l.CPUs != 0 || len(l.Sysctls) > 0 {
			limited = append(limited, s.Name)
		}
	}
	if len(limited) > 0 {
		notes = append(notes, fmt.Sprintf("cpus and sysctls of %s have no effect on simulated hosts", strings.Join(limited, ", ")))
	}
	for _, source := range slices.Sorted(maps.Keys(shared)) {
		if d := shared[source]; d.written {
			notes = append(notes, fmt.Sprintf("%s share %s: a power cut takes from it only when none of them goes on, as under power:all", strings.Join(d.services, " and "), filepath.Base(source)))
		}
	}
	return notes
}

// serviceImage gets a service's image: the one that it names, or one that was built here.
func serviceImage(s *system.Service, known map[string]*nodeImage) (*nodeImage, error) {
	names := s.Local
	if s.Image != "" {
		names = append([]string{s.Image}, names...)
	}
	var errs []error
	for _, name := range names {
		if known[name] == nil {
			i, err := getImage(name, name == s.Image)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			known[name] = &nodeImage{Image: i, name: fmt.Sprintf("the image %s, %.12s", name, i.Digest)}
		}
		return known[name], nil
	}
	if len(s.Local) > 0 {
		return nil, fmt.Errorf("the image of %s has not been built yet: docker compose build %s (%w)", s.Name, s.Of, errors.Join(errs...))
	}
	return nil, fmt.Errorf("%s: %w", s.Name, errors.Join(errs...))
}

// saysOf is what a system takes from an image.
func saysOf(c image.Config) system.Image {
	says := system.Image{Entrypoint: c.Entrypoint, Command: c.Cmd, Env: c.Env, User: c.User, Dir: c.WorkingDir}
	for port := range c.ExposedPorts {
		number, kind, _ := strings.Cut(port, "/")
		if n, err := strconv.Atoi(number); err == nil && (kind == "" || kind == "tcp") {
			says.Ports = append(says.Ports, n)
		}
	}
	slices.Sort(says.Ports)
	if h := c.Healthcheck; h != nil {
		says.Health = &system.Health{Argv: system.Test(h.Test), Interval: h.Interval, Timeout: h.Timeout, Start: h.StartPeriod, Retries: h.Retries}
	}
	return says
}

func (t *prepared) serviceHost(room string, s *system.Service, i *nodeImage, shared map[string]*sharedDir) (sim.Host, error) {
	memory, files := filepath.Join(room, "shm", s.Name), filepath.Join(room, s.Name, "files")
	says := i.says()
	says.Service, says.Once, says.Groups, says.Ports, says.Limited = true, !s.Forever, s.Groups, s.Ports, s.Limits.Memory > 0
	says.Entrypoint, says.Cmd, says.Env, says.Dir, says.User = s.Entrypoint, s.Command, s.Env, s.Dir, s.User
	b, err := json.Marshal(says)
	err = errors.Join(err, os.MkdirAll(files, 0o755), os.MkdirAll(memory, 0o755), os.MkdirAll(filepath.Join(room, remotesim.ImageDir), 0o755))
	if err = errors.Join(err, os.WriteFile(filepath.Join(room, remotesim.ImageDir, s.Name+".json"), b, 0o644)); err != nil {
		return sim.Host{}, err
	}
	h, err := containerHost(room, s.Name, memory, i.files())
	if err != nil {
		return h, err
	}
	h.Aliases, h.Hostname, h.IP = s.Aliases, s.Hostname, s.Address
	h.Memory, h.Threads = max(0, s.Limits.Memory), int(max(0, s.Limits.Processes))
	if h.Mounts, err = assertionMounts(h); err != nil {
		return h, err
	}
	for n, m := range s.Mounts {
		at := sim.Mount{At: i.Place(m.Target), Dir: filepath.Join(files, strconv.Itoa(n)), Memory: m.Memory, Fixed: m.Fixed && m.Volume+m.From != ""}
		if d := shared[m.Volume+m.From]; d != nil {
			at.Dir, at.Shared, at.Owners = d.dir, true, d.owners
			h.Mounts = append(h.Mounts, at)
			continue
		}
		if m.Volume != "" && i.has(at.At) {
			continue // it begins with what the image has there
		}
		if at.Owners, err = fill(at.Dir, m); err != nil {
			return h, err
		}
		h.Mounts = append(h.Mounts, at)
	}
	return h, nil
}
