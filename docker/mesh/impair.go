package mesh

import (
	"context"
	"crypto/rand"
	"net/netip"
	"slices"
	"sync"
	"time"

	"schism/cluster"
	"schism/docker/netagent"
	"schism/internal/nodeset"
)

// Impair implements cluster.Cluster. As with cuts, the receiving node drops the packets. Packets
// above a rate are also dropped, not queued, and TCP slows down by itself. It returns an error if
// the kernel lacks a part that the rules need (xt_statistic, xt_hashlimit, xt_NFQUEUE).
func (m *Mesh) Impair(ctx context.Context, links map[cluster.Link]cluster.Impairment) error {
	impaired := make(map[*Node]map[netip.Addr]netagent.Impairment)
	for link, i := range links {
		from, to, err := m.ends(link)
		if err != nil {
			return err
		}
		if impaired[to] == nil {
			impaired[to] = make(map[netip.Addr]netagent.Impairment)
		}
		for _, ip := range from.sources() {
			impaired[to][ip] = netagent.Impairment(i)
		}
	}
	m.cutting.Lock()
	defer m.cutting.Unlock()
	err := nodeset.Each(m.nodes, func(n *Node) error {
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.Impair, Impair: impaired[n]})
		return err
	})
	if err != nil {
		return m.errorf("could not impair all links as requested: %w", err)
	}
	return nil
}

// SendLoad implements cluster.Cluster. The agents send each other datagrams.
func (m *Mesh) SendLoad(
	ctx context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	targets := make(map[*Node][]netip.AddrPort)
	for _, link := range links {
		from, to, err := m.ends(link)
		if err != nil {
			return nil, err
		}
		ways := from.ways(to)
		targets[from] = append(targets[from], ways[:min(1, len(ways))]...) // each message counts once
	}
	nonce := rand.Text()
	limit := time.Now().Add(load.Wait)
	err := nodeset.Each(m.nodes, func(n *Node) error {
		if len(targets[n]) == 0 {
			return nil
		}
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.Send, Probe: &netagent.Probe{
			Nonce: nonce, From: n.Name, To: targets[n], Tally: true,
			Rounds: load.Messages, Every: load.Over / time.Duration(load.Messages), Size: load.Size}})
		return err
	})
	if err != nil {
		return nil, m.errorf("transfer: %w", err)
	}
	for {
		over := !time.Now().Before(limit)
		came, err := m.countArrived(ctx, nonce, links)
		whole := !slices.ContainsFunc(links, func(l cluster.Link) bool { return came[l].Messages < load.Messages })
		if err != nil || whole || over {
			return came, err
		}
		select {
		case <-time.After(min(countPoll, time.Until(limit))):
		case <-ctx.Done():
			return nil, m.errorf("transfer: %w", ctx.Err())
		}
	}
}

// countPoll is how often the nodes are asked whether everything has arrived.
const countPoll = 50 * time.Millisecond

// countArrived asks every node how many messages of a transfer it received.
func (m *Mesh) countArrived(
	ctx context.Context, nonce string, links []cluster.Link,
) (map[cluster.Link]cluster.Arrivals, error) {
	var mu sync.Mutex
	came := make(map[cluster.Link]cluster.Arrivals)
	err := nodeset.Each(m.nodes, func(n *Node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.Tally, Nonce: nonce})
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		for _, link := range links {
			if link.To == n.Name {
				came[link] = answer.Came[link.From]
			}
		}
		return nil
	})
	if err != nil {
		return nil, m.errorf("cannot count the messages that arrived: %w", err)
	}
	return came, nil
}
