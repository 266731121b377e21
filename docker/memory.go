package docker

import (
	"context"
	"encoding/json"

	"github.com/docker/docker/api/types/container"
)

// Memory implements cluster.MemoryMeter.
func (c *Cluster) Memory(ctx context.Context, name string) (bytes uint64, err error) {
	err = c.at(name, func(n *node) error {
		answer, err := c.runtime.engine.ContainerStatsOneShot(ctx, n.id())
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		var seen container.StatsResponse
		err = json.NewDecoder(answer.Body).Decode(&seen)
		bytes = max(seen.MemoryStats.Stats["anon"], seen.MemoryStats.Stats["total_rss"]) // in cgroups v2 and v1
		return err
	})
	return bytes, err
}
