package process

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/internal/testenv"
)

// Talker is a node that listens for peers over TCP, UDP and a Unix socket. Each client sends it an
// order for its connections: "tcp 127.0.0.1:1234 keep", or how long each of many lasts.
// TestMain calls it.
func Talker(client, peer string) {
	_ = os.Remove("socket") // of its last life
	for network, address := range map[string]string{"tcp": peer, "unix": "@" + peer, "unixpacket": "socket",
		"tcp4": ":0"} {
		l := must(net.Listen(network, address))
		if network == "tcp4" {
			_ = os.WriteFile("extra", []byte(l.Addr().String()), 0o644) // the test fails without it
		}
		go func() {
			for {
				conn := must(l.Accept())
				go func() {
					_, _ = io.Copy(conn, conn)
					conn.Close()
				}()
			}
		}()
	}
	datagrams := must(net.ListenPacket("udp", peer))
	go func() {
		for {
			_, _, _ = datagrams.ReadFrom(make([]byte, 1))
		}
	}()
	var kept []net.Conn
	for l := must(net.Listen("tcp", client)); ; {
		conn := must(l.Accept())
		if order := strings.Fields(string(must(io.ReadAll(conn)))); len(order) == 3 && order[2] == "keep" {
			kept = append(kept, must(net.Dial(order[0], order[1])))
		} else if len(order) == 3 {
			go askForever(order[0], order[1], must(time.ParseDuration(order[2])))
		}
		conn.Close()
		runtime.KeepAlive(kept)
	}
}

// askForever uses a new connection for each request.
func askForever(network, address string, hold time.Duration) {
	for ; ; time.Sleep(10 * time.Millisecond) {
		conn := must(net.Dial(network, address))
		if _, err := conn.Write([]byte{0}); err == nil && network != "udp" {
			_, _ = conn.Read(make([]byte, 1))
		}
		time.Sleep(hold)
		conn.Close()
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// talkers starts three such nodes, each as the child of a shell.
func talkers(t *testing.T) *running { return talkersOn(t, Runtime{Temp: t.TempDir()}) }

func talkersOn(t *testing.T, r Runtime) *running {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux lists the sockets of the nodes")
	}
	c, err := r.Start(t.Context(), cluster.Spec{
		Run: "bypass", Nodes: cluster.Names(3), Dir: t.TempDir(), Program: cluster.Program{
			Binary: "/bin/sh", Ports: []cluster.Port{{Name: cluster.ClientPort}, {Name: "peer", Peer: true}},
			Args: func(v cluster.View) []string {
				return []string{"-c", `SCHISM_TEST_TALKER=1 "$0" "$@"; exit`, must(os.Executable()), v.Listen["client"],
					v.Listen["peer"]}
			},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return c.(*running)
}

// order returns when the node has carried out the order.
func (c *running) order(node string, words ...string) {
	conn := must(net.Dial("tcp", c.Address(node, cluster.ClientPort)))
	defer conn.Close()
	must(io.WriteString(conn, strings.Join(words, " ")))
	_ = conn.(*net.TCPConn).CloseWrite()
	must(io.ReadAll(conn))
}

func both(a, b string) []cluster.Link { return []cluster.Link{{From: a, To: b}, {From: b, To: a}} }

func TestBypass(t *testing.T) {
	peer := func(c *running) string { return c.Address("n2", "peer") }
	for name, way := range map[string]struct {
		network, how string
		address      func(*running) string
		want         string
	}{
		"advertised": {"tcp", "keep", peer, "n1 talks to n2 directly, over TCP to 127.0.0.1:"},
		"short":      {"tcp", "20ms", peer, "n1 talks to n2 directly"},
		"UDP":        {"udp", "0s", peer, "UDP"},
		"Unix":       {"unix", "keep", func(c *running) string { return "@" + peer(c) }, "over a Unix socket"},
		"undeclared port": {"tcp", "keep", func(c *running) string {
			return strings.Replace(string(must(os.ReadFile(filepath.Join(c.nodes["n2"].view.Data, "extra")))), "0.0.0.0",
				"127.0.0.1", 1)
		}, "n1 talks to n2 directly"},
		"replicated": {"tcp", "keep", func(c *running) string { return c.nodes["n3"].view.Dial["n2"]["peer"] },
			"n1 talks to n2 through the address that only n3 should use"},
	} {
		t.Run(name, func(t *testing.T) {
			c, cut := talkers(t), both("n1", "n2")
			if err := c.SetCuts(t.Context(), cut); err != nil {
				t.Fatal(err)
			}
			if found, seen := c.Bypass(cut, 0); found || seen != "" {
				t.Fatalf("before the nodes talk: %q", seen)
			}
			c.order("n1", way.network, way.address(c), way.how)
			// Only the watcher looks meanwhile.
			for began, seen := time.Now(), ""; !strings.Contains(seen, way.want); time.Sleep(10 * time.Millisecond) {
				c.detours.mu.Lock()
				seen = c.detours.around(cut)
				c.detours.mu.Unlock()
				if time.Since(began) > time.Minute {
					t.Fatalf("seen %q, want %q", seen, way.want)
				}
			}
			if found, seen := c.Bypass(both("n1", "n3"), 0); found {
				t.Errorf("a cut between n1 and n3 misses nothing, but: %s", seen)
			}
			// A partition cuts the link of n3 as well, and so the way of n1 through it.
			if found, seen := c.Bypass(append(cut, both("n2", "n3")...), 0); found != (name != "replicated") {
				t.Errorf("n2 is cut off: %t, %q", found, seen)
			}
		})
	}
}

// A connection that waits to be accepted has no inode, and a listener has no peer.
func TestFindDetours_UnacceptedSocket(t *testing.T) {
	var sockets []socket
	for _, node := range cluster.Names(2) {
		sockets = append(sockets, socket{protocol: unixSocket}, socket{node: node, protocol: unixSocket})
	}
	if found := findDetours(sockets, cluster.Names(2), nil); len(found) > 0 {
		t.Errorf("found %v", found)
	}
}

// Namespaces separate only networks, so nodes can still meet in the file system.
func TestBypass_Namespaces(t *testing.T) {
	r := Runtime{Temp: t.TempDir(), Agent: testenv.Schism(t)}
	testenv.Need(t, "root", r.noNamespaces())
	c, cut := talkersOn(t, r), both("n1", "n2")
	must(c.Probe(t.Context(), cut, time.Minute))
	if found, seen := c.Bypass(cut, time.Second); !found || !strings.Contains(seen, "ever sent a packet") {
		t.Errorf("only probes were sent: found %t: %s", found, seen)
	}
	c.order("n1", "tcp", c.Address("n2", "peer"), "keep")
	if found, seen := c.Bypass(cut, time.Second); found || seen != "" {
		t.Errorf("n1 uses an advertised address: found %t: %s", found, seen)
	}
	path := filepath.Join(c.nodes["n2"].view.Data, "socket")
	c.order("n1", "unixpacket", must(filepath.Rel(c.nodes["n1"].view.Data, path)), "keep")
	for began := time.Now(); ; time.Sleep(10 * time.Millisecond) { // until n2 has accepted
		if _, seen := c.Bypass(cut, 0); seen == "n1 talks to n2 over a Unix socket" {
			break
		} else if time.Since(began) > time.Minute {
			t.Fatalf("seen %q, want the Unix socket", seen)
		}
	}
}

// Nodes may use their proxies and their own ports, and commands of the scenario any address.
func TestBypass_None(t *testing.T) {
	c := talkers(t)
	c.order("n1", "tcp", c.nodes["n1"].view.Dial["n2"]["peer"], "keep")
	c.order("n2", "tcp", c.nodes["n2"].view.Dial["n1"]["peer"], "0s")
	c.order("n1", "tcp", c.Address("n1", "peer"), "keep")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	command := make(chan error, 1)
	free := must(net.Listen("tcp", "127.0.0.1:0"))
	free.Close()
	c.ports["command"] = map[string]*reservation{cluster.ClientPort: {port: free.Addr().(*net.TCPAddr).Port, fd: -1}}
	go func() {
		_, err := c.Exec(ctx, "n1", []string{"env", "SCHISM_TEST_TALKER=1", must(os.Executable()), free.Addr().String(),
			"127.0.0.1:0"})
		command <- err
	}()
	for ; ; time.Sleep(10 * time.Millisecond) {
		if conn, err := net.Dial("tcp", free.Addr().String()); err == nil {
			conn.Close()
			break
		} else if len(command) > 0 {
			t.Fatal(<-command)
		}
	}
	c.order("command", "tcp", c.Address("n2", "peer"), "keep")
	if found, seen := c.Bypass(both("n1", "n2"), time.Minute); found || seen != "" {
		t.Errorf("found %t: %s", found, seen)
	}
}

// Without a look at any socket, idle proxies show that a fault has missed the nodes.
func TestBypass_IdleProxies(t *testing.T) {
	c, cut := talkers(t), both("n1", "n2")
	must(c.Probe(t.Context(), cut, time.Minute))
	if found, seen := c.Bypass(cut, time.Nanosecond); !found || !strings.Contains(seen, "ever sent anything") {
		t.Errorf("only probes were sent: found %t: %s", found, seen)
	}
	if err := c.KillNode(t.Context(), "n3"); err != nil {
		t.Fatal(err)
	}
	if found, seen := c.Bypass(cut, time.Nanosecond); found {
		t.Errorf("a node is down, but: %s", seen)
	}
	if err := c.StartNode(t.Context(), "n3"); err != nil {
		t.Fatal(err)
	}
	if err := c.SetCuts(t.Context(), cut); err != nil {
		t.Fatal(err)
	}
	c.order("n1", "tcp", c.nodes["n1"].view.Dial["n2"]["peer"], "keep")
	for began := time.Now(); c.network.idle("", "") > 0; time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("a connection that waits behind the cut does not count as traffic")
		}
	}
	if found, seen := c.Bypass(cut, time.Nanosecond); found {
		t.Error(seen)
	}
}

// Connections that no look catches still leave their traces, while other traffic uses a proxy.
func TestBypass_Strangers(t *testing.T) {
	c := talkers(t)
	c.order("n2", "tcp", c.nodes["n2"].view.Dial["n1"]["peer"], "0s")
	c.order("n1", "tcp", c.nodes["n2"].view.Listen["peer"], "0s")
	const lasted = 300 * time.Millisecond
	for began := time.Now(); c.strangers(both("n1", "n2"), lasted) == ""; time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the connections at n2 were not noticed")
		}
	}
	if seen := c.strangers(both("n1", "n3"), lasted); seen != "" {
		t.Errorf("only a proxy connects to n1, but: %s", seen)
	}
	c.Address("n2", "peer")
	if seen := c.strangers(both("n1", "n2"), time.Minute); seen != "" {
		t.Errorf("a readiness check may connect to n2, but: %s", seen)
	}
}
