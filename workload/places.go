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
		return &connection{Connect(mode, r.dial, nodes, first, Limits{r.Timeout, r.Attempt}), nodes[first]}
	}
	s := seat{reads: at(r.Readers)}
	if s.writes = s.reads; !slices.Equal(r.Readers, r.Writers) {
		s.writes = at(r.Writers)
	}
	return s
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
