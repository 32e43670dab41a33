// Fallacy-registry pulls a container image from its registry, for simulated hosts on a machine without Docker:
//
//	fallacy-registry IMAGE DIR
//
// It writes the image for linux/amd64 to the directory as an OCI layout. Credentials are found as docker login leaves them.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "fallacy-registry:", err)
		stop()
		os.Exit(3)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) != 2 {
		return errors.New("usage: fallacy-registry IMAGE DIR")
	}
	ref, err := name.ParseReference(args[0])
	if err != nil {
		return err
	}
	image, err := remote.Image(ref, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain),
		remote.WithPlatform(v1.Platform{OS: "linux", Architecture: "amd64"}))
	if err != nil {
		return err
	}
	dir, err := layout.Write(args[1], empty.Index)
	if err != nil {
		return err
	}
	return dir.AppendImage(image)
}
