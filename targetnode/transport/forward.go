package transport

import (
	"slices"
	"sync"

	"schism/targetnode/raft"
)

// Limits for bodies that wait for an open connection.
const (
	maxForwards     = 1024
	maxForwardBytes = 16 << 20
)

// forwards holds the bodies that the node above the protocol forwards to one peer. A client waits
// for each of them. So a body is refused if there is no space or no connection, and its sender
// knows at once that it was never sent.
type forwards struct {
	ready chan struct{} // has a token while there are bodies

	mu     sync.Mutex
	up     bool
	size   int // total size of bodies in bytes
	bodies [][]byte
}

func newForwards() forwards { return forwards{ready: make(chan struct{}, 1)} }

// push reports whether it accepted the body.
func (f *forwards) push(body []byte) bool {
	f.mu.Lock()
	room := f.up && len(f.bodies) < maxForwards && f.size+len(body) <= maxForwardBytes
	if room {
		f.bodies = append(f.bodies, body)
		f.size += len(body)
	}
	f.mu.Unlock()
	if room {
		wake(f.ready)
	}
	return room
}

// setUp is called when a connection is open and when it has ended. It discards the waiting bodies,
// because it is unknown which bodies arrived over the old connection.
func (f *forwards) setUp(up bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.up, f.size, f.bodies = up, 0, nil
}

func (f *forwards) take() [][]byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	bodies := f.bodies
	f.size, f.bodies = 0, nil
	return bodies
}

// Forward queues a body for a peer and returns at once. The caller decides what the body means.
// false means that the body will certainly not arrive, and true that it may. Forward is safe for
// concurrent use.
func (t *Transport) Forward(to raft.NodeID, body []byte) bool {
	p := t.links.to(to)
	return p != nil && p.forwards.push(body)
}

// addForwards appends bodies to the buffer.
func (g *frameWriter) addForwards(bodies [][]byte) error {
	for _, body := range bodies {
		g.buf = appendFrame(slices.Grow(g.buf, frameHeaderSize+len(body)), frameForward, body...)
		if len(g.buf) >= maxWrite {
			if err := g.flush(); err != nil {
				return err
			}
		}
	}
	return nil
}
