package workload

import (
	"context"
	"sync"
	"time"

	"schism/history"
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

// Resumer is an optional ability of a Spared client: it can go on after a time-out, once the late
// answer has come. A Runner keeps it as a spare until then, unless it has no spares.
type Resumer interface {
	Spared
	// Late reports whether the client is spent only because an answer has not come yet.
	Late() bool
	// Resume waits for the late answer, and drops it. The client is still spent if it cannot go on.
	Resume(ctx context.Context)
	// SharesSpares reports whether Spares counts for all clients of a node together.
	SharesSpares() bool
}

// restarts says for each kind of operation since when it has only used up one client's programs.
type restarts map[string]time.Time

// pause notes an answer, and returns the least time from the call of its operation to the next.
//
// A broken system may answer each request at once with an error that costs a new program. Starting
// those can take all processors. So the pause is a part of the time that this has gone on.
func (since restarts) pause(c Client, f string, a Answer, began time.Time, timeout time.Duration) time.Duration {
	const part, longest = 3, 4 * time.Second
	if history.Served(a.Kind, a.Error) {
		delete(since, f)
		return 0
	}
	if slow, ok := c.(Spared); !ok || !slow.Spent() || time.Since(began) >= timeout { // the pool limits late ones
		return 0
	}
	if since[f].IsZero() {
		since[f] = began
	}
	return min(time.Since(since[f])/part, longest)
}

// spares are the clients that wait for their turn.
type spares struct {
	mu     sync.Mutex
	pools  map[string]*pool // by node
	filled bool
}

// dial returns a client that uses the spares, if its kind has any.
func (r *Runner) dial(node string) Client {
	c := r.Dial(node)
	slow, ok := c.(Spared)
	if !ok || slow.Spares() == 0 {
		return c
	}
	s := &r.spares
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pools != nil && !s.filled {
		if s.pools[node] == nil {
			s.pools[node] = &pool{dial: func() Client { return r.Dial(node) }, changed: make(chan struct{})}
		}
		s.pools[node].count(slow)
	}
	if s.pools[node] == nil {
		return c
	}
	return &relieved{Spared: slow, pool: s.pools[node]}
}

// fill starts the spares for the clients so far, and waits for them until ctx ends.
func (s *spares) fill(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.filled = true
	var all []*spare
	for _, p := range s.pools {
		all = append(all, p.fill()...)
	}
	for _, one := range all {
		select {
		case <-one.done:
		case <-ctx.Done():
		}
	}
}

// close ends all spares. All other clients must be closed.
func (s *spares) close() {
	for _, p := range s.pools {
		p.close()
	}
}

// relieved is a client whose place a spare takes whenever it is spent.
type relieved struct {
	Spared
	pool *pool
}

// Open takes a spare if necessary. Even one that is still connecting is ahead of a new client.
func (c *relieved) Open(ctx context.Context) {
	if c.Spent() && ctx.Err() == nil {
		c.Close()
		c.Spared = c.pool.dial().(Spared)
		if one := c.pool.take(ctx); one != nil {
			c.Spared.Close()
			c.Spared = one.Spared
			defer context.AfterFunc(ctx, one.giveUp)()
			<-one.done
		}
		if ctx.Err() != nil {
			return
		}
	}
	c.Spared.Open(ctx) // the node may have refused the spare long ago
}

// Close makes a spare of a client that can go on.
func (c *relieved) Close() { c.pool.put(c.Spared) }
