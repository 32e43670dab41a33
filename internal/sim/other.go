//go:build !linux || !amd64

package sim

import (
	"fmt"
	"os"
	"runtime"
)

// Supported returns why the machine cannot run here, and nil if it can.
func Supported() error {
	return fmt.Errorf("%w: it runs linux/amd64 programs on linux/amd64, and this is %s/%s", ErrUnsupported, runtime.GOOS, runtime.GOARCH)
}

// Machine is a simulated machine room. There is none on this system.
type Machine struct{}

// New returns why the machine cannot run here.
func New(Options) (*Machine, error) { return nil, Supported() }

// Run is never reached.
func (*Machine) Run() (Result, error) { return Result{}, Supported() }

// Signal is never reached.
func (*Machine) Signal(os.Signal) {}

// Copier returns why the machine cannot run here.
func Copier() error { return Supported() }

// TryCopy returns why the machine cannot run here.
func TryCopy([]string) error { return Supported() }
