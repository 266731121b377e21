package mesh

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"schism/cluster"
	"schism/cluster/netagent"
	"schism/internal/nodeset"
)

// Traffic implements cluster.TrafficMeter.
func (m *Mesh) Traffic(ctx context.Context, during time.Duration) (map[cluster.Link]uint64, error) {
	sent, err := m.count(ctx, netagent.Request{Do: netagent.Meter, During: during},
		func(answer netagent.Message) map[netip.Addr]uint64 { return answer.Received })
	if err != nil {
		return nil, m.errorf("cannot measure the traffic: %w", err)
	}
	return sent, nil
}

// count asks all agents for numbers by source address, and returns their sums for each link.
func (m *Mesh) count(
	ctx context.Context, req netagent.Request, numbers func(netagent.Message) map[netip.Addr]uint64,
) (map[cluster.Link]uint64, error) {
	var mu sync.Mutex
	sums := make(map[cluster.Link]uint64)
	return sums, nodeset.Each(m.nodes, func(to *Node) error {
		answer, err := to.Agent.Ask(ctx, req)
		mu.Lock()
		defer mu.Unlock()
		for _, from := range m.nodes {
			for _, ip := range from.sources() {
				if n, ok := numbers(answer)[ip]; ok && from != to {
					sums[cluster.Link{From: from.Name, To: to.Name}] += n
				}
			}
		}
		return err
	})
}
