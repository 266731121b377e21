package observer

import (
	"context"
	"time"
)

// A command that prints the leader may take more processor time than the system itself. So a
// sparing observer asks all nodes only while something waits for their answers, or after an answer
// has changed. Otherwise it asks the leader as usual, and the other nodes in turn.

// leastToRest is the shortest interval of polls between which nodes rest. Only commands have it.
const leastToRest = time.Second

// rests has the state of these turns.
type rests struct {
	wanted   time.Time     // until then, no node rests
	lastTurn time.Time     // that a node has taken
	wake     chan struct{} // closed when the nodes must answer; nil: none rests
}

// want ends all rests, for the next two polls. The caller holds the lock.
func (o *Observer) want() {
	if o.rests.wake != nil {
		close(o.rests.wake)
	}
	o.rests = rests{wanted: time.Now().Add(o.polling.every * 3 / 2)}
}

// rest waits for the turn of a node whose poll is due. Meanwhile its last answer does not count. It
// reports whether the node had to wait.
func (o *Observer) rest(ctx context.Context, node string) bool {
	o.mu.Lock()
	now, s, r := time.Now(), o.seen[node], &o.rests
	if !o.Sparing || o.polling.every < leastToRest || !s.leads.IsZero() && s.err == nil || now.Before(r.wanted) {
		o.mu.Unlock()
		return false
	}
	if r.wake == nil {
		r.wake, r.lastTurn = make(chan struct{}), now
	}
	s.rests, r.lastTurn = true, r.lastTurn.Add(2*o.polling.every)
	o.seen[node] = s
	wake, turn := r.wake, time.After(r.lastTurn.Sub(now))
	o.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-wake:
	case <-turn:
	}
	return true
}
