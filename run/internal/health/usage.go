package health

import (
	"cmp"
	"context"
	"slices"
	"time"

	"schism/cluster"
)

// A node in an endless loop makes the machine busy itself. That must not excuse it.

// usage has the processor time that each node had used when it was last measured.
type usage map[string]time.Duration

// gained returns how much processor time each of the nodes that fail has at least had since the
// last call. For the whole cluster, that is the time of its busiest node.
func (p *prober) gained(ctx context.Context, last usage, failures []failure) time.Duration {
	meter, ok := p.Observer.Cluster.(cluster.ProcessorMeter)
	if !ok {
		return 0
	}
	gains := make(usage)
	for _, node := range p.Observer.Present() {
		if used, err := meter.ProcessorTime(ctx, node); err == nil {
			if before, known := last[node]; known {
				gains[node] = max(0, used-before)
			}
			last[node], gains[wholeCluster] = used, max(gains[wholeCluster], gains[node])
		}
	}
	least := slices.MinFunc(failures, func(a, b failure) int { return cmp.Compare(gains[a.node], gains[b.node]) })
	return gains[least.node]
}
