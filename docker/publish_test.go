//go:build linux

package docker

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/network"
	"github.com/docker/go-connections/nat"

	"schism/cluster"
	"schism/cluster/clustertest"
)

// Where containers cannot be reached, clients use published ports. Nodes still use their own
// addresses, and a cut that isolates a node does not keep clients from it.
func TestPublish(t *testing.T) {
	r := newRuntime(t)
	r.options.Publish = true
	spec, incidents := testSpec(t, 2)
	c := startCluster(t, r, spec)
	n1, n2 := clustertest.At(c, "n1"), clustertest.At(c, "n2")
	for _, n := range []*clustertest.Node{n1, n2} {
		if address := c.Address(n.Name, "client"); !strings.HasPrefix(address, "127.0.0.1:") {
			t.Errorf("clients reach %s at %s", n.Name, address)
		}
		if v := n.View(t); strings.HasPrefix(v.Dial["n1"]["peer"], "127.") || strings.HasPrefix(v.Listen["peer"], "127.") {
			t.Errorf("%s has the view %+v", n.Name, v)
		}
	}
	links := []cluster.Link{{From: "n1", To: "n2"}, {From: "n2", To: "n1"}}
	for _, cut := range [][]cluster.Link{nil, links, nil} {
		if err := c.SetCuts(t.Context(), cut); err != nil {
			t.Fatal(err)
		}
		heard, err := c.Probe(t.Context(), links, 500e6)
		if err != nil {
			t.Fatal(err)
		}
		for _, link := range links {
			if heard[link] == slices.Contains(cut, link) {
				t.Errorf("with the cuts %v, the probes arrived: %v", cut, heard)
			}
		}
		n1.PID(t) // fails if the node does not answer
		n2.PID(t)
	}
	// The engine accepts connections for a dead node.
	if err := c.KillNode(t.Context(), "n2"); err != nil {
		t.Fatal(err)
	}
	if err := spec.Program.CheckReady(t.Context(), c, "n2"); err == nil {
		t.Error("a dead node is ready")
	}
	if err := c.StartNode(t.Context(), "n2"); err != nil {
		t.Fatal(err)
	}
	if err := spec.Program.AwaitReady(t.Context(), c, "n2", nil); err != nil {
		t.Error(err)
	}
	n2.AwaitUp(t)
	if len(incidents) > 0 {
		t.Errorf("incident: %+v", <-incidents)
	}
}

// A compose file gives its port for clients two names.
func TestLearnPublished(t *testing.T) {
	c := newCluster(new(Runtime), cluster.Spec{Nodes: []string{"n1"}, Program: cluster.Program{Ports: []cluster.Port{
		{Name: "client", Numbers: map[string]int{"n1": 5432}}, {Name: "5432", Number: 5432}}}})
	c.forwarder = netip.MustParseAddr("192.0.2.7")
	if err := c.nodes[0].learnPublished(nat.PortMap{"5432/tcp": {{HostPort: "40000"}}}); err != nil {
		t.Fatal(err)
	}
	for _, port := range []string{"client", "5432"} {
		if got := c.Address("n1", port); got != "192.0.2.7:40000" {
			t.Errorf("the port %s is at %q", port, got)
		}
	}
	others := nat.PortMap{"5432/tcp": nil, "80/tcp": {{HostPort: "40001"}}, "81/tcp": {{HostPort: "40002"}}}
	if err := c.nodes[0].learnPublished(others); err == nil || !strings.Contains(err.Error(), "port 5432") {
		t.Errorf("with other ports only: %v", err)
	}
}

func TestIsHere(t *testing.T) {
	own := []netip.Prefix{netip.MustParsePrefix("10.9.0.1/24"), netip.MustParsePrefix("10.8.3.4/8")}
	for _, c := range []struct {
		subnet, gateway string
		want            bool
	}{
		{"10.9.0.0/24", "10.9.0.1", true},
		{"10.9.0.0/24", "", true},
		{"10.9.0.0/24", "10.9.0.254", false},
		{"172.28.0.0/16", "", false},
		{"10.8.0.0/16", "", false}, // it only overlaps with the office's network
	} {
		if got := isHere([]network.IPAMConfig{{Subnet: c.subnet, Gateway: c.gateway}}, own); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// No request goes to these engines: their address decides.
func TestPublishAt(t *testing.T) {
	for host, want := range map[string]string{
		"tcp://192.0.2.7:2376": "192.0.2.7", "tcp://[2001:db8::7]:2376": "2001:db8::7",
		"tcp://localhost:2375": loopback, "unix:///there/is/no/engine.sock": loopback, "ssh://far": loopback,
	} {
		t.Setenv("DOCKER_HOST", host)
		r, err := New(Options{Publish: true})
		if err != nil {
			t.Fatal(err)
		}
		if at, err := newCluster(r, cluster.Spec{}).publishAt(t.Context(), "net"); err != nil || at.String() != want {
			t.Errorf("%s: got %v, %v; want %s", host, at, err, want)
		}
	}
}
