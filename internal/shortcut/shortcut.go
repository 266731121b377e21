// Package shortcut connects schism's own clients to nodes without the relay that other programs
// need. A relay costs as much processor time as the client.
package shortcut

import (
	"context"
	"net"
	"net/netip"
	"sync"
)

// Way connects to a port of one node.
type Way func(context.Context, netip.AddrPort) (net.Conn, error)

var ways sync.Map // by the address of the node

// Add lets Dial use a way to an address, until remove is called.
func Add(node netip.Addr, way Way) (remove func()) {
	ways.Store(node, way)
	return func() { ways.Delete(node) }
}

// Dial is net.Dialer.DialContext. It tries a shortcut first, but its errors are those of the usual
// way: that also reaches a node which listens only at its own 127.0.0.1.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if to, err := netip.ParseAddrPort(address); err == nil && network == "tcp" {
		if way, ok := ways.Load(to.Addr()); ok {
			if conn, err := way.(Way)(ctx, to); err == nil {
				return conn, nil
			}
		}
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}
