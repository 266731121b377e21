package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
	"schism/cluster/watchdog"
	"schism/internal/child"
)

// Runtime implements cluster.Runtime and cluster.Cleaner. Its zero value is ready to use.
type Runtime struct {
	// Temp is the parent directory of the nodes' data during a run; empty means os.TempDir.
	Temp string
	// Agent is the path of the program schism, which holds the namespaces. Without it, clusters get
	// proxies.
	Agent string
	// Network is Namespaces or Proxies. Empty: namespaces, unless the machine forbids them, or For
	// finds a reason against them.
	Network string
	// Why is the reason for Network, for messages. It may be empty.
	Why string
}

var (
	_ cluster.Runtime = Runtime{}
	_ cluster.Cleaner = Runtime{}

	_ cluster.Bypassable = (*running)(nil)
)

// Name is "process".
func (Runtime) Name() string { return "process" }

// Lacks implements cluster.Runtime.
func (r Runtime) Lacks(fault string) error {
	switch fault {
	case "loss":
		if r.Network == Namespaces {
			return nil // without them, Start fails
		}
		if why := r.noNamespaces(); why != nil {
			return fmt.Errorf("%w. The nodes have proxies: %w", errNoPackets, why)
		}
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
	r, began := r.For(spec.Program, spec.Nodes), time.Now()
	for try := 1; ; try++ {
		c, err := r.start(ctx, spec)
		if err == nil {
			spec.Log("the nodes started in %v", time.Since(began).Round(time.Millisecond))
			return c, nil
		}
		// Another program took a port between its reservation and the node's bind, so try other ports.
		if !portTaken(err) || try == startTries {
			if early, ok := errors.AsType[*exitError](err); ok {
				spec.Report(early.exit.Incident(early.node))
			}
			return nil, fmt.Errorf("start a cluster of processes: %w", err)
		}
	}
}

func (r Runtime) start(ctx context.Context, spec cluster.Spec) (*running, error) {
	c := &running{spec: spec, nodes: map[string]*node{}, ports: map[string]map[string]*reservation{}}
	err := c.prepare(ctx, r)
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

func (r Runtime) temp() string { return cmp.Or(r.Temp, os.TempDir()) }

// prepare creates everything but the processes. If it fails, Close removes what it created.
func (c *running) prepare(ctx context.Context, r Runtime) (err error) {
	if c.home, err = newHome(r.temp(), c.spec.Run); err != nil {
		return err
	}
	if c.watchdog, err = watchdog.New(); err != nil {
		if !child.OrphansDie {
			return err
		}
		c.spec.Log("%v: child processes of the nodes could outlive this process", err)
	}
	c.forker = newForker()
	if err := c.reserve(); err != nil {
		return err
	}
	if err := c.connect(ctx, r); err != nil {
		return err
	}
	for _, name := range c.spec.Nodes {
		if err := c.addNode(name); err != nil {
			return err
		}
	}
	// The bundled store dials only the addresses that it is given, and keeps its connections. The look
	// at its sockets in each proof is enough.
	if c.network != nil && c.spec.Program.Binary != r.Agent {
		c.network.serving.Go(func() { c.watchSockets(c.network.life) })
	}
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
	n := &node{name: name, cluster: c, log: c.spec.LogFile(name)}
	c.nodes[name] = n
	for _, p := range c.spec.Program.Ports {
		n.ports = append(n.ports, c.ports[name][p.Name])
	}
	data, err := n.makeData()
	if err != nil {
		return err
	}
	n.view = c.view(name, data)
	log, err := c.spec.OpenLog(name) // a run follows it, even if the node starts later
	if err != nil {
		return err
	}
	log.Close()
	return n.install(cluster.Renewal{Wipe: true})
}
