package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

// costSeeds is how many seeds a row of costs is the average of.
const costSeeds = 3

// compareCost returns the cells for the arguments of a run: what it takes in the simulated machine, and beside that on real nodes.
func compareCost(ctx context.Context, args string) (string, error) {
	peer := "local"
	if strings.Contains(args, "compose") {
		peer = "docker"
	}
	var simulated, real cost
	for seed := 1; seed <= costSeeds; seed++ {
		common := fmt.Sprintf("%s --time 20s --faults partition,kill,pause,clock --seed %d --on ", args, seed)
		if err := errors.Join(simulated.add(ctx, common+"sim"), real.add(ctx, common+peer)); err != nil {
			return "", err
		}
	}
	each := func(d time.Duration) float64 { return d.Seconds() / costSeeds }
	return fmt.Sprintf("%.1f | %.1f | %.1f | %.1f with `--on %s` | %.2f", each(simulated.virtual), each(simulated.wall), each(simulated.busy),
		each(real.busy), peer, float64(simulated.busy)/float64(real.busy)), nil
}

// cost is what runs took: real time, time of all processors, and simulated time.
type cost struct{ wall, busy, virtual time.Duration }

// add does a run, whatever its verdict is, and adds what it took.
func (c *cost) add(ctx context.Context, args string) error {
	temp, err := os.MkdirTemp("", "fallacy-figures-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	before, err := busy()
	if err != nil {
		return err
	}
	cmd, began := exec.Command("fallacy", append([]string{"run", "--runs", temp}, strings.Fields(args)...)...), time.Now()
	if out, err := cmd.CombinedOutput(); ctx.Err() != nil || err != nil && cmd.ProcessState.ExitCode() != 1 && cmd.ProcessState.ExitCode() != 2 {
		return fmt.Errorf("%v: %w\n%s", cmd, errors.Join(err, ctx.Err()), out)
	}
	after, err := busy()
	c.wall, c.busy = c.wall+time.Since(began), c.busy+after-before
	var machine struct{ Virtual time.Duration }
	if text, none := os.ReadFile(temp + "/latest/machine.json"); none == nil {
		err = errors.Join(err, json.Unmarshal(text, &machine))
	}
	c.virtual += machine.Virtual
	return err
}

// busy returns how long all processors of this machine have worked. Only that includes containers and their daemon.
func busy() (time.Duration, error) {
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	const tick = 10 * time.Millisecond
	var user, nice, system, idle, waiting, interrupts, deferred time.Duration
	_, err = fmt.Sscanf(string(text), "cpu %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &waiting, &interrupts, &deferred)
	return (user + nice + system + interrupts + deferred) * tick, err
}
