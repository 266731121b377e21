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
	ctx, cancel := o.whileUp(ctx, func() []string {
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

// Answered reports whether the node has answered after that time.
func (o *Observer) Answered(node string, since time.Time) bool {
	if !o.Polls(node) {
		ctx, cancel := context.WithTimeout(context.Background(), o.polling.bound)
		defer cancel()
		return o.Program.CheckReady(ctx, o.Cluster, node) == nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	s, ok := o.seen[node]
	return ok && s.err == nil && s.at.After(since)
}

// Back waits until a restarted node answers, leads or follows the leader, and has applied what the
// leader had committed when the wait began. A node that is not polled must
// pass the readiness check.
func (o *Observer) Back(ctx context.Context, node string) error {
	if !o.Polls(node) {
		return o.Program.AwaitReady(ctx, o.Cluster, node, nil)
	}
	return o.back(ctx, node)
}

// NotBack is Back for all members that are polled, if they have one leader. It says what is
// missing, which may also be a node that is astray, or returns "".
func (o *Observer) NotBack(ctx context.Context) string {
	nodes := slices.DeleteFunc(o.Present(), func(node string) bool { return !o.Polls(node) })
	if len(nodes) == 0 || len(o.Layout.DataAt) > 1 {
		return ""
	}
	if err := o.back(ctx, nodes...); err != nil {
		return err.Error()
	}
	for _, node := range nodes {
		if why := o.Astray(node); why != "" {
			return node + ": " + why
		}
	}
	return ""
}

func (o *Observer) back(ctx context.Context, nodes ...string) error {
	began := time.Now() // older answers may come from before the restart
	committed, known := uint64(0), false
	what := strings.Join(nodes, ", ") + " to answer and to apply what is committed"
	return o.await(ctx, what, func(seen map[string]sighting) bool {
		leader, led := seen[leaderOf(seen)]
		if led = led && !leader.status.CommitUnknown; led && !known {
			committed, known = leader.committed(), true
		}
		return led && !slices.ContainsFunc(nodes, func(node string) bool {
			s := seen[node]
			return !s.at.After(began) || s.status.Term != leader.status.Term || s.status.Applied < committed
		})
	})
}
