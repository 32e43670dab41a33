package cmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/image"
	"github.com/fallacy-dev/fallacy/internal/remote/docker"
	remotesim "github.com/fallacy-dev/fallacy/internal/remote/sim"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// nodeImage is what the simulated nodes have for their file system.
type nodeImage struct {
	*image.Image        // nil: this machine's files
	name         string // for people
	note         string // what people should know of it
}

// imageOfNodes gets the image that is asked for, once. Without one nodes see this machine's files. So they do for a
// description whose image cannot be had while all its programs are installed here.
func (t *prepared) imageOfNodes() (*nodeImage, error) {
	if t.unpacked != nil {
		return t.unpacked, nil
	}
	if t.On != "sim" { // others have their own way to it
		return &nodeImage{}, nil
	}
	name, programs := t.Image, []string(nil)
	if target, ok := t.target.(fallacy.Images); ok && name == "" && t.Binary == "" && target.Image().Only {
		name, programs = target.Image().Name, target.Image().Programs
	}
	made := &nodeImage{}
	if name != "" && name != docker.Host {
		installed := len(programs) > 0 && !slices.ContainsFunc(programs, missing)
		i, err := getImage(name, !installed)
		switch {
		case err == nil:
			made.Image, made.name = i, fmt.Sprintf("the image %s, %.12s", name, i.Digest)
			made.note = "nodes run from " + made.name
		case installed:
			made.note = fmt.Sprintf("nodes run what is installed on this machine: %v", err)
		case t.Image == "" || isInstalled(t.target):
			return nil, fmt.Errorf("%w; --image host would run what is installed on this machine", err)
		default:
			return nil, err
		}
	}
	t.unpacked = made
	return made, nil
}

// isInstalled reports whether a target's programs may be installed here, and are not fallacy's own.
func isInstalled(target fallacy.Target) bool {
	_, others := target.(fallacy.Images)
	return others
}

func missing(program string) bool {
	_, err := exec.LookPath(program)
	return err != nil
}

// getImage returns an image from an archive or a directory, if the name is that of one, or from Docker. Without
// a daemon it asks the image's registry, if it may.
func getImage(name string, mayPull bool) (*image.Image, error) {
	home, err := os.UserCacheDir()
	if err != nil {
		return nil, fmt.Errorf("find a directory for unpacked images: %w", err)
	}
	cache := filepath.Join(home, "fallacy", "images")
	if strings.HasSuffix(name, ".tar") || exists(filepath.Join(name, "index.json")) {
		return image.Unpack(name, cache)
	}
	i, err := image.FromDocker(context.Background(), name, cache)
	if !mayPull || !errors.Is(err, image.ErrNoDocker) {
		return i, err
	}
	i, alone := image.FromRegistry(context.Background(), name, cache)
	if alone != nil {
		return nil, fmt.Errorf("%w; %w", err, alone)
	}
	return i, nil
}

// begins returns when the clocks of the machine begin: on the day after the image was built, if that is later than
// usual. Files from the future are older than they should be, and certificates are not valid yet.
func (i *nodeImage) begins() time.Time {
	if i.Image == nil || i.Built.Before(sim.Epoch) {
		return sim.Epoch
	}
	return sim.StartOf(i.Built).AddDate(0, 0, 1)
}

// programsOf returns the files of the image's programs that the nodes run, by their names.
func (i *nodeImage) programsOf(target fallacy.Target) map[string]string {
	names := slices.Clone(i.Config.Entrypoint[:min(1, len(i.Config.Entrypoint))])
	if target, ok := target.(fallacy.Images); ok {
		names = append(names, target.Image().Programs...)
	}
	files := map[string]string{}
	for _, name := range names {
		if path := i.Program(name); path != "" {
			files[filepath.Base(name)] = path
		}
	}
	return files
}

// root is the file system of the nodes. It writes down for the controller how programs of the image are run.
func (i *nodeImage) root(room string) (*sim.Root, error) {
	if i.Image == nil {
		return nil, nil
	}
	says, err := json.Marshal(i.says())
	if err = errors.Join(err, os.WriteFile(filepath.Join(room, remotesim.ImageFile), says, 0o644)); err != nil {
		return nil, err
	}
	return i.files(), nil
}

// says is how programs of the image are run.
func (i *nodeImage) says() remotesim.Image {
	return remotesim.Image{
		Name: i.name, Entrypoint: i.Config.Entrypoint, Cmd: i.Config.Cmd, Env: i.Config.Env, Dir: i.Config.WorkingDir, User: i.Config.User,
		Passwd: i.Text("/etc/passwd"), Group: i.Text("/etc/group"),
	}
}

// files are the image's.
func (i *nodeImage) files() *sim.Root {
	root := &sim.Root{Dir: i.Root, Owners: map[string]sim.Owner{}}
	for path, o := range i.Owners {
		root.Owners[path] = sim.Owner(o)
	}
	return root
}

// has reports whether there is something at a path of the image.
func (i *nodeImage) has(path string) bool { return exists(filepath.Join(i.Root, path)) }

// containerHost returns the host of a node that has an image. Besides that its programs see the node's own directory,
// and fallacy's binary, which some targets run.
func containerHost(room, name, shared string, root *sim.Root) (sim.Host, error) {
	dir, self := filepath.Join(room, name), "/bin/fallacy"
	binary, err := filepath.EvalSymlinks(room + self)
	return sim.Host{Name: name, Dir: dir, Root: root, Mounts: []sim.Mount{
		{At: roomSeen + "/" + name, Dir: dir}, {At: roomSeen + self, Dir: binary}, {At: "/dev/shm", Dir: shared, Memory: true},
	}}, err
}
