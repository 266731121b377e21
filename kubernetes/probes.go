package kubernetes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/cluster"
)

// Probe implements cluster.Cluster.
func (c *Cluster) Probe(ctx context.Context, links []cluster.Link, wait time.Duration) (map[cluster.Link]bool, error) {
	if err := c.checkProbes(ctx, links, laterProbe); err != nil {
		return nil, fmt.Errorf("kubernetes: %w", err)
	}
	return c.Mesh.Probe(ctx, links, wait)
}

// SendLoad implements cluster.Cluster.
func (c *Cluster) SendLoad(
	ctx context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	if err := c.checkProbes(ctx, links, laterProbe); err != nil {
		return nil, fmt.Errorf("kubernetes: %w", err)
	}
	return c.Mesh.SendLoad(ctx, links, load)
}

// How long a probe may take over a link that none has passed yet: at the start, and when a fault
// waits for it.
const firstProbe, laterProbe = 3 * time.Second, 250 * time.Millisecond

// checkProbes returns why probes would say nothing about these links. Silence only means something
// on a link over which a probe has come before.
func (c *Cluster) checkProbes(ctx context.Context, links []cluster.Link, wait time.Duration) error {
	for _, n := range c.nodes {
		touches := func(l cluster.Link) bool { return l.From == n.Name || l.To == n.Name }
		if n.replaced.Load() && slices.ContainsFunc(links, touches) {
			return fmt.Errorf("%s: %w", n.Name, errReplaced)
		}
	}
	known := func(l cluster.Link) bool {
		_, heard := c.heard.Load(l)
		return heard
	}
	links = slices.DeleteFunc(slices.Clone(links), known)
	came, err := c.Mesh.Probe(ctx, links, wait)
	if err != nil {
		return err
	}
	for link, heard := range came {
		if heard {
			c.heard.Store(link, true)
		}
	}
	if links = slices.DeleteFunc(links, known); len(links) == 0 {
		return nil
	}
	which := links[0].String()
	if len(links) > 1 {
		which = fmt.Sprintf("%d links, such as %s", len(links), which)
	}
	to, _ := c.node(links[0].To) // Probe has found it
	return fmt.Errorf("no probe passes %s, so faults of the network cannot be proved: a NetworkPolicy or a firewall "+
		"must allow UDP port %d between the pods", which, to.ProbePort)
}
