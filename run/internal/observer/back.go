package observer

import (
	"context"
	"slices"
	"strings"
	"time"
)

// committed returns the highest index that the node is known to have seen committed. Applied can be
// above Commit, because a node does not read both at the same moment.
func (s sighting) committed() uint64 { return max(s.status.Commit, s.status.Applied) }

// CaughtUp waits until every node follows one leader and has applied what the leader had committed.
// If ctx ends first, or all missing nodes have exited, it returns the best state that it saw: a
// single late answer does not mean that a node has fallen behind again.
func (o *Observer) CaughtUp(ctx context.Context) (best Recovery, err error) {
	ctx, cancel := o.WhileUp(ctx, func() []string {
		o.mu.Lock()
		defer o.mu.Unlock()
		return o.recovery(o.fresh()).Behind
	})
	defer cancel()
	o.ForgetStandstills()
	best = notRecovered(o.holding())
	err = o.await(ctx, "every node to apply what the leader has committed", func(seen map[string]sighting) bool {
		if r := o.recovery(seen); len(r.Behind) <= len(best.Behind) {
			best = r
		}
		return len(best.Behind) == 0
	})
	return best, err
}

// AwaitJoined waits until no node says that it knows no leader.
func (o *Observer) AwaitJoined(ctx context.Context) error {
	return o.await(ctx, "every node to know the leader", func(seen map[string]sighting) bool {
		for _, s := range seen {
			if s.status.Leaderless {
				return false
			}
		}
		return true
	})
}

// Answered reports whether the node has answered after that time.
func (o *Observer) Answered(node string, since time.Time) bool {
	if !o.Polls(node) {
		ctx, cancel := context.WithTimeout(context.Background(), o.polling.bound)
		defer cancel()
		return o.Program.CheckReady(ctx, o.Cluster, node) == nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.want()
	s, ok := o.seen[node]
	return ok && s.err == nil && s.at.After(since)
}

// AwaitApplied waits until some nodes answer, are in the term of the leader, and have applied what
// it had committed when the wait began.
func (o *Observer) AwaitApplied(ctx context.Context, nodes ...string) error {
	began := time.Now() // older answers may come from before the restart
	committed, known := uint64(0), false
	what := strings.Join(nodes, ", ") + " to answer and to apply what is committed"
	return o.await(ctx, what, func(seen map[string]sighting) bool {
		leader, led := seen[leaderOf(seen)]
		led = led && !leader.status.CommitUnknown
		if led && !known {
			committed, known = leader.committed(), true
		}
		return led && !slices.ContainsFunc(nodes, func(node string) bool {
			s := seen[node]
			return !s.at.After(began) || s.status.Term != leader.status.Term || s.status.Applied < committed
		})
	})
}

// HasPositions reports whether the nodes say how far they have applied their log. Otherwise
// CaughtUp shows only that they answer.
func (o *Observer) HasPositions() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, s := range o.seen {
		if s.committed() > 0 {
			return true
		}
	}
	return false
}
