package process

import (
	"fmt"
	"net/netip"
	"time"

	"schism/cluster"
)

// socket is one socket of a node, as the operating system shows it.
type socket struct {
	node          string
	protocol      string         // tcp, udp or unixSocket
	local, remote netip.AddrPort // remote has the port 0 if any peer may send to it
	inode, peer   uint32         // peer is the other end of a Unix socket
	received      bool           // a UDP socket has had a datagram
	expires       time.Duration  // until the kernel forgets a closed connection
}

const tcp, udp, unixSocket = "TCP", "UDP", "Unix"

// detour is traffic between two nodes that does not pass the gates of their link.
type detour struct {
	link cluster.Link
	via  cluster.Link // whose gate it passes instead; zero: none
}

// target is an address at which a node can be reached.
type target struct {
	node string
	via  cluster.Link // of a proxy; zero: the node itself listens there
}

// knownTargets returns the ports of the nodes and the proxies.
func (c *running) knownTargets() map[netip.AddrPort]target {
	targets := make(map[netip.AddrPort]target)
	for node, ports := range c.ports {
		for _, r := range ports {
			targets[netip.MustParseAddrPort(r.address())] = target{node: node}
		}
	}
	for at, p := range c.network.proxies {
		targets[netip.MustParseAddrPort(p.listener.Addr().String())] = target{at.link.To, at.link}
	}
	return targets
}

// findDetours returns the detours that one list of sockets shows, with their evidence. known has
// the addresses for TCP that schism gave out; the nodes may listen at others as well.
func findDetours(sockets []socket, nodes []string, known map[netip.AddrPort]target) map[detour]string {
	type ends struct {
		protocol      string
		local, remote netip.AddrPort // remote is zero for a listener
	}
	owner, byInode := make(map[ends]string), make(map[uint32]string)
	for _, s := range sockets {
		if s.remote.Port() == 0 {
			s.remote = netip.AddrPort{}
		}
		if s.local.Addr().IsUnspecified() {
			s.local = netip.AddrPortFrom(netip.Addr{}, s.local.Port())
		}
		owner[ends{s.protocol, s.local, s.remote}], byInode[s.inode] = s.node, s.node
	}
	listener := func(s socket) target {
		if d, ok := known[s.remote]; ok && s.protocol == tcp {
			return d
		}
		node := owner[ends{protocol: s.protocol, local: s.remote}]
		if to := s.remote.Addr(); node == "" && (to.IsLoopback() || to == s.local.Addr()) { // it is on this machine
			node = owner[ends{protocol: s.protocol, local: netip.AddrPortFrom(netip.Addr{}, s.remote.Port())}]
		}
		return target{node: node}
	}
	found := make(map[detour]string)
	add := func(from string, to target, format string, args ...any) {
		link := cluster.Link{From: from, To: to.node}
		if to.node == "" || to.node == from || to.via == link || found[detour{link, to.via}] != "" {
			return
		}
		evidence := fmt.Sprintf(format, args...)
		found[detour{link, to.via}], found[detour{reverse(link), reverse(to.via)}] = evidence, evidence
	}
	for _, s := range sockets { // the side that dialled is the best evidence
		if to := listener(s); to.via != (cluster.Link{}) {
			add(s.node, to, "%s talks to %s through the address that only %s should use", s.node, to.node, to.via.From)
		} else if s.remote.Port() != 0 {
			add(s.node, to, "%s talks to %s directly, over %s to %v", s.node, to.node, s.protocol, s.remote)
		}
	}
	for _, s := range sockets {
		switch {
		case s.protocol == unixSocket && s.peer == 0: // it has no peer, or one that is not accepted yet
		case s.protocol == unixSocket:
			add(s.node, target{node: byInode[s.peer]}, "%s talks to %s over a Unix socket", s.node, byInode[s.peer])
		case s.remote.Port() != 0:
			other := owner[ends{s.protocol, s.remote, s.local}]
			add(s.node, target{node: other}, "%s and %s talk directly, over %s", s.node, other, s.protocol)
		case s.received: // the kernel does not remember the sender
			for _, from := range nodes {
				if way := (detour{link: cluster.Link{From: from, To: s.node}}); from != s.node && found[way] == "" {
					found[way] = fmt.Sprintf("%s receives UDP at %v, where any node can reach it", s.node, s.local)
				}
			}
		}
	}
	return found
}

func reverse(l cluster.Link) cluster.Link { return cluster.Link{From: l.To, To: l.From} }
