package process

import (
	"fmt"
	"math"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"schism/cluster"
)

// A look at the sockets can miss a connection that lasts for less than a millisecond, and only
// Linux allows it. So the cluster also concludes from what has not passed the proxies.

// usage records when something was last used. begin and end do nothing for nil.
type usage struct {
	waiting atomic.Int64 // uses that go on, perhaps behind a cut
	last    atomic.Int64 // since epoch; 0: never
}

var epoch = time.Now()

const never = time.Duration(math.MaxInt64)

func (u *usage) begin() {
	if u != nil {
		u.waiting.Add(1)
	}
}

func (u *usage) end() {
	if u != nil {
		u.last.Store(int64(time.Since(epoch)))
		u.waiting.Add(-1)
	}
}

// idle returns the time since the last use, or never.
func (u *usage) idle() time.Duration {
	switch {
	case u.waiting.Load() > 0:
		return 0
	case u.last.Load() == 0:
		return never
	}
	return time.Since(epoch) - time.Duration(u.last.Load())
}

// idle returns the time since a node last sent something through a proxy for a port of a node, or
// never. An empty name stands for all.
func (n *network) idle(node, port string) time.Duration {
	least := never
	for at, p := range n.proxies {
		if (node == "" || at.link.To == node) && (port == "" || at.port == port) {
			least = min(least, p.usage.idle())
		}
	}
	return least
}

// unused describes it if the nodes do without the proxies. That also shows what no socket does,
// such as a shared file. A node may use a proxy once, to join. But nodes that have used them for
// most of their lives were just idle during a fault that lasted this long.
func (c *running) unused(lasted time.Duration) string {
	for _, n := range c.nodes {
		if state, _ := n.state(); state != cluster.Running { // another fault explains the silence
			return ""
		}
	}
	if c.spaces != nil {
		if c.spaces.Unused() {
			return "no node has ever sent a packet to another node"
		}
		return ""
	}
	idle := c.network.idle("", "")
	if idle <= max(lasted, time.Since(c.network.began)/2) {
		return ""
	}
	if idle == never {
		return "no node has ever sent anything through a proxy"
	}
	return fmt.Sprintf("no node has sent anything through a proxy for %v", idle.Round(100*time.Millisecond))
}

// strangers describes connections that have ended at the receivers of these links during a fault,
// if only other nodes can have made them, and without a proxy. That holds for a port that peers use
// and clients do not, if no proxy, no readiness check and no command can have connected to it.
func (c *running) strangers(links []cluster.Link, lasted time.Duration) string {
	if c.spaces != nil {
		return ""
	}
	quiet := lasted + time.Second // a connection ends a little after its last use
	var closed map[netip.AddrPort]int
	for _, node := range c.spec.Nodes {
		ports := c.ports[node]
		if ports[cluster.ClientPort] == nil || c.commands.idle() < quiet ||
			!slices.ContainsFunc(links, func(l cluster.Link) bool { return l.To == node }) {
			continue
		}
		for _, p := range c.spec.Program.Ports {
			if p.Name == cluster.ClientPort || c.network.idle("", p.Name) == never ||
				min(c.network.idle(node, p.Name), ports[p.Name].asked.idle()) < quiet {
				continue
			}
			if closed == nil {
				closed = c.detours.sockets.closedWithin(lasted)
			}
			if n := closed[netip.MustParseAddrPort(ports[p.Name].address())]; n > 1 {
				return fmt.Sprintf("%s had %d connections at its port %s, and none came through a proxy", node, n, p.Name)
			}
		}
	}
	return ""
}
