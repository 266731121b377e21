package redis

import (
	"fmt"
	"net"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/workload"
)

// startServer starts a real server on loopback. It skips the test if the machine has none.
func startServer(t *testing.T, args ...string) (address string) {
	t.Helper()
	binary := testenv.NeedProgram(t, "tools", "redis-server")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address = listener.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	_ = listener.Close()
	server := exec.Command(binary, "--bind", "127.0.0.1", "--port", port, "--save", "",
		"--repl-diskless-sync-delay", "0") // otherwise a replica waits five seconds for its data
	server.Args = append(server.Args, args...)
	server.Dir, server.Stdout = t.TempDir(), t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	clustertest.Eventually(t, "an answer of the server", time.Minute, func() (bool, string) {
		_, err := ask(t, address, "PING")
		return err == nil, fmt.Sprint(err)
	})
	return address
}

// ask sends a command as the default user, who may do everything.
func ask(t *testing.T, address, command string, args ...any) (any, error) {
	t.Helper()
	conn, err := redis.DialContext(t.Context(), "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return redis.DoContext(conn, t.Context(), command, args...)
}

// TestClient_Users lets users with fewer rights use a master and its replica. An ordinary user must
// not ask for the role of a server, and must not read at the replica either.
func TestClient_Users(t *testing.T) {
	users := map[string]string{
		"admin":       "+@all",
		"ordinary":    "+@all -@admin -@dangerous",
		"transaction": "+@all -@transaction",
		"reader":      "+@read +@transaction",
	}
	var args []string
	for name, rights := range users {
		args = append(append(args, "--user", name, "on", ">secret", "~*"), strings.Fields(rights)...)
	}
	master := startServer(t, args...)
	_, port, _ := net.SplitHostPort(master)
	replica := startServer(t, append(args, "--replicaof", "127.0.0.1", port)...)
	if _, err := ask(t, master, "SET", "x", "1"); err != nil {
		t.Fatal(err)
	}
	clustertest.Eventually(t, "the value at the replica", time.Minute, func() (bool, string) {
		value, err := redis.String(ask(t, replica, "GET", "x"))
		return value == "1", fmt.Sprint(value, err)
	})
	read := workload.Op{F: history.Read, Key: "x"}
	cas := workload.Op{F: history.CAS, Key: "x", Value: history.Pair(history.Int(1), history.Int(1))}
	other := workload.Op{F: history.CAS, Key: "x", Value: history.Pair(history.Int(2), history.Int(3))}
	for _, c := range []struct {
		user, address string
		op            workload.Op
		kind          history.Kind
		problem       string
	}{
		{"admin", master, read, history.OK, ""},
		{"ordinary", master, read, history.OK, ""},
		{"reader", master, read, history.OK, ""},
		{"transaction", master, read, history.Fail, "needs transactions: NOPERM"},
		{"admin", replica, read, history.Fail, "replica"},
		{"ordinary", replica, read, history.Fail, "replica"},
		{"admin", master, cas, history.OK, ""},
		{"ordinary", master, cas, history.OK, ""},
		{"ordinary", master, other, history.Fail, history.Mismatch},
		{"reader", master, cas, history.Fail, "eval"},
		{"transaction", master, cas, history.Info, "needs transactions: NOPERM"},
		{"ordinary", replica, cas, history.Fail, "replica"},
		{"ordinary", replica, other, history.Fail, "replica"},
		{"transaction", replica, cas, history.Fail, "READONLY"},
	} {
		driver := New()
		driver.Username, driver.Password = c.user, "secret"
		client := driver.Dial(clustertest.Server(c.address))
		for range 2 { // the second time with what the client learned
			a := client.Do(t.Context(), c.op)
			if a.Kind != c.kind || !strings.Contains(a.Error, c.problem) || c.op.F == history.Read && a.Kind == history.OK &&
				string(a.Value) != "1" {
				t.Errorf("%s %s %s at %s: %+v, want %s %q", c.user, c.op.F, c.op.Value, c.address, a, c.kind, c.problem)
			}
		}
		client.Close()
	}
}
