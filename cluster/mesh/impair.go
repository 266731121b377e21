package mesh

import (
	"context"
	"crypto/rand"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"schism/cluster"
	"schism/cluster/netagent"
	"schism/internal/nodeset"
	"schism/internal/wait"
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
	ordered := maps.Clone(links)
	m.impaired.Store(&ordered)
	return nil
}

// SendLoad implements cluster.Cluster. The agents send each other datagrams. A link has a way on
// each network that its nodes share, and pods may have one for IPv4 and one for IPv6. The nodes may
// use any of them, so each way gets the whole load.
func (m *Mesh) SendLoad(
	ctx context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	var rounds []map[cluster.Link]netip.AddrPort // the first way of each link, the second one, ...
	for _, link := range links {
		from, to, err := m.ends(link)
		if err != nil {
			return nil, err
		}
		for i, way := range from.ways(to) {
			if i == len(rounds) {
				rounds = append(rounds, make(map[cluster.Link]netip.AddrPort))
			}
			rounds[i][link] = way
		}
	}
	tasks := make([]func() error, len(rounds))
	each := make([]map[cluster.Link]cluster.Arrivals, len(rounds))
	for i, ways := range rounds {
		tasks[i] = func() (err error) { each[i], err = m.sendOver(ctx, ways, load); return err }
	}
	if err := Together(tasks...); err != nil {
		return nil, err
	}
	impaired := *m.impaired.Load()
	came := make(map[cluster.Link]cluster.Arrivals)
	for _, link := range links {
		for _, arrivals := range each {
			came[link] = weakerProof(came[link], arrivals[link], impaired[link] != cluster.Impairment{})
		}
	}
	return came, nil
}

// weakerProof joins the arrivals over two ways of a link. An impaired link is only as bad as its
// best way, and any other link only as good as its worst one. A way over which nothing arrives is
// of no use to the nodes, and does not count.
func weakerProof(a, b cluster.Arrivals, impaired bool) cluster.Arrivals {
	unharmed := min(a.Messages+a.Late, b.Messages+b.Late)
	switch {
	case a.Messages == 0:
		return b
	case b.Messages == 0:
		return a
	case impaired:
		unharmed = max(a.Messages+a.Late, b.Messages+b.Late)
		a.Messages, a.Fastest = max(a.Messages, b.Messages), min(a.Fastest, b.Fastest)
	default:
		a.Messages, a.Fastest = min(a.Messages, b.Messages), max(a.Fastest, b.Fastest)
	}
	a.Late, a.Slowest = unharmed-a.Messages, max(a.Slowest, b.Slowest)
	return a
}

// largestMessage fits into one packet on every network with IPv6. The firewall would see a larger
// one as fragments, which it cannot damage.
const largestMessage = 1232

// sendOver sends the load over one way of each link.
func (m *Mesh) sendOver(
	ctx context.Context, ways map[cluster.Link]netip.AddrPort, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	links := slices.Collect(maps.Keys(ways))
	targets := make(map[string][]netip.AddrPort)
	for link, way := range ways {
		targets[link.From] = append(targets[link.From], way)
	}
	nonce := rand.Text()
	limit := time.Now().Add(load.Wait)
	err := nodeset.Each(m.nodes, func(n *Node) error {
		if len(targets[n.Name]) == 0 {
			return nil
		}
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.Send, Probe: &netagent.Probe{
			Nonce: nonce, From: n.Name, To: targets[n.Name], Tally: true, Size: min(load.Size, largestMessage),
			Rounds: load.Messages, Every: load.Over / time.Duration(load.Messages)}})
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
		if !wait.For(ctx, min(countPoll, time.Until(limit))) {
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
