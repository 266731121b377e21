package process

import (
	"context"
	"time"

	"schism/cluster"
	"schism/internal/wait"
)

// Traffic implements cluster.TrafficMeter.
func (c *running) Traffic(ctx context.Context, during time.Duration) (map[cluster.Link]uint64, error) {
	if c.spaces != nil {
		return c.spaces.Mesh.Traffic(ctx, during)
	}
	sent := make(map[cluster.Link]uint64)
	for link, g := range c.network.gates {
		sent[link] = g.sent.Load()
	}
	if !wait.For(ctx, during) {
		return nil, ctx.Err()
	}
	for link, g := range c.network.gates {
		sent[link] = g.sent.Load() - sent[link]
	}
	return sent, nil
}
