package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/fallacy-dev/fallacy/internal/agent"
	"github.com/fallacy-dev/fallacy/internal/system"
	api "github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
)

// labelContent is an image's label with the digest of its content.
const labelContent = "fallacy.content"

// Host as [Options.Image] stands for the programs installed on this machine.
const Host = "host"

// image is the image of the run's containers.
type image struct {
	id   string
	name string      // description; empty for the empty image
	says agent.Image // how it runs its program

	system system.Image // the same and more, for services
}

// chooseImage finds, pulls or builds the image that the options select.
func (d *Dialer) chooseImage(ctx context.Context) (image, error) {
	switch official := d.opts.Target.Name; {
	case d.opts.Image == Host:
		return d.hostImage(ctx)
	case d.opts.Image != "":
		return d.named(ctx, d.opts.Image)
	case d.opts.Program != "" || official == "" && len(d.opts.Target.Programs) == 0:
		return d.emptyImage(ctx)
	case official == "":
		return d.hostImage(ctx)
	}
	im, missing := d.named(ctx, d.opts.Target.Name)
	if missing == nil {
		d.opts.Note("nodes run from " + im.name)
		return im, nil
	}
	if ctx.Err() != nil {
		return image{}, context.Cause(ctx)
	}
	if d.opts.Target.Only {
		return image{}, fmt.Errorf("%w; --image host would run what is installed on this machine", missing)
	}
	im, err := d.hostImage(ctx)
	if err != nil {
		return image{}, fmt.Errorf("%w; and %w", missing, err)
	}
	im.name += ", for " + missing.Error()
	d.opts.Note("nodes run from " + im.name)
	return im, nil
}

// emptyImage returns an image without files. It needs no registry.
func (d *Dialer) emptyImage(ctx context.Context) (image, error) {
	return d.made(ctx, "fallacy-empty", newTree())
}

// hostImage returns an image of the target's programs as they are installed here.
func (d *Dialer) hostImage(ctx context.Context) (image, error) {
	t, err := hostTree(d.opts.Target)
	if err != nil {
		return image{}, err
	}
	d.opts.Env = slices.Concat(d.opts.Env, d.opts.HostEnv)
	im, err := d.made(ctx, "fallacy-host", t)
	im.name = strings.Join(d.opts.Target.Programs, ", ") + " as installed on this machine, and nothing else"
	return im, err
}

// made returns the image of a tree. It builds the image if it does not exist.
func (d *Dialer) made(ctx context.Context, name string, t *tree) (image, error) {
	digest, err := t.digest()
	if err != nil {
		return image{}, fmt.Errorf("pack the image %s: %w", name, err)
	}
	label := labelContent + "=" + digest
	id, err := imageWith(ctx, d.docker, label)
	if err != nil || id != "" {
		return image{id: id}, err
	}
	r, w := io.Pipe()
	defer r.Close() // unblocks the writer after an error
	go func() { w.CloseWithError(t.write(w)) }()
	answer, err := d.docker.ImageImport(ctx, client.ImageImportSource{Source: r, SourceName: "-"}, name,
		client.ImageImportOptions{Tag: digest[:12], Changes: []string{"LABEL " + label, "ENV PATH=" + imagePath}})
	if err != nil {
		return image{}, fmt.Errorf("make the image %s: %w", name, err)
	}
	if _, err := io.Copy(io.Discard, answer); err != nil {
		return image{}, errors.Join(fmt.Errorf("make the image %s: %w", name, err), answer.Close())
	}
	if err := answer.Close(); err != nil {
		return image{}, fmt.Errorf("make the image %s: %w", name, err)
	}
	id, err = imageWith(ctx, d.docker, label)
	if err == nil && id == "" {
		err = fmt.Errorf("make the image %s: Docker accepted it but does not list it", name)
	}
	return image{id: id}, err
}

// imageWith returns the ID of an image with the label; empty if there is none.
func imageWith(ctx context.Context, docker *client.Client, label string) (string, error) {
	images, err := docker.ImageList(ctx, client.ImageListOptions{Filters: make(client.Filters).Add("label", label)})
	if err != nil {
		return "", fmt.Errorf("list images: %w", err)
	}
	if len(images.Items) == 0 {
		return "", nil
	}
	return images.Items[0].ID, nil
}

// named returns an image by name. It pulls the image if it does not exist locally.
func (d *Dialer) named(ctx context.Context, name string) (image, error) {
	im, err := d.inspect(ctx, name)
	if !errdefs.IsNotFound(err) {
		return im, err
	}
	if err := d.pull(ctx, name); err != nil {
		return image{}, err
	}
	return d.inspect(ctx, name)
}

// inspect reads the configuration of a local image.
func (d *Dialer) inspect(ctx context.Context, name string) (image, error) {
	seen, err := d.docker.ImageInspect(ctx, name)
	if err != nil {
		return image{}, fmt.Errorf("look up the image %s: %w", name, err)
	}
	if seen.Os != "linux" || seen.Architecture != d.arch {
		return image{}, fmt.Errorf("the image %s is for %s/%s, and Docker runs linux/%s", name, seen.Os, seen.Architecture, d.arch)
	}
	im := image{id: seen.ID, name: "the image " + name}
	if c := seen.Config; c != nil {
		im.says = agent.Image{Entrypoint: c.Entrypoint, Cmd: c.Cmd, Dir: c.WorkingDir, User: c.User}
		for p := range c.ExposedPorts {
			if at, err := api.ParsePort(p); err == nil && at.Proto() == api.TCP && d.opts.Fixed {
				im.says.Ports = append(im.says.Ports, int(at.Num()))
			}
		}
		slices.Sort(im.says.Ports)
		im.system = system.Image{Entrypoint: c.Entrypoint, Command: c.Cmd, User: c.User, Dir: c.WorkingDir, Health: healthOf(c.Healthcheck)}
		for p := range c.ExposedPorts {
			if at, err := api.ParsePort(p); err == nil && at.Proto() == api.TCP {
				im.system.Ports = append(im.system.Ports, int(at.Num()))
			}
		}
		slices.Sort(im.system.Ports)
	}
	return im, nil
}

// pullNoteEvery is the interval between progress messages while an image is pulled.
const pullNoteEvery = 3 * time.Second

// pull pulls an image and reports progress.
func (d *Dialer) pull(ctx context.Context, name string) error {
	wrong := func(err error) error {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		why := strings.TrimPrefix(err.Error(), "Error response from daemon: ")
		return fmt.Errorf("the image %s does not exist on this machine and cannot be pulled: %s", name, why)
	}
	answer, err := d.docker.ImagePull(ctx, name, client.ImagePullOptions{})
	if err != nil {
		return wrong(err)
	}
	defer answer.Close()
	d.opts.Note("pulling the image " + name)
	type layer struct{ have, total int64 }
	layers, last := make(map[string]layer), time.Now()
	for m, err := range answer.JSONMessages(ctx) {
		switch {
		case err != nil:
			return wrong(err)
		case m.Error != nil:
			return wrong(m.Error)
		case m.Progress != nil && m.Progress.Total > 0 && m.Status == "Downloading":
			layers[m.ID] = layer{m.Progress.Current, m.Progress.Total}
		case m.Status == "Download complete":
			layers[m.ID] = layer{layers[m.ID].total, layers[m.ID].total}
		}
		if time.Since(last) < pullNoteEvery {
			continue
		}
		last = time.Now()
		var sum layer
		for _, l := range layers {
			sum.have, sum.total = sum.have+l.have, sum.total+l.total
		}
		const mega = 1_000_000
		d.opts.Note(fmt.Sprintf("pulling the image %s: %d of %d MB", name, sum.have/mega, sum.total/mega))
	}
	d.opts.Note("pulled the image " + name)
	return nil
}
