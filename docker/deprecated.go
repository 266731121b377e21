package docker

import (
	"context"

	"schism/cluster"
)

// ComposeMissing returns why `docker compose` cannot be used, or nil.
//
// Deprecated: Use ComposeVersion.
func ComposeMissing(ctx context.Context) error {
	_, err := ComposeVersion(ctx)
	return err
}

// CanImpair always returns nil. If the kernel lacks what an impairment needs, Impair fails.
//
// Deprecated: Use Runtime.Lacks.
func (c *Cluster) CanImpair(cluster.Impairment) error { return nil }

// Transfer sends a load over each link, and returns how many messages arrived within load.Wait.
//
// Deprecated: Use SendLoad.
func (c *Cluster) Transfer(
	ctx context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]int, error) {
	arrivals, err := c.SendLoad(ctx, links, load)
	if err != nil {
		return nil, err
	}
	counts := make(map[cluster.Link]int)
	for link, a := range arrivals {
		counts[link] = a.Messages
	}
	return counts, nil
}
