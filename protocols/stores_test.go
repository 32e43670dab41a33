package protocols_test

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/fallacytest"
	"github.com/fallacy-dev/fallacy/internal/require"
	"github.com/fallacy-dev/fallacy/internal/resultstest"
	"github.com/fallacy-dev/fallacy/protocols"
	"github.com/fallacy-dev/fallacy/protocols/internal/conform"
)

// dialing returns the function that opens connections of a protocol.
func dialing(t *testing.T, name string, given map[string]string) protocols.Dial {
	t.Helper()
	p, err := protocols.Find(protocols.All(), name)
	resultstest.Must(t, err)
	settings, err := p.Complete(given)
	resultstest.Must(t, err)
	dial, err := p.Dial(settings)
	resultstest.Must(t, err)
	return dial
}

func registers(t *testing.T, dial protocols.Dial, addr string) conform.Registers {
	t.Helper()
	return conform.Open(t, dial, addr).(conform.Registers)
}

// refused checks that no connection is opened, and why not.
func refused(t *testing.T, dial protocols.Dial, addr, why string) {
	t.Helper()
	if _, err := dial(t.Context(), addr); !errors.Is(err, fallacy.ErrFailed) || !strings.Contains(err.Error(), why) {
		t.Errorf("got %v, want a failure that says %q", err, why)
	}
}

// certificate writes an untrusted certificate, and its key.
func certificate(t *testing.T) (cert, key string) {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	secret, err := x509.MarshalPKCS8PrivateKey(s.TLS.Certificates[0].PrivateKey)
	resultstest.Must(t, err)
	cert, key = filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	resultstest.Must(t, os.WriteFile(cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600))
	resultstest.Must(t, os.WriteFile(key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))
	return cert, key
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// startRedis starts a server with some settings, in which PORT stands for its port.
func startRedis(t *testing.T, settings string, args ...string) (port int) {
	dir, port := t.TempDir(), require.Port(t)
	text := strings.ReplaceAll("bind 127.0.0.1\nport PORT\ndir "+dir+"\n"+settings+"\n", "PORT", strconv.Itoa(port))
	resultstest.Must(t, os.WriteFile(filepath.Join(dir, "redis.conf"), []byte(text), 0o600))
	conform.Start(t, exec.Command(require.Program(t, "redis", "redis-server"), append([]string{filepath.Join(dir, "redis.conf")}, args...)...))
	return port
}

func TestRedisWithUsersAndTLS(t *testing.T) {
	cert, key := certificate(t)
	addr := loopback(startRedis(t, fmt.Sprintf("port 0\ntls-port PORT\ntls-cert-file %s\ntls-key-file %s\ntls-auth-clients no\n"+
		"requirepass secret\nuser app on >other ~* +@all -@dangerous", cert, key)))
	usual := dialing(t, "redis", map[string]string{"password": "secret", "tls": "unverified"})
	app := dialing(t, "redis", map[string]string{"user": "app", "password": "other", "tls": "unverified"}) // who may not ask for the role
	conform.Register(t, registers(t, usual, addr), registers(t, app, addr), "r")
	other := dialing(t, "redis", map[string]string{"password": "secret", "tls": "unverified", "database": "3"})
	conform.Register(t, registers(t, other, addr), registers(t, other, addr), "r")
	refused(t, dialing(t, "redis", map[string]string{"tls": "unverified"}), addr, "Give the client a password")
	refused(t, dialing(t, "redis", map[string]string{"password": "guess", "tls": "unverified"}), addr, "WRONGPASS")
	refused(t, dialing(t, "redis", map[string]string{"password": "secret", "tls": "unverified", "database": "99"}), addr, "out of range")
	refused(t, dialing(t, "redis", map[string]string{"password": "secret", "tls": "verified"}), addr, "certificate")
}

// The replica never gets anything, so that a client which asked it would see nothing of what was written.
func TestRedisFindsThePrimary(t *testing.T) {
	primary := startRedis(t, "requirepass secret")
	replica := startRedis(t, fmt.Sprintf("requirepass secret\nmasterauth wrong\nreplicaof 127.0.0.1 %d", primary))
	sentinel := startRedis(t, fmt.Sprintf("sentinel monitor orders 127.0.0.1 %d 1\nsentinel auth-pass orders secret", primary), "--sentinel")
	dial := dialing(t, "redis", map[string]string{"password": "secret", "database": "1"})
	conform.Register(t, registers(t, dial, loopback(primary)), registers(t, dial, loopback(replica)), "a")
	conform.Register(t, registers(t, dial, loopback(sentinel)), registers(t, dial, loopback(primary)), "b")
}

func TestRedisFollowsRedirections(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	bus := require.Port(t)
	one, two := startRedis(t, fmt.Sprintf("cluster-enabled yes\ncluster-port %d", bus)), startRedis(t, fmt.Sprintf("cluster-enabled yes\ncluster-port %d", require.Port(t)))
	dial := dialing(t, "redis", nil)
	a, b := registers(t, dial, loopback(one)), registers(t, dial, loopback(two))
	for _, args := range []string{fmt.Sprint(one, " cluster addslotsrange 0 16383"), fmt.Sprint(two, " cluster meet 127.0.0.1 ", one, " ", bus)} {
		if out, err := exec.Command(require.Program(t, "redis", "redis-cli"), strings.Fields("-p "+args)...).CombinedOutput(); string(out) != "OK\n" {
			t.Fatalf("%s: %s, %v", args, out, err)
		}
	}
	fallacytest.Eventually(t, "a write by the node without slots", func(ctx context.Context) error { return b.Write(ctx, "first", 1) })
	conform.Register(t, a, b, "r")
}

func TestEtcdWithUsersAndTLS(t *testing.T) {
	require.Seconds(t)
	t.Parallel()
	cert, key := certificate(t)
	dir, plain, addr, peer := t.TempDir(), loopback(require.Port(t)), loopback(require.Port(t)), "http://"+loopback(require.Port(t))
	conform.Start(t, exec.Command(require.Program(t, "etcd", "etcd"), "--data-dir", dir+"/data", "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
		"--initial-cluster", "default="+peer, "--listen-client-urls", "https://"+addr+",http://"+plain, "--advertise-client-urls", "https://"+addr,
		"--cert-file", cert, "--key-file", key, "--bcrypt-cost", "4"))
	anybody := dialing(t, "etcd", nil)
	conform.Register(t, registers(t, anybody, plain), registers(t, anybody, plain), "a")
	var token string
	post := func(method, body string) {
		q, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+plain+"/v3/auth/"+method, strings.NewReader(body))
		resultstest.Must(t, err)
		if token != "" {
			q.Header.Set("Authorization", token)
		}
		answer, err := http.DefaultClient.Do(q)
		resultstest.Must(t, err)
		defer answer.Body.Close()
		var said struct{ Token, Message string }
		if resultstest.Must(t, json.NewDecoder(answer.Body).Decode(&said)); answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s", method, said.Message)
		}
		token = cmp.Or(said.Token, token)
	}
	post("user/add", `{"name": "root", "password": "secret"}`)
	post("user/grant", `{"user": "root", "role": "root"}`)
	post("enable", `{}`)
	root := dialing(t, "etcd", map[string]string{"user": "root", "password": "secret", "tls": "unverified"})
	a := registers(t, root, addr)
	conform.Register(t, a, registers(t, root, addr), "b")
	refused(t, anybody, plain, "user name is empty")
	refused(t, dialing(t, "etcd", map[string]string{"user": "root", "password": "guess"}), plain, "authentication failed")
	refused(t, dialing(t, "etcd", map[string]string{"user": "root", "password": "secret", "tls": "verified"}), addr, "certificate")

	post("authenticate", `{"name": "root", "password": "secret"}`)
	post("user/changepw", `{"name": "root", "password": "secret"}`) // which ends the user's tokens
	if err := a.Write(t.Context(), "c", 1); !errors.Is(err, fallacy.ErrFailed) {
		t.Errorf("a write with a token that has ended: %v", err)
	}
	if err := a.Write(t.Context(), "c", 2); err != nil {
		t.Errorf("the write after it: %v", err)
	}
}
