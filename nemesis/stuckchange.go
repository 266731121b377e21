package nemesis

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
)

// A system may refuse a change of its members for many good reasons. But one that waits forever for
// an earlier change refuses all of them, while it serves its clients as usual. So a run demands a
// change only if the system has already made one just like it.

// removal is the key in Env.worked for the removal of a follower.
type removal struct {
	node    string
	members int // before it
}

// plainRemoval describes the removal of the node. ok is false if the system has a reason to refuse
// it: the node leads, or another change has no outcome.
func (m *mover) plainRemoval(ctx context.Context) (kind removal, ok bool) {
	others := slices.DeleteFunc(m.roster().with(joining, leaving), func(node string) bool { return node == m.node })
	members := m.Roster.with(member, leaving)
	ok = len(others) == 0 && slices.Contains(members, m.node) && m.leaderNow(ctx) != m.node
	return removal{m.node, len(members)}, ok
}

// demand is like move. But if a removal fails that the system owes, it goes on for as long as a
// system may need to recover, and then reports that. An addition may rightly take longer.
func (m *mover) demand(ctx context.Context, adds bool) (seen string, err error) {
	if adds || m.Patience == nil {
		return m.move(ctx, adds)
	}
	began := clock.Now(ctx)
	kind, plain := m.plainRemoval(ctx)
	owed := func() bool {
		_, worked := m.worked.Load(kind)
		now, still := m.plainRemoval(ctx)
		return worked && still && now == kind && !m.accepted && !m.busy.since(began) && ctx.Err() == nil && m.Written()
	}
	seen, err = m.move(ctx, false)
	if err != nil && plain && owed() {
		m.limit = m.Patience()
		if seen, err = m.move(ctx, false); err != nil && owed() {
			m.worked.Delete(kind) // one proof is enough
			m.Report(cluster.Incident{Kind: history.StuckChange, What: fmt.Sprintf("%v after the first request, %v",
				clock.Since(ctx, began).Round(time.Second), err)})
		}
	}
	if err == nil && plain {
		m.worked.Store(kind, true)
	}
	return seen, err
}
