// Package process runs a cluster as child processes. It needs no root and no container engine, and
// works on any Unix. It has two networks.
//
// # Namespaces
//
// On Linux, each node can have a network namespace and an address of its own. Faults of links then
// act on packets, as in containers. See Runtime.Agent.
//
// # Proxies
//
// Otherwise, all nodes are on 127.0.0.1. Each node reaches each peer at a separate address. There,
// a proxy in this process relays to the peer's real port, unless the link is cut.
//
// A cut is silence. Connections stay open and new ones are accepted, but no data, close or reset
// passes in that direction, and no connection attempt reaches the peer. After the heal, a stream
// continues where it stopped. What its sender wrote in the meantime arrives in order, and so does a
// close. (The limit is the size of the kernel's buffers and 32 KiB here.) TCP does the same after
// an outage. A reset at the heal would show the nodes something that a real network does not do.
// Connection attempts that were given up during the cut are forgotten, like a lost SYN.
//
// Each direction is cut separately. With B→A cut, a connection that A dials carries A's requests to
// B, and B's answers wait. (If the kernel dropped packets instead, the connection could not be
// established.)
//
// Delays and rate limits do not slow down connecting.
//
// A node that learns the real address of a peer goes around the proxy. So during a fault of links,
// the cluster looks at the sockets of the nodes: see cluster.Bypassable.
//
// Each link needs a listener, and two sockets for each connection. So 50 nodes need 7,350 open
// files here, and some more while they reconnect: see OpenFiles.
//
// Data that reached the receiving node's socket before a cut has arrived, even if the node is
// paused and reads it during the cut.
//
// On Linux, it finds direct TCP, UDP and Unix connections between nodes, and nodes that use another
// node's proxy. Elsewhere it only notices that no proxy carries any traffic, and the proof says so.
// While some traffic uses the proxies, it can miss a shared file, a relay outside the nodes, and
// connections to a client port that last less than a millisecond.
package process
