package transport

import (
	"context"
	"slices"
	"sync"
	"time"

	"schism/targetnode/raft"
)

const (
	// openLimit is how many messages may wait while a connection is open but slow. The messages share
	// their entries with the log, so the queue itself is small.
	openLimit = 1024
	// shutLimit is how many messages may wait without a connection. These are the newest ones, for
	// example the vote requests of a node that starts before its peers. The messages that were queued
	// when a connection ended are outdated.
	shutLimit = 16
)

// queue holds the messages for one peer.
type queue struct {
	ready chan struct{} // has a token while there are messages

	mu       sync.Mutex
	limit    int
	messages []raft.Message
}

func newQueue() queue { return queue{ready: make(chan struct{}, 1), limit: shutLimit} }

func (q *queue) push(m raft.Message) {
	q.mu.Lock()
	if over := len(q.messages) + 1 - q.limit; over > 0 {
		q.messages = slices.Delete(q.messages, 0, over)
	}
	q.messages = append(q.messages, m)
	q.mu.Unlock()
	wake(q.ready)
}

// wake puts a token into ready, unless it has one.
func wake(ready chan<- struct{}) {
	select {
	case ready <- struct{}{}:
	default:
	}
}

// open is called when a connection is open.
func (q *queue) open() {
	q.mu.Lock()
	q.limit = openLimit
	q.mu.Unlock()
	wake(q.ready)
}

// shut is called when a connection has ended.
func (q *queue) shut() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.limit = shutLimit
	q.messages = nil
}

// take returns all queued messages. The caller passes back the slice from the last call, so that
// the queue can reuse it.
func (q *queue) take(used []raft.Message) []raft.Message {
	clear(used)
	q.mu.Lock()
	defer q.mu.Unlock()
	messages := q.messages
	q.messages = used[:0]
	return messages
}

// sleep waits for the duration d or until ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
