package image

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/fallacy-dev/fallacy/internal/companion"
)

// puller is the program of the module extras that speaks to registries.
const puller = "fallacy-registry"

// FromRegistry returns an image by name without a Docker daemon. As Docker does, it pulls a name only once: the
// directory names in cache says which image each stands for.
func FromRegistry(ctx context.Context, name, cache string) (*Image, error) {
	known := filepath.Join(cache, "names", url.QueryEscape(name))
	if digest, err := os.ReadFile(known); err == nil {
		if i, err := load(cache, string(digest)); err == nil {
			return i, nil
		}
	}
	i, err := pullAlone(ctx, name, cache)
	if err != nil {
		return nil, fmt.Errorf("pull the image %s without Docker: %w", name, err)
	}
	return i, errors.Join(os.MkdirAll(filepath.Dir(known), 0o755), os.WriteFile(known, []byte(i.Digest), 0o644))
}

// pullAlone pulls an image and unpacks it.
func pullAlone(ctx context.Context, name, cache string) (*Image, error) {
	program, err := companion.Find(puller)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(cache, ".pulled-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if said, err := exec.CommandContext(ctx, program, name, dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, bytes.TrimSpace(said))
	}
	return Unpack(dir, cache)
}
