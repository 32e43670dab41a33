package external

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/targets/kit"
	"github.com/fallacy-dev/fallacy/workloads"
)

// everyWorkload returns the workloads that external clients can implement.
func everyWorkload() []*fallacy.Workload {
	return []*fallacy.Workload{
		workloads.Register(), workloads.VersionedRegister(), workloads.Set(), workloads.Counter(), workloads.Queue(), workloads.Stream(),
		workloads.Lock(), workloads.Mutex(), workloads.Lease(), workloads.Watch(), workloads.Append(), workloads.RWRegister(),
	}
}

// objects starts the store of examples/objects, and returns its address.
func objects(t *testing.T) string {
	t.Helper()
	require.Program(t, "python3", "python3")
	addr := require.Addr(t)
	host, port, _ := net.SplitHostPort(addr)
	server := exec.Command("python3", "../../../examples/objects/store.py", host, port)
	server.Stderr = os.Stderr
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Process.Kill(); _ = server.Wait() })
	deadline, tick := time.After(time.Minute), time.NewTicker(20*time.Millisecond)
	defer tick.Stop()
	for kit.Stays(t.Context(), addr) != nil {
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatal("the store does not listen")
		}
	}
	return addr
}

// TestExamplesOfFunctions sends every example of every workload's functions, in order, to
// the client of examples/objects, and checks the answers.
func TestExamplesOfFunctions(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a store and twelve clients in Python: leave out -short")
	}
	addr := objects(t)
	f, err := Load("../../../examples/objects/store.yaml")
	if err != nil {
		t.Fatal(err)
	}
	n := fallacy.Node{Name: "n1", Public: map[string]string{"client": addr}}
	for _, w := range everyWorkload() {
		t.Run(w.Name, func(t *testing.T) {
			t.Parallel()
			made, err := f.Kind().New(fallacy.TargetOptions{Nodes: 1, Workload: w})
			if err != nil {
				t.Fatal(err)
			}
			conn, err := made.Open(t.Context(), n)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			if len(w.Functions) == 0 {
				t.Error("the workload does not say what clients are asked for")
			}
			for _, example := range w.Functions {
				asked := op(example.Name, example.Asked)
				want := asked.Value
				if example.Answer != "" {
					if want, err = fallacy.ParseValue(json.RawMessage(example.Answer)); err != nil {
						t.Fatal(err)
					}
				}
				got, err := conn.(fallacy.Client).Invoke(t.Context(), asked)
				if err != nil || !got.Equal(want) {
					t.Errorf("%s %s: got %v, %v, want %v", example.Name, example.Asked, got, err, want)
				}
			}
		})
	}
}
