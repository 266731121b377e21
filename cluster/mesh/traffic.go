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

// CountHeld implements cluster.HoldCounter.
func (m *Mesh) CountHeld(ctx context.Context) (map[cluster.Link]cluster.Held, error) {
	held, err := sum(ctx, m, netagent.Request{Do: netagent.CountHeld},
		func(answer netagent.Message) map[netip.Addr]cluster.Held { return answer.Held }, cluster.Held.Plus)
	if err != nil {
		return nil, m.errorf("cannot count the connections that are held back: %w", err)
	}
	return held, nil
}

// count is sum for plain numbers.
func (m *Mesh) count(
	ctx context.Context, req netagent.Request, numbers func(netagent.Message) map[netip.Addr]uint64,
) (map[cluster.Link]uint64, error) {
	return sum(ctx, m, req, numbers, func(a, b uint64) uint64 { return a + b })
}

// sum asks all agents for numbers by source address, and returns their sums for each link.
func sum[N any](
	ctx context.Context, m *Mesh, req netagent.Request, numbers func(netagent.Message) map[netip.Addr]N,
	plus func(N, N) N,
) (map[cluster.Link]N, error) {
	var mu sync.Mutex
	sums := make(map[cluster.Link]N)
	return sums, nodeset.Each(m.nodes, func(to *Node) error {
		answer, err := to.Agent.Ask(ctx, req)
		mu.Lock()
		defer mu.Unlock()
		for _, from := range m.nodes {
			for _, ip := range from.sources() {
				if n, ok := numbers(answer)[ip]; ok && from != to {
					link := cluster.Link{From: from.Name, To: to.Name}
					sums[link] = plus(sums[link], n)
				}
			}
		}
		return err
	})
}
