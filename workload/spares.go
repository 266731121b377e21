package workload

import (
	"context"
	"sync"
)

// Spared is an optional ability of a Client that must start anew after a time-out, and takes long
// to do so, such as a program. A Runner keeps others of its kind connected. Otherwise the first
// time-out of a fault could take the client out for the rest of it.
type Spared interface {
	Client
	Opener
	// Spares returns how many to keep ready for this client.
	Spares() int
	// Spent reports whether Open would have to start anew.
	Spent() bool
}

// spares are the clients that wait for their turn. Their number is constant: taking one
// starts the next.
type spares struct {
	mu     sync.Mutex
	wanted []string            // the node of each spare, until fill
	dial   Dial                // nil before fill
	ready  map[string][]*spare // by node, the oldest first
}

// spare is a client that is connecting, or has done so.
type spare struct {
	Spared
	giveUp context.CancelFunc
	opened chan struct{}
}

// dial returns a client that uses the spares, if its kind has any.
func (r *Runner) dial(node string) Client {
	c := r.Dial(node)
	slow, ok := c.(Spared)
	if !ok {
		return c
	}
	s := &r.spares
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := 0; s.dial == nil && i < slow.Spares(); i++ {
		s.wanted = append(s.wanted, node)
	}
	return &relieved{Spared: slow, node: node, spares: s}
}

// fill starts the spares for the clients so far, and waits for them until ctx ends.
func (s *spares) fill(ctx context.Context, dial Dial) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dial, s.ready = dial, make(map[string][]*spare)
	var all []*spare
	for _, node := range s.wanted {
		all = append(all, s.start(node))
	}
	for _, one := range all {
		select {
		case <-one.opened:
		case <-ctx.Done():
		}
	}
}

// start adds a spare. The caller holds the lock.
func (s *spares) start(node string) *spare {
	ctx, cancel := context.WithCancel(context.Background())
	one := &spare{Spared: s.dial(node).(Spared), giveUp: cancel, opened: make(chan struct{})}
	go func() {
		defer close(one.opened)
		defer cancel()
		one.Open(ctx)
	}()
	s.ready[node] = append(s.ready[node], one)
	return one
}

// take returns the oldest spare of a node, or nil if the node has none.
func (s *spares) take(node string) *spare {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.ready[node]) == 0 {
		return nil
	}
	one := s.ready[node][0]
	s.ready[node] = s.ready[node][1:]
	s.start(node)
	return one
}

// close ends all spares.
func (s *spares) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, all := range s.ready {
		for _, one := range all {
			one.giveUp()
			<-one.opened
			one.Close()
		}
	}
	clear(s.ready)
}

// relieved is a client whose place a spare takes whenever it is spent.
type relieved struct {
	Spared
	node   string
	spares *spares
}

// Open takes a spare if necessary. Even one that is still connecting is ahead of a new client.
func (c *relieved) Open(ctx context.Context) {
	if c.Spent() && ctx.Err() == nil {
		if one := c.spares.take(c.node); one != nil {
			c.Close()
			c.Spared = one.Spared
			defer context.AfterFunc(ctx, one.giveUp)()
			if <-one.opened; ctx.Err() != nil {
				return
			}
		}
	}
	c.Spared.Open(ctx) // the node may have refused the spare long ago
}
