package process

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"schism/cluster"
	"schism/cluster/internal/netns"
	"schism/cluster/watchdog"
)

// closeWithin limits the time for removing a cluster that failed to start.
const closeWithin = 10 * time.Second

var errClosed = errors.New("the cluster is closed")

// running is a started cluster.
type running struct {
	spec     cluster.Spec
	home     *home
	forker   forker
	watchdog *watchdog.Watchdog
	network  *network       // of proxies, or nil
	spaces   *netns.Network // or nil
	nodes    map[string]*node
	ports    map[string]map[string]*reservation
	guards   []*reservation // keep other runs away from the ports
	reaping  sync.WaitGroup
	targets  map[netip.AddrPort]target
	detours  detours
	commands usage
	starts   sync.Map // by node: a function that ends the wait of its last start

	closing sync.Mutex
	closed  bool
}

func (c *running) Nodes() []string { return slices.Clone(c.spec.Nodes) }

// Address returns "" if the node or the port does not exist.
func (c *running) Address(node, port string) string {
	r := c.ports[node][port]
	if r == nil {
		return ""
	}
	if c.spaces != nil {
		_, outside := c.spaces.Addresses(node, port)
		return outside
	}
	r.asked.begin()
	defer r.asked.end()
	return r.address()
}

func (c *running) StartNode(ctx context.Context, node string) error {
	n, err := c.open(node)
	if err != nil {
		return err
	}
	waiting, hurry := context.WithCancel(ctx)
	defer hurry()
	c.starts.Store(node, hurry)
	err = n.start(ctx, func(_ context.Context, p *proc) error { return n.settled(waiting, p) })
	if early, ok := errors.AsType[*exitError](err); ok { // it is an exit like any later one
		early.exit.AtStart = true
		c.spec.Report(early.exit.Incident(node))
	}
	return err
}

func (c *running) KillNode(ctx context.Context, node string) error {
	n, err := c.open(node)
	if err != nil {
		return err
	}
	c.hurry(node)
	return n.kill(ctx)
}

// StopNode implements cluster.Stopper.
func (c *running) StopNode(ctx context.Context, node string, grace time.Duration) (*cluster.Exit, error) {
	n, err := c.open(node)
	if err != nil {
		return nil, err
	}
	c.hurry(node)
	return n.stop(ctx, grace)
}

// hurry ends the wait for a node that is starting, so that a fault can strike during its recovery.
func (c *running) hurry(node string) {
	if end, ok := c.starts.Load(node); ok {
		end.(context.CancelFunc)()
	}
}

// LogFile implements cluster.Logs.
func (c *running) LogFile(node string) string { return c.spec.LogFile(node) }

func (c *running) State(_ context.Context, node string) (cluster.State, error) {
	n, err := c.find(node)
	if err != nil {
		return "", err
	}
	return n.state()
}

// PauseNode stops the node's processes with SIGSTOP.
func (c *running) PauseNode(ctx context.Context, node string) error {
	n, err := c.open(node)
	if err != nil {
		return err
	}
	c.hurry(node)
	for {
		// A process cannot stop while it waits for a child of vfork, which the same signal has stopped.
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := n.freeze(attempt, syscall.SIGSTOP, cluster.Paused)
		stuck := err != nil && attempt.Err() != nil && ctx.Err() == nil
		cancel()
		if !stuck {
			return err
		}
		if err := n.freeze(ctx, syscall.SIGCONT, cluster.Running); err != nil {
			return err
		}
		time.Sleep(10 * time.Millisecond) // for the child to start its program
	}
}

// ResumeNode continues them with SIGCONT.
func (c *running) ResumeNode(ctx context.Context, node string) error {
	n, err := c.open(node)
	if err != nil {
		return err
	}
	return n.freeze(ctx, syscall.SIGCONT, cluster.Running)
}

func (c *running) SetCuts(ctx context.Context, cut []cluster.Link) error {
	if err := c.usable(ctx); err != nil {
		return err
	}
	if c.spaces != nil {
		return c.spaces.Mesh.SetCuts(ctx, cut)
	}
	defer c.detours.fault(&c.detours.cut, len(cut) > 0)
	return c.network.setCuts(cut)
}

func (c *running) Probe(ctx context.Context, links []cluster.Link, wait time.Duration) (map[cluster.Link]bool, error) {
	if err := c.usable(ctx); err != nil {
		return nil, err
	}
	if c.spaces != nil {
		return c.spaces.Mesh.Probe(ctx, links, wait)
	}
	return c.network.probe(ctx, links, wait)
}

// Hint shows where to find the data and the log of a kept node, and how to reach it.
func (c *running) Hint(node string) string {
	n := c.nodes[node]
	if n == nil {
		return ""
	}
	var b strings.Builder
	if p := n.current(); p != nil && !p.gone() {
		fmt.Fprintf(&b, "process %d\n", p.pid())
	}
	for _, p := range c.spec.Program.Ports {
		fmt.Fprintf(&b, "%s at %s\n", p.Name, c.Address(node, p.Name))
	}
	fmt.Fprintf(&b, "data in %s\nlog in %s", n.view.Data, n.log)
	return b.String()
}

// Close kills the nodes and removes their data.
func (c *running) Close(ctx context.Context) error {
	c.closing.Lock()
	defer c.closing.Unlock()
	c.closed = true
	errs := []error{c.each(func(n *node) error { return errors.Join(n.end(ctx), n.setClock(cluster.ClockShift{})) })}
	if c.network != nil {
		errs = append(errs, c.network.close())
	}
	if c.spaces != nil {
		c.spaces.Close()
	}
	if err := c.awaitReaped(ctx); err != nil {
		// A node that survives SIGKILL hangs in the kernel. Keep what would kill it later, and the lock
		// on its data. A later Close or Clean removes them.
		return errors.Join(append(errs, err)...)
	}
	for _, ports := range c.ports {
		for _, r := range ports {
			r.release()
		}
	}
	releaseAll(c.guards)
	if c.forker != nil {
		c.forker.close()
		c.forker = nil
	}
	errs = append(errs, c.each((*node).closeDisk), c.watchdog.Close(), c.home.remove())
	c.watchdog = nil
	return errors.Join(errs...)
}

// awaitReaped waits for the goroutines that reap the nodes.
func (c *running) awaitReaped(ctx context.Context) error {
	reaped := make(chan struct{})
	go func() {
		c.reaping.Wait()
		close(reaped)
	}()
	select {
	case <-reaped:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("not every node has stopped: %w", ctx.Err())
	}
}

// each runs f for all nodes at the same time.
func (c *running) each(f func(*node) error) error {
	errs := make([]error, len(c.spec.Nodes))
	var all sync.WaitGroup
	for i, name := range c.spec.Nodes {
		if n := c.nodes[name]; n != nil {
			all.Go(func() { errs[i] = f(n) })
		}
	}
	all.Wait()
	return errors.Join(errs...)
}

func (c *running) find(name string) (*node, error) {
	if n := c.nodes[name]; n != nil {
		return n, nil
	}
	return nil, fmt.Errorf("unknown node %s: the cluster has %s", name, strings.Join(c.spec.Nodes, ", "))
}

// open finds a node, and returns an error if the cluster is closed.
func (c *running) open(name string) (*node, error) {
	if err := c.usable(context.Background()); err != nil {
		return nil, err
	}
	return c.find(name)
}

func (c *running) usable(ctx context.Context) error {
	c.closing.Lock()
	defer c.closing.Unlock()
	if c.closed {
		return errClosed
	}
	return ctx.Err()
}
