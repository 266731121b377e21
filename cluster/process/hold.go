package process

import (
	"context"
	"sync"
	"time"

	"schism/cluster"
	"schism/internal/tcprelay"
	"schism/internal/wait"
)

// hold keeps the data of old connections in one direction between two nodes, until it is over.
type hold struct {
	began  time.Time
	most   int  // connections
	resets bool // as in cluster.Impairment
	over   chan struct{}

	mu   sync.Mutex
	seen cluster.Held
}

// setHold begins a hold of some connections, unless there is one. With 0, it ends the hold.
func (g *gate) setHold(connections int, resets bool) {
	h := g.hold.Load()
	switch active := h != nil && !wait.Over(h.over); {
	case active && connections == 0:
		close(h.over)
	case !active && connections > 0:
		g.hold.Store(&hold{began: time.Now(), most: connections, resets: resets, over: make(chan struct{})})
	}
}

// keeps reports whether the data that a pipe has read must wait. The pipe reads no more meanwhile.
func (h *hold) keeps(p *pipe) bool {
	if wait.Over(h.over) {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if p.born.After(h.began) || h.seen.Connections == h.most {
		h.seen.Overtaken = h.seen.Connections
		return false
	}
	h.seen.Connections++
	return true
}

// passLate is pass for data that a hold keeps.
func (p *pipe) passLate(h *hold, b []byte) bool {
	p.late.Store(true)
	defer p.late.Store(false)
	if h.resets {
		p.gate.pass(p.done, instant(), func() { tcprelay.Reset(p.dst) })
		h.count(cluster.Held{Closed: 1})
	}
	select {
	case <-h.over:
	case <-p.done:
		return false
	}
	if h.resets {
		p.back.pass(p.done, instant(), func() { tcprelay.Reset(p.src) })
		return false
	}
	open := !p.twin.ended.Load()
	goesOn := p.pass(b, p.deliver)
	if open && goesOn {
		h.count(cluster.Held{Delivered: 1})
	} else {
		h.count(cluster.Held{Closed: 1})
	}
	return goesOn
}

func (h *hold) count(more cluster.Held) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seen = h.seen.Plus(more)
}

// CountHeld implements cluster.HoldCounter.
func (c *running) CountHeld(ctx context.Context) (map[cluster.Link]cluster.Held, error) {
	if err := c.usable(ctx); err != nil {
		return nil, err
	}
	if c.spaces != nil {
		return c.spaces.Mesh.CountHeld(ctx)
	}
	held := make(map[cluster.Link]cluster.Held)
	for link, g := range c.network.gates {
		if h := g.hold.Load(); h != nil {
			h.mu.Lock()
			held[link] = h.seen
			h.mu.Unlock()
		}
	}
	return held, nil
}
