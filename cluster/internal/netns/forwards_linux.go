package netns

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"schism/cluster"
	"schism/internal/wait"
)

// This file decides which addresses lead where. relay_linux.go carries the connections.

// longestPoll is the longest time for which a node listens and clients are still refused.
const longestPoll = 20 * time.Millisecond

// serve keeps the forwards to a port open while the node listens there, until life ends. So a
// client is refused when the node would refuse it, and knows that its operation had no effect.
func (n *node) serve(life context.Context, p port) {
	knock := knocker{space: n.space}
	defer knock.close()
	for pause := time.Millisecond; life.Err() == nil; pause = min(2*pause, longestPoll) {
		if !knock.refused(netip.AddrPortFrom(n.IP, p.Number)) || !knock.refused(netip.AddrPortFrom(localhost, p.Number)) {
			if forwards := n.forwards(life, p); forwards != nil {
				keepOpen(life, forwards)
			}
		}
		wait.For(life, wait.Beat(pause))
	}
}

// forwards returns the forwards to a port, or nil if the node does not listen there. The one that
// readiness checks use is the last.
func (n *node) forwards(ctx context.Context, p port) (all []forward) {
	own, local := n.at(n.IP, p.Number), n.at(localhost, p.Number)
	to, other := own, local
	if !to.listens(ctx) {
		to, other = local, own
		if !to.listens(ctx) {
			return nil
		}
	}
	// On a shared 127.0.0.1 both are one address, and scenarios mix them. With a fixed port, a node
	// may be about to bind the other one too.
	if p.Number == p.Reserved && !other.listens(ctx) {
		all = append(all, forward{other, to})
	}
	all = append(all, forward{place{machine, netip.AddrPortFrom(localhost, p.Reserved)}, to})
	if !p.Hidden {
		all = append(all, forward{place{machine, own.address}, to})
	}
	return all
}

func (n *node) at(ip netip.Addr, port uint16) place {
	return place{n.space, netip.AddrPortFrom(ip, port)}
}

// findHidden finds the fixed ports at which the helper cannot listen on the machine.
func (n *node) findHidden() error {
	for i, p := range n.Ports {
		if p.UDP {
			continue
		}
		l, err := listen(netip.AddrPortFrom(n.IP, p.Number))
		switch {
		case err == nil:
			l.Close()
		case errors.Is(err, unix.EADDRINUSE) && p.Name == cluster.ClientPort:
			return fmt.Errorf("another program listens on port %d at all addresses of this machine, so a client that "+
				"follows a redirect would write to it: stop that program", p.Number)
		default:
			n.Ports[i].Hidden = true
		}
	}
	return nil
}

// shareLocalhost lets a node reach at 127.0.0.1 what any process of the machine reaches there: its
// services, and the other nodes. The way to those is subject to faults.
func (n *node) shareLocalhost(all []member, services []netip.AddrPort) {
	var forwards []forward
	for _, m := range all {
		for _, p := range m.Ports {
			if m.IP != n.IP && p.Number == p.Reserved && !p.UDP {
				forwards = append(forwards, forward{n.at(localhost, p.Number), n.at(m.IP, p.Number)})
			}
		}
	}
	for _, s := range services {
		if !slices.ContainsFunc(n.Ports, func(p port) bool { return p.Number == s.Port() }) {
			forwards = append(forwards, forward{place{n.space, s}, place{machine, s}})
		}
	}
	_ = n.space.do(func() error {
		for _, f := range forwards {
			if l, err := listen(f.from.address); err == nil { // a service may be listed twice
				go f.accept(l, func() {})
			}
		}
		return nil
	})
}

// machineServices returns the loopback addresses at which programs of the machine listen for TCP.
func machineServices() (all []netip.AddrPort) {
	for _, file := range []string{"tcp", "tcp6"} {
		for _, s := range listeners(file) {
			switch ip := s.Addr(); {
			case ip == netip.IPv6Unspecified():
				all = append(all, netip.AddrPortFrom(netip.IPv6Loopback(), s.Port()))
				fallthrough
			case ip.IsUnspecified():
				all = append(all, netip.AddrPortFrom(localhost, s.Port()))
			case ip == netip.IPv6Loopback() || netip.PrefixFrom(localhost, 16).Contains(ip):
				all = append(all, s)
			}
		}
	}
	return all
}

// listeners reads a table of /proc/net, in which the listening sockets come first.
func listeners(table string) (all []netip.AddrPort) {
	f, err := os.Open("/proc/net/" + table)
	if err != nil {
		return nil // the kernel lacks the protocol
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan(); lines.Scan(); { // after the heading
		const listening = 0x0a
		var ip, peer []byte
		var row, port, peerPort, state uint16
		_, err := fmt.Sscanf(lines.Text(), " %d: %x:%x %x:%x %x", &row, &ip, &port, &peer, &peerPort, &state)
		if err != nil || state != listening {
			break
		}
		for word := range slices.Chunk(ip, 4) {
			binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
		}
		addr, _ := netip.AddrFromSlice(ip)
		all = append(all, netip.AddrPortFrom(addr.Unmap(), port))
	}
	return all
}
