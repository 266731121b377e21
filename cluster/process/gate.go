package process

import (
	"sync"
	"sync/atomic"
)

// gate controls one direction between two nodes. Everything that one node sends to the other passes
// it: data, connection attempts, closes and resets.
type gate struct {
	mu     sync.Mutex
	opened chan struct{} // closed while the gate is open
	shut   bool
	inside map[*crossing]struct{}
	left   sync.Cond

	throttle *throttle
	lag      *lag
	noise    noise
	hold     atomic.Pointer[hold] // the last one; nil: there was none
	sent     atomic.Uint64        // bytes of the node, without probes
}

// crossing is an operation that passes gates, one at a time. It may block inside a gate, for
// example if the receiver does not read. interrupt makes it return at once.
type crossing struct {
	interrupt func()
}

// instant returns a crossing that never blocks, such as a close.
func instant() *crossing { return &crossing{interrupt: func() {}} }

func newGate() *gate {
	g := &gate{opened: make(chan struct{}), inside: map[*crossing]struct{}{}, throttle: newThrottle(), lag: newLag()}
	g.left.L = &g.mu
	close(g.opened)
	return g
}

// opening returns a channel that is closed when the gate is open.
func (g *gate) opening() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.opened
}

// pass waits until the gate is open, and runs op inside. It returns false, without running op, if
// done comes first.
func (g *gate) pass(done <-chan struct{}, c *crossing, op func()) bool {
	for {
		select {
		case <-done:
			return false
		case <-g.opening():
		}
		if g.enter(c) {
			defer g.leave(c)
			op()
			return true
		}
	}
}

// enter returns false if the gate is shut. After true the caller must call leave.
func (g *gate) enter(c *crossing) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shut {
		return false
	}
	g.inside[c] = struct{}{}
	return true
}

func (g *gate) leave(c *crossing) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.inside, c)
	g.left.Broadcast()
}

// close shuts the gate, and returns when nothing is inside any more. Without this wait, a write
// that entered earlier could still deliver data after the cut was reported as complete.
func (g *gate) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.shut {
		g.shut = true
		g.opened = make(chan struct{})
	}
	for c := range g.inside {
		c.interrupt()
	}
	for len(g.inside) > 0 {
		g.left.Wait()
	}
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shut {
		g.shut = false
		close(g.opened)
	}
}
