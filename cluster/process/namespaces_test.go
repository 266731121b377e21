package process_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/cluster/process"
	"schism/internal/shortcut"
	"schism/internal/testenv"
)

func withNamespaces(t testing.TB) process.Runtime {
	t.Helper()
	r := process.Runtime{Temp: t.TempDir(), Agent: testenv.Schism(t), Network: process.Namespaces}
	_, err := r.DescribeNetwork()
	testenv.Need(t, "root", err)
	return r
}

func TestConformance_Namespaces(t *testing.T) {
	testenv.Need(t, "slow", nil)
	clustertest.Parallel(t)
	clustertest.Run(t, withNamespaces(t))
}

// launch starts the test nodes, after change has changed what they are given.
func launch(t *testing.T, p cluster.Program, change func(cluster.View)) cluster.Cluster {
	t.Helper()
	args := p.Args
	p.Args = func(v cluster.View) []string { change(v); return args(v) }
	c, err := withNamespaces(t).Start(t.Context(), clustertest.Spec(t, p))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { check(t, c.Close(context.Background())) })
	return c
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// service listens on the machine until the test ends.
func service(t *testing.T, host string) (port int) {
	l, err := net.Listen("tcp", host+":0")
	check(t, err)
	t.Cleanup(func() { l.Close() })
	return l.Addr().(*net.TCPAddr).Port
}

func TestNamespaces_FixedPorts(t *testing.T) {
	clustertest.Parallel(t)
	p := clustertest.Program(t)
	p.Ports[0].Number, p.Ports[1].Number = service(t, ""), service(t, "127.0.0.1") // neither is in the way
	c := launch(t, p, func(cluster.View) {})
	n1 := clustertest.At(c, "n1")
	if r := n1.Ask(t, "n2", "hello", time.Minute); r.Answer != "n2 hello" {
		t.Errorf("n1 asked n2: %+v", r)
	}
	advertised := n1.View(t).Dial["n2"]["client"]
	if want := fmt.Sprintf(".2:%d", p.Ports[1].Number); c.Address("n2", "client") != advertised ||
		!strings.HasSuffix(advertised, want) {
		t.Fatalf("n2 is at %s for clients and at %s for n1, want both at *%s", c.Address("n2", "client"), advertised, want)
	}
	addresses, err := net.InterfaceAddrs()
	check(t, err)
	if ip := netip.MustParseAddrPort(advertised).Addr(); strings.Contains(fmt.Sprint(addresses), ip.String()) {
		t.Errorf("the machine has got the address of n2: %v", addresses)
	}
	for range 20 { // more than one order brings
		conn, err := shortcut.Dial(t.Context(), "tcp", advertised)
		check(t, err)
		if from := conn.LocalAddr().(*net.TCPAddr).IP; !strings.HasPrefix(advertised, from.String()+":") {
			t.Errorf("a client of schism comes from %v, so it uses the relay", from)
		}
		conn.Close()
	}
	check(t, c.KillNode(t.Context(), "n2"))
	if _, err := shortcut.Dial(t.Context(), "tcp", advertised); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a connection to a dead node: %v, want a refusal", err)
	}

	p.Ports[1].Number = service(t, "")
	_, err = withNamespaces(t).Start(t.Context(), clustertest.Spec(t, p))
	if err == nil || !strings.Contains(err.Error(), "another program listens on port") {
		t.Errorf("the machine has the client port at all addresses: %v", err)
	}
}

// Nodes that use 127.0.0.1 by hand reach each other and the machine, and cuts still strike them.
func TestNamespaces_Localhost(t *testing.T) {
	clustertest.Parallel(t)
	local := func(address string) string { return "127.0.0.1" + address[strings.Index(address, ":"):] }
	outside := service(t, "127.0.0.1")
	c := launch(t, clustertest.Program(t), func(v cluster.View) {
		if v.Node == "n1" {
			v.Listen["client"], v.Listen["peer"] = local(v.Listen["client"]), local(v.Listen["peer"])
			v.Dial["n2"]["peer"] = local(v.Dial["n2"]["peer"])
		}
	})
	n1, n2 := clustertest.At(c, "n1"), clustertest.At(c, "n2")
	for from, to := range map[*clustertest.Node]string{n1: "n2", n2: "n1"} {
		if r := from.Ask(t, to, "hello", time.Minute); r.Answer != to+" hello" {
			t.Errorf("%s asked %s: %+v", from.Name, to, r)
		}
	}
	for _, address := range []string{fmt.Sprint("127.0.0.1:", outside), local(c.Address("n2", "client"))} {
		_, err := c.Exec(t.Context(), "n2", []string{"env", "CONNECT=" + address, clustertest.Program(t).Binary, "-connect"})
		check(t, err)
	}
	check(t, c.SetCuts(t.Context(), []cluster.Link{{From: "n1", To: "n2"}}))
	if r := n1.Ask(t, "n2", "cut", 200*time.Millisecond); r.Failure != "timeout" || n2.HasHeard(t, "cut") {
		t.Errorf("n1 asked n2 over a cut link: %+v", r)
	}
}

// An ordinary user gets namespaces too, and the nodes run as that user.
func TestNamespaces_OrdinaryUser(t *testing.T) {
	clustertest.Parallel(t)
	testenv.NeedRoot(t)
	dir, err := os.MkdirTemp("", "user") // the parent of t.TempDir is closed to others
	check(t, err)
	defer os.RemoveAll(dir)
	binary, err := os.ReadFile(testenv.Schism(t))
	check(t, err)
	scenario := "name: user\ncluster: {runtime: process, network: namespaces, nodes: 1}\n" +
		"workload: {clients: 1, rate: 10/s, duration: 1s}\n" +
		`nemesis: [{at: 0s, run: {at: n1, command: "sh -c 'id -u >` + dir + `/id'"}}]`
	syscall.ForkLock.RLock() // a child with the open file would keep it from running
	err = os.WriteFile(filepath.Join(dir, "schism"), binary, 0o755)
	syscall.ForkLock.RUnlock()
	check(t, errors.Join(err, os.Chmod(dir, 0o777), os.WriteFile(filepath.Join(dir, "s.yaml"), []byte(scenario), 0o644)))
	run := exec.Command("./schism", "run", "s.yaml")
	run.Dir, run.Env = dir, append(os.Environ(), "TMPDIR="+dir)
	run.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 4242, Gid: 4242}}
	out, _ := run.CombinedOutput() // a busy machine may get no verdict in a second
	id, _ := os.ReadFile(filepath.Join(dir, "id"))
	if !strings.Contains(string(out), "network namespaces") || string(id) != "4242\n" {
		t.Errorf("a command ran as user %q, want 4242 in a namespace:\n%s", id, out)
	}
}

// Without namespaces, a cluster gets proxies and says why, unless it cannot work with them.
func TestNamespaces_Fallback(t *testing.T) {
	clustertest.Parallel(t)
	r := process.Runtime{Temp: t.TempDir(), Agent: testenv.NeedProgram(t, "tools", "false")}
	spec := clustertest.Spec(t, clustertest.Program(t))
	var log []string
	spec.Log = func(format string, args ...any) { log = append(log, fmt.Sprintf(format, args...)) }
	c, err := r.Start(t.Context(), spec)
	check(t, err)
	check(t, c.Close(t.Context()))
	if !slices.ContainsFunc(log, func(l string) bool { return strings.HasPrefix(l, "network proxies on 127.0.0.1 (") }) {
		t.Errorf("the log does not name the network: %q", log)
	}
	if r.Lacks("loss") == nil {
		t.Error("proxies claim to lose packets")
	}
	spec.Program.Ports[0].Number = 4001
	if _, err := r.Start(t.Context(), spec); err == nil || !strings.Contains(err.Error(), "port 4001 needs a network") {
		t.Errorf("fixed ports without namespaces: %v", err)
	}
}

func TestFor(t *testing.T) {
	for line, proxies := range map[string]bool{
		"--listen ADDR": false,
		"--raft http://ADDR --http 0.0.0.0:9 --log a.b": false,
		"--raft ADDR --http localhost:PORT":             false,
		"--raft ADDR --debug 127.0.0.1:0":               false,
		"--port PORT":                                   true,
		"--listen 127.0.0.1:PORT":                       true,
		"--listen ADDR --raft 127.0.0.1:7001":           true,
		"--listen ADDR --etcd 10.0.0.7":                 true,
		"--listen ADDR --etcd db.example.com:2379":      true,
		"--listen ADDR --db postgres://me:pw@db/x":      true,
	} {
		p := cluster.Program{Ports: []cluster.Port{{Name: "client"}}, Env: func(v cluster.View) []string {
			_, port, _ := net.SplitHostPort(v.Listen["client"])
			return []string{"FLAGS=" + strings.NewReplacer("ADDR", v.Listen["client"], "PORT", port).Replace(line)}
		}}
		if got := (process.Runtime{Agent: "schism"}).For(p, cluster.Names(3)); (got.Network == process.Proxies) != proxies {
			t.Errorf("%s: got %+v, want proxies: %t", line, got, proxies)
		}
	}
}

// A port for UDP needs no listener for TCP, and may have the number of one. A node learns its own
// address by connecting a UDP socket, which sends nothing.
func TestNamespaces_UDP(t *testing.T) {
	clustertest.Parallel(t)
	p := clustertest.Program(t)
	p.Ports[1].Number = service(t, "127.0.0.1")
	p.Ports = append(p.Ports, cluster.Port{Name: "gossip", Peer: true, UDP: true},
		cluster.Port{Name: "both", Peer: true, UDP: true, Number: p.Ports[1].Number})
	c := launch(t, p, func(cluster.View) {})
	if r := clustertest.At(c, "n1").Ask(t, "n2", "hello", time.Minute); r.Answer != "n2 hello" {
		t.Errorf("n1 asked n2: %+v", r)
	}
	bash := testenv.NeedProgram(t, "tools", "bash")
	for port, connects := range map[string]bool{"80": true, "53": false} {
		_, err := c.Exec(t.Context(), "n1", []string{bash, "-c", ": >/dev/udp/192.0.2.1/" + port})
		if (err == nil) != connects {
			t.Errorf("port %s: %v", port, err)
		}
	}
}
