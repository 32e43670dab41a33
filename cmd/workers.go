package cmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// workers are the processes of a hunt that are not at work.
type workers struct {
	starts int               // for how many starts machines are kept; 0: one
	say    func(note string) // gets messages for the user; may be nil

	tried  sync.Once // whether copies work here
	mu     sync.Mutex
	idle   []*worker // the one that has waited longest comes first
	copied bool      // a run has continued from a copy
	alone  bool      // copies do not work here
}

// worker is such a process.
type worker struct {
	cmd      *exec.Cmd
	in       io.Closer
	orders   *json.Encoder
	receipts *json.Decoder
	said     bytes.Buffer
	runs     int
	start    string // of the nodes that it has; empty: it has none
}

// workerRuns is how many runs a worker does in its own process: whatever they leave behind goes with it.
const workerRuns = 100

// run has a worker do what is ordered, and returns what the run took of the processor. If the machine cannot be copied, the
// run is done from its beginning, which gives the same result.
func (all *workers) run(ctx context.Context, o order) (time.Duration, error) {
	all.tried.Do(func() {
		if err := tryCopy(ctx); err != nil && ctx.Err() == nil {
			all.copyFailed(err)
		}
	})
	all.mu.Lock()
	if all.alone {
		o.Start = ""
	}
	all.mu.Unlock()
	r, err := all.send(ctx, o)
	if noCopy := err; err != nil && o.Start != "" && ctx.Err() == nil {
		o.Start = ""
		if r, err = all.send(ctx, o); err == nil {
			all.copyFailed(noCopy)
		}
	}
	switch {
	case ctx.Err() != nil:
		return r.CPU, ctx.Err()
	case err != nil:
		return r.CPU, fmt.Errorf("the process that runs it: %w", err)
	case r.Failed != "":
		return r.CPU, errors.New(r.Failed)
	}
	return r.CPU, nil
}

// tryCopy returns why machines cannot be copied here, if they cannot. That takes milliseconds, where nodes may take a minute to start.
func tryCopy(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, self, copierName, "--try")
	cmd.Args[0], cmd.SysProcAttr = "fallacy", &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is for the hunt
	if said, err := cmd.CombinedOutput(); err != nil {
		return errors.New(cmp.Or(strings.TrimPrefix(lastLines(string(said)), "fallacy: "), err.Error()))
	}
	return nil
}

// copyFailed tells the user why a run was done from its beginning. Unless a copy has worked before, all further runs are.
func (all *workers) copyFailed(why error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.alone {
		return
	}
	what := "a run started its own nodes"
	if all.alone = !all.copied; all.alone {
		what = "each seed starts its nodes"
	}
	if all.say != nil {
		all.say(fmt.Sprintf("%s: %v", what, why))
	}
}

// send gives an order to a worker. The error is that of its process. When ctx is done, the worker is killed, and so is what it runs.
func (all *workers) send(ctx context.Context, o order) (receipt, error) {
	w, err := all.take(o.Start)
	if err != nil {
		return receipt{}, err
	}
	kill := context.AfterFunc(ctx, func() { _ = syscall.Kill(-w.cmd.Process.Pid, syscall.SIGKILL) }) // with its copies; they may have ended
	r := receipt{Resend: true}
	for r.Resend && err == nil { // each time one machine fewer is kept
		before := r.CPU
		err = errors.Join(w.orders.Encode(o), w.receipts.Decode(&r))
		r.CPU += before
	}
	if !r.Copy {
		w.runs++
	}
	if kill() && err == nil && w.runs < workerRuns {
		all.rest(w, r.Copy)
		return r, nil
	}
	if err = cmp.Or(w.end(), err); err != nil {
		err = fmt.Errorf("%w: %s", err, lastLines(w.said.String()))
	}
	return r, err
}

// rest has a worker wait for more to do.
func (all *workers) rest(w *worker, copied bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.idle, all.copied = append(all.idle, w), all.copied || copied
}

// take returns an idle worker: one that has the start, else one that has none. Starts take long, so a worker only gives up its
// own when more are kept than the hunt has; otherwise take makes a new worker.
func (all *workers) take(start string) (*worker, error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	i := slices.IndexFunc(all.idle, func(w *worker) bool { return w.start == start })
	if i < 0 {
		i = slices.IndexFunc(all.idle, func(w *worker) bool { return w.start == "" })
	}
	if i < 0 && len(all.idle) > max(1, all.starts) {
		i = 0
	}
	if i >= 0 {
		w := all.idle[i]
		all.idle = slices.Delete(all.idle, i, i+1)
		w.start = start
		return w, nil
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	w := &worker{cmd: exec.Command(self, workerName), start: start}
	w.cmd.Args[0] = "fallacy"
	w.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is for the hunt, which ends its runs itself
	w.cmd.Stderr = &w.said
	in, err := w.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := w.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	w.in, w.orders, w.receipts = in, json.NewEncoder(in), json.NewDecoder(out)
	return w, w.cmd.Start()
}

// end waits for a worker that has nothing more to do.
func (w *worker) end() error { return errors.Join(w.in.Close(), w.cmd.Wait()) }

// close ends all workers.
func (all *workers) close() error {
	all.mu.Lock()
	defer all.mu.Unlock()
	var errs []error
	for _, w := range all.idle {
		errs = append(errs, w.end())
	}
	all.idle = nil
	return errors.Join(errs...)
}
