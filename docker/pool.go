package docker

import (
	"context"
	"errors"
	"slices"
	"sync"

	"schism/cluster"
	"schism/cluster/netagent"
	"schism/internal/nodeset"
	"schism/internal/pending"
)

// Pool is a runtime for many short runs. It keeps the network and the holders of a closed cluster
// for a later one, because the engine needs longer for them than for the nodes. The nodes always
// get new containers and empty volumes. Names and labels stay those of the first run, so Clean
// still sees one run with its agents.
type Pool struct {
	*Runtime

	mu     sync.Mutex
	idle   []*Cluster // clusters that have only their holders, the oldest first
	closed bool
}

// mostIdle is how many networks may stay unused when another one is created. An engine has
// addresses for about 30.
const mostIdle = 4

// NewPool returns an empty pool. The caller must close it.
func (r *Runtime) NewPool() *Pool { return &Pool{Runtime: r} }

// Start implements cluster.Runtime.
func (p *Pool) Start(ctx context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	if spec.Keep || spec.Program.Compose != nil {
		return p.Runtime.Start(ctx, spec)
	}
	return p.start(ctx, spec, p)
}

// Close removes what the pool has kept, even if ctx is over. Clusters that are still open remove
// their holders themselves.
func (p *Pool) Close(ctx context.Context) (err error) {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	for _, c := range idle { // an engine can lock up if it removes dozens of containers at once
		err = errors.Join(err, c.discard(ctx))
	}
	return err
}

// keep takes the holders from a cluster whose nodes are gone.
func (p *Pool) keep(c *Cluster) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.pool = nil; p.closed {
		return
	}
	spec := c.spec
	spec.Log, spec.Report, spec.Prepared = func(string, ...any) {}, func(cluster.Incident) {}, nil
	idle := newCluster(p.Runtime, spec)
	idle.inherit(c)
	p.idle = append(p.idle, idle)
}

// equip gives a new cluster clean holders, and reports whether there were any.
func (p *Pool) equip(ctx context.Context, c *Cluster) bool {
	idle := p.take(c)
	if idle == nil {
		return false
	}
	pending.Next(ctx, "Docker to clear the network of an earlier run")
	if idle.fits(c) {
		err := nodeset.Each(idle.nodes, func(n *node) error { return n.reset(ctx) })
		if err == nil {
			c.inherit(idle)
			return true
		}
		c.spec.Log("the cluster gets a new network, because that of an earlier run is not clean: %v", err)
	}
	if err := idle.discard(ctx); err != nil {
		c.spec.Log("%v", err)
	}
	return false
}

// take returns an idle cluster that fits c, or else one that must make room, or nil.
func (p *Pool) take(c *Cluster) *Cluster {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.idle, c.fits)
	if i < 0 && len(p.idle) <= mostIdle {
		return nil
	}
	i = max(i, 0)
	idle := p.idle[i]
	p.idle = slices.Delete(p.idle, i, i+1)
	return idle
}

// fits reports whether two clusters need the same holders.
func (c *Cluster) fits(other *Cluster) bool {
	return c.spec.FaultyDisks == other.spec.FaultyDisks && slices.EqualFunc(c.nodes, other.nodes,
		func(a, b *node) bool { return a.name == b.name && slices.Equal(a.numbers(), b.numbers()) })
}

// numbers returns the numbers of all ports of the node.
func (n *node) numbers() (all []int) {
	for i := range n.cluster.spec.Program.Ports {
		all = append(all, n.number(i))
	}
	return all
}

func (n *node) reset(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.Reset, Ports: n.numbers()})
	return err
}

// inherit moves the network and the holders of an old cluster to c. It leaves c.self empty:
// schism's own container has already joined that network.
func (c *Cluster) inherit(old *Cluster) {
	c.Inherit(old.Mesh)
	c.spec.Run, c.forwarder, c.folders = old.spec.Run, old.forwarder, old.folders
	c.networks, old.networks = old.networks, nil
	for i, n := range c.nodes {
		was := old.nodes[i]
		n.holder, n.disk, was.holder, was.disk = was.holder, was.disk, "", ""
	}
}

// inheritedHolders prepares the images, and does for inherited holders what each run must do anew.
func (c *Cluster) inheritedHolders(ctx context.Context) error {
	if err := c.chooseImages(ctx); err != nil {
		return err
	}
	c.spec.Prepared()
	err := nodeset.Each(c.nodes, func(n *node) error {
		n.volume = c.name(n.name)
		return n.useHolder(ctx, c.usualHolder(n))
	})
	if err != nil {
		return err
	}
	return c.checkReachable(ctx)
}

func (c *Cluster) discard(ctx context.Context) error {
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	return c.Close(ctx)
}
