package sim

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/agent/proc"
	"github.com/fallacy-dev/fallacy/internal/sim"
)

// ImageFile is the file with the [Image] of all nodes, in the directory that [New] takes. Where nodes differ each has
// a file called by its name in the directory ImageDir there.
const (
	ImageFile = "image.json"
	ImageDir  = "images"
)

// Image is how the programs of the container image are run that the nodes have for their file system. Its files are
// out of the controller's reach.
type Image struct {
	Name       string // for people
	Entrypoint []string
	Cmd        []string
	Env        []string
	Dir        string // working directory
	User       string // name or number, with an optional colon and group

	Passwd, Group string // its /etc/passwd and /etc/group

	// Service says that the node is a service with a container of its own, as in package agent.
	Service bool
	Groups  []string // further groups of its user
	Ports   []int    // on which its program listens, in the order of the target's
	Once    bool     // it is not started again after exit status 0
	Limited bool     // its host has a limit of memory
}

// loadImage returns an image; nil if there is none.
func loadImage(path string) (*Image, error) {
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	i := new(Image)
	if err == nil {
		err = json.Unmarshal(b, i)
	}
	if err != nil {
		return nil, fmt.Errorf("read what the nodes' image says: %w", err)
	}
	return i, nil
}

// Origin describes the image of the nodes, for people; empty if there is none.
func (d *Dialer) Origin() string {
	if d.image == nil {
		return ""
	}
	return d.image.Name
}

// usualPath is where programs are in a container whose image says nothing else.
const usualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// environment is that of a program on a node.
func (i *Image) environment(user account, own []string) []string {
	return slices.Concat([]string{"PATH=" + usualPath, "HOME=" + user.home}, sim.Environment, i.Env, own)
}

// run completes how p is run in a container: the image's own program, as its user, if p names none.
func (i *Image) run(spec *proc.Spec, p fallacy.Process) error {
	name := p.User
	if i.Service {
		return i.serve(spec, p)
	}
	if len(p.Argv) == 0 || strings.HasPrefix(p.Argv[0], "-") {
		if spec.Argv = slices.Concat(i.Entrypoint, p.Argv); len(p.Argv) == 0 {
			spec.Argv = slices.Concat(i.Entrypoint, i.Cmd)
		}
		if len(spec.Argv) == 0 || len(i.Entrypoint) == 0 && len(p.Argv) > 0 {
			return fmt.Errorf("the target's command %q has no program, and the image has no entrypoint", p.Argv)
		}
		if spec.Dir = i.Dir; spec.Dir == "" {
			spec.Dir = "/"
		}
		if name == "" {
			name = i.User
		}
	}
	user, err := i.account(name)
	if err != nil {
		return err
	}
	spec.User, spec.Env = user.credential(), i.environment(user, p.Env)
	return nil
}

// serve completes how a program runs in a service's container: in its directory, with its environment and as its user.
func (i *Image) serve(spec *proc.Spec, p fallacy.Process) error {
	if spec.Argv = p.Argv; len(p.Argv) == 0 {
		spec.Argv = slices.Concat(i.Entrypoint, i.Cmd)
	}
	if len(spec.Argv) == 0 {
		return errors.New("neither the image nor the service has a command")
	}
	user, err := i.account(cmp.Or(p.User, i.User))
	if err != nil {
		return err
	}
	for _, group := range i.Groups {
		a, err := i.account("0:" + group)
		if err != nil {
			return err
		}
		user.groups = append(user.groups, a.gid)
	}
	spec.Dir, spec.Once = cmp.Or(i.Dir, "/"), i.Once
	spec.User, spec.Env = user.credential(), i.environment(user, p.Env)
	return nil
}

// inImage has a program be looked for in the node's image, and not among the controller's files.
func inImage(cmd *exec.Cmd) { cmd.Path, cmd.Err = cmd.Args[0], nil }

// account is a user of the image.
type account struct {
	uid, gid uint32
	groups   []uint32
	home     string
}

func (a account) credential() *syscall.Credential {
	if a.uid == 0 && a.gid == 0 && len(a.groups) == 0 {
		return nil // as programs start anyway
	}
	return &syscall.Credential{Uid: a.uid, Gid: a.gid, Groups: a.groups}
}

// In descriptions "unprivileged" stands for any user but root: it is nobody.
const unprivileged, nobodysID = "unprivileged", "65534"

// account finds a user by name or number, with an optional colon and group; empty is root.
func (i *Image) account(text string) (account, error) {
	name, group, _ := strings.Cut(text, ":")
	switch name {
	case "":
		name = "0"
	case unprivileged:
		name = nobodysID
	}
	a, known := account{home: "/"}, false
	for f := range fields(i.Passwd, 7) {
		if f[0] != name && f[2] != name {
			continue
		}
		uid, err := strconv.ParseUint(f[2], 10, 32)
		gid, err2 := strconv.ParseUint(f[3], 10, 32)
		if err := errors.Join(err, err2); err != nil {
			return a, fmt.Errorf("/etc/passwd of the image, user %s: %w", name, err)
		}
		a, known, name = account{uid: uint32(uid), gid: uint32(gid), home: f[5]}, true, f[0]
		break
	}
	if !known {
		uid, err := strconv.ParseUint(name, 10, 32)
		if err != nil {
			return a, fmt.Errorf("the image has no user %q", name)
		}
		if a.uid = uint32(uid); uid == 0 {
			a.home = "/root"
		}
	}
	for f := range fields(i.Group, 4) {
		gid, err := strconv.ParseUint(f[2], 10, 32)
		if err != nil {
			continue
		}
		if f[0] == group {
			group = f[2]
		}
		if slices.Contains(strings.Split(f[3], ","), name) {
			a.groups = append(a.groups, uint32(gid))
		}
	}
	if group == "" {
		return a, nil
	}
	gid, err := strconv.ParseUint(group, 10, 32)
	if err != nil {
		return a, fmt.Errorf("the image has no group %q", group)
	}
	a.gid, a.groups = uint32(gid), nil
	return a, nil
}

// fields yields the lines of a file whose fields are separated by colons, if they have so many.
func fields(text string, n int) func(yield func([]string) bool) {
	return func(yield func([]string) bool) {
		for line := range strings.Lines(text) {
			if f := strings.Split(strings.TrimSuffix(line, "\n"), ":"); len(f) >= n && !yield(f) {
				return
			}
		}
	}
}
