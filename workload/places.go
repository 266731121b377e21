package workload

import (
	"context"
	"slices"
	"sync"

	"schism/history"
)

// seat is where one client is: its connections to the node at which it reads, and to the node at
// which it does everything else. Mostly these are one.
type seat struct{ reads, writes *connection }

type connection struct {
	Client
	node string
}

// sit connects client i to its nodes, which are those of each list in turn.
func (r *Runner) sit(i int) seat {
	mode := r.Retry
	if i >= r.Clients-r.Once || r.watches(i) {
		mode = RetryNone
	}
	at := func(nodes []string) *connection {
		if len(nodes) == 0 {
			nodes = r.Nodes
		}
		first := i % len(nodes)
		client := Connect(mode, r.dial, nodes, first, Limits{r.Timeout, r.Attempt})
		if roaming, ok := client.(*retrier); ok {
			roaming.closed = r.Closed
		}
		return &connection{client, nodes[first]}
	}
	s := seat{reads: at(r.Readers)}
	if s.writes = s.reads; !slices.Equal(r.Readers, r.Writers) {
		s.writes = at(r.Writers)
	}
	return s
}

// closed reports whether a client must wait for one of its nodes.
func (r *Runner) closed(s seat) bool {
	return r.Closed != nil && (r.Closed(s.reads.node) || r.Closed(s.writes.node))
}

// isReusable reports whether the last operation of a client has left nothing on its connection, not
// even an answer that is still to come. A system that is down may answer hundreds of writes a
// second with an error, and a new connection costs more than a request.
func isReusable(c Client) bool {
	some, ok := c.(interface{ Reusable() bool })
	return ok && some.Reusable()
}

// closedNode is the client of a node that must get no operations.
type closedNode struct{}

func (closedNode) Close() {}

func (closedNode) Do(context.Context, Op) Answer {
	return Answer{Kind: history.Fail, Error: history.NotSent + "the node is not a member yet"}
}

// of returns the connection for an operation.
func (s seat) of(op Op) *connection {
	if history.Changes(op.F, op.Value) {
		return s.writes
	}
	return s.reads
}

// open connects both at the same time.
func (s seat) open(ctx context.Context) {
	var both sync.WaitGroup
	if s.writes != s.reads {
		both.Go(func() { Prepare(ctx, s.writes.Client) })
	}
	Prepare(ctx, s.reads.Client)
	both.Wait()
}

func (s seat) close() {
	s.reads.Close()
	if s.writes != s.reads {
		s.writes.Close()
	}
}
