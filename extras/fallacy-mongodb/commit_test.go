package main

import (
	"context"
	"errors"
	"net"
	"os/exec"
	"testing"
	"time"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/require"
	"go.mongodb.org/mongo-driver/v2/bson"
)

// primary starts a replica set of one member, which fails on request.
func primary(t *testing.T) *node {
	t.Helper()
	program, addr := require.Program(t, "mongodb", "mongod"), require.Addr(t)
	_, port, _ := net.SplitHostPort(addr)
	server := exec.Command(program, "--replSet", "fallacy", "--bind_ip", "127.0.0.1", "--port", port,
		"--nounixsocket", "--dbpath", t.TempDir(), "--wiredTigerCacheSizeGB", "0.25", "--setParameter", "enableTestCommands=1")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait() // it was killed
	})
	n, err := open("mongodb://" + addr + "/test?directConnection=true&w=majority&readConcernLevel=linearizable")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := n.initiate(ctx, []string{addr + "=" + addr}); err != nil {
		t.Fatal(err)
	}
	for n.leads(ctx) != nil {
		if ctx.Err() != nil {
			t.Fatal("it does not become the primary")
		}
	}
	return n
}

// A commit is sent once, and without an answer that proves something its outcome is unknown. If it were sent
// again, this one would succeed.
func TestCommitsAreSentOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: leave out -short")
	}
	n := primary(t)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for name, how := range map[string]bson.E{
		"an error that is worth another try":    {Key: "errorCode", Value: 11602},
		"the connection ends without an answer": {Key: "closeConnection", Value: true},
	} {
		// Each has its own key, which a transaction that is neither committed nor aborted holds for a minute.
		key := fallacy.String(name)
		appends := fallacy.Txn(fallacy.MicroOp{F: "append", Key: key, Value: fallacy.Int(1)})
		if _, err := n.txn(ctx, appends); err != nil {
			t.Fatal(err)
		}
		fail := bson.D{{Key: "configureFailPoint", Value: "failCommand"}, {Key: "mode", Value: bson.D{{Key: "times", Value: 1}}},
			{Key: "data", Value: bson.D{{Key: "failCommands", Value: bson.A{"commitTransaction"}}, how}}}
		if err := n.command(ctx, "admin", fail, new(bson.D)); err != nil {
			t.Fatal(err)
		}
		if _, err := n.txn(ctx, appends); err == nil || errors.Is(err, fallacy.ErrFailed) {
			t.Errorf("%s: got %v, want an unknown outcome", name, err)
		}
		done, err := n.txn(ctx, fallacy.Txn(fallacy.MicroOp{F: "r", Key: key}))
		if want := fallacy.Txn(fallacy.MicroOp{F: "r", Key: key, Value: fallacy.Ints(1)}); err != nil || !done.Equal(want) {
			t.Errorf("%s: got %v, %v, want %v", name, done, err, want)
		}
	}
}
