package workload

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"schism/clock"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/reasons"
)

// Retry decides what clients do after a failed attempt.
type Retry string

const (
	// RetryNone makes one attempt per operation.
	RetryNone Retry = "none"
	// RetrySame retries under the identity of the first attempt. The system must apply the
	// operation once, and repeat its first answer.
	RetrySame Retry = "same-identity"
	// RetryFresh retries as a new operation. If only the answer to the first attempt was lost, the
	// operation takes effect twice. This mode proves that a test finds duplicates.
	RetryFresh Retry = "fresh-identity"
)

// Retries returns all ways to retry.
func Retries() []string { return []string{string(RetryNone), string(RetrySame), string(RetryFresh)} }

// Sessions is a client for a system that recognizes retries.
type Sessions interface {
	// OpenSession returns the number that identifies this client to the system.
	OpenSession(ctx context.Context) (uint64, error)
}

// NoSession is the Error of an operation refused because the system does not know, or no longer
// knows, the session in its identity.
const NoSession = "no session"

// Limits are the time limits of a client that retries.
type Limits struct {
	Operation time.Duration // for all attempts together
	// Attempt is for one attempt. By default it is a quarter of Operation, so that there is time to
	// try the other nodes.
	Attempt time.Duration
}

// minRounds is how often every node is tried before the client gives up, which also takes at least
// half of the timeout. The pause between rounds doubles, because an election takes many round
// trips.
const minRounds = 12

// retrier is a client of all nodes. It stays with the node that answered last, tries the next one
// after a failed attempt, and combines the answers to all attempts into one.
type retrier struct {
	mode   Retry
	dial   Dial
	nodes  []string
	limits Limits
	closed func(node string) bool // see Runner.Closed

	at     int    // index in nodes
	client Client // connected to that node; nil: none yet

	session uint64 // 0: none is open
	seq     uint64 // number of the latest write in the session
}

// Connect returns a client that starts with the node at first and retries according to the mode.
func Connect(mode Retry, dial Dial, nodes []string, first int, limits Limits) Client {
	return Reconnect(0, mode, dial, nodes, first, limits)
}

// Reconnect is like Connect, but for a client that already has a session. If session is 0, the
// client opens one before its first write.
func Reconnect(session uint64, mode Retry, dial Dial, nodes []string, first int, limits Limits) Client {
	if mode == "" || mode == RetryNone {
		return dial(nodes[first])
	}
	r := newRetrier(mode, dial, nodes, first, limits)
	r.session = session
	return r
}

// OpenSession opens a session at the first node that answers. It returns 0 if the system has no
// sessions.
func OpenSession(ctx context.Context, dial Dial, nodes []string) (session uint64, err error) {
	ctx, done := pending.For(ctx, "a node to open a session")
	defer done()
	var refused reasons.Count
	for {
		for _, node := range nodes {
			client := dial(node)
			opener, ok := client.(Sessions)
			if ok {
				session, err = opener.OpenSession(ctx)
			}
			client.Close()
			if !ok || err == nil {
				return session, nil
			}
			refused.Add(node, "", err.Error())
		}
		pending.Seen(ctx, refused.ByNode())
		clock.Sleep(ctx, firstPause)
		if ctx.Err() != nil {
			return 0, fmt.Errorf("open a session: %s", refused.ByNode())
		}
	}
}

// newRetrier returns a client that starts with the node at first.
func newRetrier(mode Retry, dial Dial, nodes []string, first int, limits Limits) *retrier {
	limits.Attempt = cmp.Or(limits.Attempt, limits.Operation/4)
	return &retrier{mode: mode, dial: dial, nodes: nodes, at: first, limits: limits}
}

// Close ends the connection.
func (r *retrier) Close() {
	if r.client != nil {
		r.client.Close()
		r.client = nil
	}
}

// Open connects to the node that answered last.
func (r *retrier) Open(ctx context.Context) {
	if r.client == nil {
		r.client = r.dial(r.nodes[r.at])
	}
	Prepare(ctx, r.client)
}

// Do tries the operation until an answer settles it, or until the time or the attempts are used up.
func (r *retrier) Do(ctx context.Context, op Op) Answer {
	var all attempts
	began, pause := time.Now(), firstPause
	for {
		a := r.attempt(ctx, &op)
		spent := all.n+1 >= minRounds*len(r.nodes) && time.Since(began) > r.limits.Operation/2
		if settled := all.add(a, r.nodes[r.at]); settled || spent {
			return all.answer()
		}
		r.Close() // drop late answers
		r.at = (r.at + 1) % len(r.nodes)
		if all.n%len(r.nodes) == 0 {
			clock.Sleep(ctx, pause)
			pause = min(2*pause, lastPause)
		}
		if ctx.Err() != nil {
			return all.answer()
		}
	}
}

func (r *retrier) attempt(ctx context.Context, op *Op) Answer {
	if r.closed != nil && r.closed(r.nodes[r.at]) {
		return closedNode{}.Do(ctx, *op)
	}
	if r.client == nil {
		r.Open(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, r.limits.Attempt)
	defer cancel()
	if history.Changes(op.F, op.Value) { // reads can be repeated without an identity
		if err := r.identify(ctx, op); err != nil {
			return Answer{Kind: history.Fail, Error: fmt.Sprintf("%v (not sent, because no session could be opened)",
				err)}
		}
	}
	a := r.client.Do(ctx, *op)
	if a.Error == NoSession {
		r.session = 0
	}
	return a
}

// identify gives a write its identity: one for all attempts, or a new one for each.
func (r *retrier) identify(ctx context.Context, op *Op) error {
	opener, ok := r.client.(Sessions)
	if !ok {
		return nil // each attempt is independent; Runner.Run does not allow RetrySame here
	}
	if r.session == 0 {
		id, err := opener.OpenSession(ctx)
		if err != nil {
			return err
		}
		r.session, r.seq = id, 0
	}
	if op.Seq == 0 || r.mode == RetryFresh {
		r.seq++
		op.Client, op.Seq = r.session, r.seq
	}
	return nil
}

// attempts is what is known about an operation after n attempts.
type attempts struct {
	n       int
	last    Answer
	unknown *Answer // the first attempt with an unknown outcome
}

// add adds an attempt, and reports whether no further attempt is needed.
func (t *attempts) add(a Answer, node string) (settled bool) {
	t.n++
	a.Node = cmp.Or(a.Node, node) // the client may have followed a redirect
	t.last = a
	if a.Kind == history.Info && t.unknown == nil {
		t.unknown = &a
	}
	// Without its session the operation has lost its identity, and a retry could apply it twice. A
	// malformed answer is evidence that the answer to a retry would hide.
	return history.Served(a.Kind, a.Error) || a.Error == NoSession || a.IsMalformed()
}

// answer combines the attempts: the operation failed only if every attempt was rejected. Even a
// mismatch proves nothing about an earlier attempt whose answer was lost.
func (t *attempts) answer() Answer {
	a := t.last
	switch {
	case a.Kind == history.OK || t.unknown == nil:
	case a.IsMalformed():
		a.Kind = history.Info
	default:
		a = *t.unknown
	}
	a.Attempts = t.n
	return a
}
