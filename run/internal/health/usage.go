package health

import (
	"context"
	"time"

	"schism/cluster"
)

// A node in an endless loop makes the machine busy itself. That must not excuse it.

// Usage has the processor time that each node had used when it was last measured.
type Usage map[string]time.Duration

// Gains measures the nodes, and returns how much each has used since the last call. busiest is the
// greatest of these times. A runtime that cannot measure shows none.
func (last Usage) Gains(ctx context.Context, c cluster.Cluster) (gains Usage, busiest time.Duration) {
	gains = make(Usage)
	meter, ok := c.(cluster.ProcessorMeter)
	if !ok {
		return gains, 0
	}
	for _, node := range c.Nodes() {
		if used, err := meter.ProcessorTime(ctx, node); err == nil {
			if before, known := last[node]; known {
				gains[node] = max(0, used-before)
			}
			last[node], busiest = used, max(busiest, gains[node])
		}
	}
	return gains, busiest
}

// gained returns how much processor time each of the nodes that fail has at least had since the
// last call. For the whole cluster, that is the time of its busiest node.
func (p *prober) gained(ctx context.Context, last Usage, failures []failure) time.Duration {
	gains, least := last.Gains(ctx, p.Observer.Cluster)
	for _, f := range failures {
		if f.node != wholeCluster {
			least = min(least, gains[f.node])
		}
	}
	return least
}
