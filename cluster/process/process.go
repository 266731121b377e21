// Package process runs a cluster as child processes on 127.0.0.1. It needs no root and no container
// engine, and works on any Unix. Each node reaches each peer at a separate address. There, a proxy
// in this process relays to the peer's real port, unless the link is cut.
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
// A node that learns the real address of a peer goes around the proxy. So during a fault of links,
// the cluster looks at the sockets of the nodes: see cluster.Bypassable.
//
// Each link needs a listener, and two sockets for each connection. So 50 nodes need 7,350 open
// files here, and some more while they reconnect: see OpenFiles.
//
// Data that reached the receiving node's socket before a cut has arrived, even if the node is
// paused and reads it during the cut.
package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
	"schism/cluster/watchdog"
)

// Runtime implements cluster.Runtime and cluster.Cleaner. Its zero value is ready to use.
type Runtime struct {
	// Temp is the parent directory of the nodes' data during a run; empty means os.TempDir.
	Temp string
}

var (
	_ cluster.Runtime = Runtime{}
	_ cluster.Cleaner = Runtime{}

	_ cluster.Bypassable = (*running)(nil)
)

// Name is "process".
func (Runtime) Name() string { return "process" }

// Lacks implements cluster.Runtime.
func (Runtime) Lacks(fault string) error {
	switch fault {
	case "loss":
		return errNoPackets
	case "wall-clock":
		return wallclock.Available()
	}
	return nil
}

// OpenFiles returns how many open files this process may need for the links of a cluster. Each link
// has a listener, both sockets of the nodes' connection, and three sockets of a probe.
func (Runtime) OpenFiles(nodes int) int { return 6 * nodes * (nodes - 1) }

// Start starts all nodes at the same time, and returns when all are ready.
func (r Runtime) Start(ctx context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	spec, err := checked(spec)
	if err != nil {
		return nil, fmt.Errorf("start a cluster of processes: %w", err)
	}
	began := time.Now()
	for try := 1; ; try++ {
		c, err := r.start(ctx, spec)
		if err == nil {
			spec.Log("%d nodes run on 127.0.0.1, started in %v", len(spec.Nodes), time.Since(began).Round(time.Millisecond))
			return c, nil
		}
		// Another program took a port between its reservation and the node's bind, so try other ports.
		if !portTaken(err) || try == startTries {
			return nil, fmt.Errorf("start a cluster of processes: %w", err)
		}
	}
}

func (r Runtime) start(ctx context.Context, spec cluster.Spec) (*running, error) {
	c := &running{spec: spec, nodes: map[string]*node{}, ports: map[string]map[string]*reservation{}}
	err := c.prepare(r.temp())
	if err == nil {
		err = spec.StartAll(ctx, func(ctx context.Context, name string) error {
			n := c.nodes[name]
			return n.start(ctx, n.awaitReady)
		})
	}
	if err != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeWithin)
		defer cancel()
		return nil, errors.Join(err, c.Close(ctx))
	}
	return c, nil
}

func (r Runtime) temp() string {
	if r.Temp != "" {
		return r.Temp
	}
	return os.TempDir()
}

// prepare creates everything but the processes. If it fails, Close removes what it created.
func (c *running) prepare(temp string) (err error) {
	if c.home, err = newHome(temp, c.spec.Run); err != nil {
		return err
	}
	if c.watchdog, err = watchdog.New(); err != nil {
		if !orphansDie {
			return err
		}
		c.spec.Log("%v: child processes of the nodes could outlive this process", err)
	}
	c.forker = newForker()
	if err := c.reserve(); err != nil {
		return err
	}
	ports := c.spec.Program.Ports
	if c.network, err = newNetwork(c.spec.Nodes, ports, c.Address); err != nil {
		return err
	}
	for _, name := range c.spec.Nodes {
		if err := c.addNode(name); err != nil {
			return err
		}
	}
	c.doors, c.detours.found, c.detours.changed = c.knownDoors(), make(map[detour]string), make(chan struct{}, 1)
	c.network.serving.Go(func() { c.watchSockets(c.network.life) })
	return nil
}

// reserve reserves a port number for each port of each node.
func (c *running) reserve() error {
	ports := c.spec.Program.Ports
	found, guards, err := reservePorts(len(c.spec.Nodes) * len(ports))
	if err != nil {
		return err
	}
	c.guards = guards
	for i, name := range c.spec.Nodes {
		c.ports[name] = map[string]*reservation{}
		for j, p := range ports {
			c.ports[name][p.Name] = found[i*len(ports)+j]
		}
	}
	return nil
}

func (c *running) addNode(name string) error {
	n := &node{
		name:    name,
		cluster: c,
		log:     filepath.Join(c.spec.Dir, "nodes", name, name+".log"),
	}
	c.nodes[name] = n
	for _, p := range c.spec.Program.Ports {
		n.ports = append(n.ports, c.ports[name][p.Name])
	}
	data, err := n.makeData()
	if err != nil {
		return err
	}
	n.view = view(name, c.spec.Nodes, c.spec.Program.Ports, data, c.Address, c.network)
	n.setup = c.spec.Program.Setup(n.view)
	if err := n.place(n.setup.Files); err != nil || n.disk == nil {
		return err
	}
	return n.disk.Save()
}
