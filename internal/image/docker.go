package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"
)

// ErrNoDocker is wrapped by the error of [FromDocker] if no daemon can be reached.
var ErrNoDocker = errors.New("no Docker daemon")

// FromDocker returns an image that the Docker daemon has, by name. It is unpacked below the directory cache unless
// it is there already; then the daemon is only asked what the name stands for. An image that it does not have is pulled.
func FromDocker(ctx context.Context, name, cache string) (*Image, error) {
	docker, err := client.New(client.FromEnv)
	if err != nil {
		return nil, fmt.Errorf("connect to Docker: %w", err)
	}
	defer docker.Close()
	is, err := docker.ImageInspect(ctx, name)
	if client.IsErrConnectionFailed(err) {
		return nil, fmt.Errorf("look up the image %s: %w: %w", name, ErrNoDocker, err)
	}
	if errdefs.IsNotFound(err) {
		if err := pull(ctx, docker, name); err != nil {
			return nil, fmt.Errorf("the image %s does not exist on this machine and cannot be pulled: %w", name, err)
		}
		is, err = docker.ImageInspect(ctx, name)
	}
	if err != nil {
		return nil, fmt.Errorf("look up the image %s: %w", name, err)
	}
	if i, err := load(cache, strings.TrimPrefix(is.ID, "sha256:")); err == nil {
		return i, nil
	}
	saved, err := docker.ImageSave(ctx, []string{name})
	if err != nil {
		return nil, fmt.Errorf("save the image %s: %w", name, err)
	}
	defer saved.Close()
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return nil, fmt.Errorf("save the image %s: %w", name, err)
	}
	f, err := os.CreateTemp(cache, ".saved-")
	if err != nil {
		return nil, fmt.Errorf("save the image %s: %w", name, err)
	}
	defer os.Remove(f.Name())
	if _, err = io.Copy(f, saved); errors.Join(err, f.Close()) != nil {
		return nil, fmt.Errorf("save the image %s: %w", name, err)
	}
	return Unpack(f.Name(), cache)
}

func pull(ctx context.Context, docker *client.Client, name string) error {
	answer, err := docker.ImagePull(ctx, name, client.ImagePullOptions{})
	if err != nil {
		return err
	}
	defer answer.Close()
	return answer.Wait(ctx)
}
