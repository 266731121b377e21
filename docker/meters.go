package docker

import (
	"context"
	"encoding/json"
	"time"

	"github.com/docker/docker/api/types/container"
)

// Memory implements cluster.MemoryMeter.
func (c *Cluster) Memory(ctx context.Context, name string) (bytes uint64, err error) {
	seen, err := c.stats(ctx, name)
	return max(seen.MemoryStats.Stats["anon"], seen.MemoryStats.Stats["total_rss"]), err // in cgroups v2 and v1
}

// ProcessorTime implements cluster.ProcessorMeter.
func (c *Cluster) ProcessorTime(ctx context.Context, name string) (time.Duration, error) {
	seen, err := c.stats(ctx, name)
	return time.Duration(seen.CPUStats.CPUUsage.TotalUsage), err
}

func (c *Cluster) stats(ctx context.Context, name string) (seen container.StatsResponse, err error) {
	err = c.at(name, func(n *node) error {
		answer, err := c.runtime.engine.ContainerStatsOneShot(ctx, n.id())
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		return json.NewDecoder(answer.Body).Decode(&seen)
	})
	return seen, err
}
