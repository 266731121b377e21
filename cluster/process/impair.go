package process

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"schism/cluster"
)

var errNoPackets = errors.New("proxies lose no packets; use `network: namespaces`, or use the docker runtime")

// Impair implements cluster.Cluster.
func (c *running) Impair(ctx context.Context, links map[cluster.Link]cluster.Impairment) error {
	if err := c.usable(ctx); err != nil {
		return err
	}
	if c.spaces != nil {
		return c.spaces.Mesh.Impair(ctx, links)
	}
	for _, i := range links {
		if i.Loss > 0 {
			return errNoPackets
		}
	}
	defer c.detours.fault(&c.detours.impaired, len(links) > 0)
	return c.network.impair(links)
}

// SendLoad implements cluster.Cluster.
func (c *running) SendLoad(
	ctx context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	if err := c.usable(ctx); err != nil {
		return nil, err
	}
	if c.spaces != nil {
		return c.spaces.Mesh.SendLoad(ctx, links, load)
	}
	return c.network.transfer(ctx, links, load)
}

func (n *network) impair(links map[cluster.Link]cluster.Impairment) error {
	if err := n.exist(slices.Collect(maps.Keys(links))); err != nil {
		return err
	}
	for l, g := range n.gates {
		g.throttle.set(links[l].Rate)
		g.lag.set(links[l].Delay, links[l].Jitter)
		g.noise.set(links[l].Corrupt)
		g.setHold(links[l].Hold, links[l].Reset)
	}
	return nil
}

func (n *network) exist(links []cluster.Link) error {
	for _, l := range links {
		if n.gates[l] == nil {
			return fmt.Errorf("%v: no such link in this cluster", l)
		}
	}
	return nil
}

func (n *network) transfer(
	ctx context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	if err := n.exist(links); err != nil {
		return nil, err
	}
	if n.port == "" {
		return nil, errors.New("cannot send test messages: the program has no peer port")
	}
	arrived := overEach(links, func(l cluster.Link) cluster.Arrivals {
		return n.probes.load(ctx, n.address(l, n.port), load)
	})
	return arrived, ctx.Err()
}

// load sends a load to a proxy over one connection, and returns what arrived in time.
func (p *prober) load(ctx context.Context, address string, load cluster.Load) cluster.Arrivals {
	ctx, cancel := context.WithTimeout(ctx, load.Wait)
	defer cancel()
	conn, err := p.dial(ctx, address)
	if err != nil {
		return cluster.Arrivals{}
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	message, counted := p.next.Add(1), &tally{load: load, life: ctx, all: make(chan struct{})}
	p.loads.Store(message, counted)
	defer p.loads.Delete(message)
	if _, err := conn.Write(binary.BigEndian.AppendUint64(nil, message)); err != nil {
		return cluster.Arrivals{}
	}
	began := time.Now()
	for i := range load.Messages {
		due := load.Over * time.Duration(i) / time.Duration(load.Messages)
		if early := due - time.Since(began); early > time.Millisecond {
			time.Sleep(early)
		}
		counted.sending()
		if _, err := conn.Write(make([]byte, load.Size)); err != nil {
			break // the time is over
		}
	}
	select {
	case <-counted.all:
	case <-ctx.Done():
	}
	counted.mu.Lock()
	defer counted.mu.Unlock()
	counted.came.Late = load.Messages - counted.bytes/load.Size
	return counted.came
}

// tally counts the messages of one load that arrive. They consist of zeros.
type tally struct {
	load cluster.Load
	life context.Context // messages that arrive after its end do not count
	all  chan struct{}   // closed when all bytes have arrived

	mu    sync.Mutex
	sent  []time.Time // by message
	bytes int
	bad   bool // a byte of the message that is arriving has changed
	came  cluster.Arrivals
}

func (t *tally) sending() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sent = append(t.sent, time.Now())
}

// Write counts the messages that b completes.
func (t *tally) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, one := range b {
		t.bad = t.bad || one != 0
		t.bytes++
		if t.bytes%t.load.Size > 0 {
			continue
		}
		if !t.bad {
			t.came.Add(time.Since(t.sent[t.bytes/t.load.Size-1]))
		}
		t.bad = false
		if t.bytes == t.load.Messages*t.load.Size {
			close(t.all)
		}
	}
	return len(b), nil
}
