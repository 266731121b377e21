package mesh

import (
	"encoding/json"
	"io"
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/cluster/netagent"
)

// dualStack returns a mesh of two pods. Their agents report these arrivals over IPv4 and IPv6.
func dualStack(t *testing.T, v4, v6 cluster.Arrivals) *Mesh {
	m := New("test", cluster.Spec{Nodes: []string{"n1", "n2"}})
	var tallies sync.Map
	for _, n := range m.nodes {
		n.Addresses = map[string]netip.Addr{
			"IPv4": netip.MustParseAddr("10.0.0." + n.Name[1:]), "IPv6": netip.MustParseAddr("fd00::" + n.Name[1:])}
		ours, theirs := net.Pipe()
		t.Cleanup(func() { ours.Close() })
		m.Attach(n, ours, func(stdout, _ io.Writer) error {
			for in := json.NewDecoder(theirs); ; {
				var req netagent.Request
				if err := in.Decode(&req); err != nil {
					return err
				}
				if p := req.Probe; p != nil {
					tallies.Store(p.Nonce, map[bool]cluster.Arrivals{true: v4, false: v6}[p.To[0].Addr().Is4()])
				}
				answer := netagent.Message{ID: req.ID}
				if came, ok := tallies.Load(req.Nonce); ok {
					answer.Came = map[string]cluster.Arrivals{"n1": came.(cluster.Arrivals)}
				}
				if err := json.NewEncoder(stdout).Encode(answer); err != nil {
					return err
				}
			}
		})
	}
	return m
}

// A fault is not proved while one family is whole, and not over while one is harmed.
func TestSendLoad_BothFamilies(t *testing.T) {
	whole, harmed := cluster.Arrivals{Messages: 10}, cluster.Arrivals{Messages: 7}
	behind := cluster.Arrivals{Messages: 4, Late: 6}
	late := cluster.Arrivals{Messages: 10, Fastest: time.Second, Slowest: time.Second}
	for name, c := range map[string]struct {
		impaired     bool
		v4, v6, want cluster.Arrivals
	}{
		"only IPv4 is harmed":  {true, harmed, whole, whole},
		"only IPv6 is harmed":  {true, whole, harmed, whole},
		"both are harmed":      {true, harmed, harmed, harmed},
		"only IPv4 is late":    {true, late, whole, cluster.Arrivals{Messages: 10, Slowest: time.Second}},
		"IPv6 is only behind":  {true, harmed, behind, cluster.Arrivals{Messages: 7, Late: 3}},
		"IPv6 stays harmed":    {false, whole, harmed, harmed},
		"IPv6 stays late":      {false, whole, late, late},
		"IPv6 carries nothing": {false, whole, cluster.Arrivals{}, whole},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, link := dualStack(t, c.v4, c.v6), cluster.Link{From: "n1", To: "n2"}
			if c.impaired {
				if err := m.Impair(t.Context(), map[cluster.Link]cluster.Impairment{link: {Corrupt: 0.3}}); err != nil {
					t.Fatal(err)
				}
			}
			came, err := m.SendLoad(t.Context(), []cluster.Link{link}, cluster.Load{Messages: 10, Wait: time.Second})
			if err != nil || came[link] != c.want {
				t.Errorf("%s: got %+v, %v; want %+v", name, came[link], err, c.want)
			}
		})
	}
}
