package txn

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/history"
)

// ListAppend judges transactions (history.Txn) that append to lists and read whole lists,
// [["append","x",1],["r","x",null]], by an isolation level. A list is empty before its first
// append, and no element is appended to it twice.
//
// The check is sound and complete: every anomaly that it finds is real, and if it finds none, the
// history satisfies the level.
//
// Proof for the serializable levels. Assume that there are no findings on single keys, and that the
// committed transactions have no cycle along ww, wr, rw and the level's order. Take any order of
// them that respects all edges, and execute them one after the other. Then each transaction sees
// what it saw in the history:
//
//   - Appends that reads show happen in the order of the longest read, because each one's
//     transaction has a ww edge to the next one's. The appends of one transaction are adjacent and
//     in its own order.
//   - A read that ends with the element e comes after e's transaction (wr). That transaction has
//     then made all its appends to the list (no G1b). The read comes before the transaction of the
//     next append (rw).
//   - Nothing else is appended in between. Appends that no read shows come after the last one that
//     a read shows (ww), and after all readers of the longest list (rw).
//   - Transactions without an answer are left out if no read saw any of their writes. They may
//     never have happened.
//   - The order respects the level's order, which is part of the edges.
//
// Conversely, every edge holds in every order that explains the reads. There is no other order of
// the appends to choose, because a list shows its whole past.
//
// At snapshot isolation, this is theorem 10 of Cerone and Gotsman 2018: a history has suitable
// snapshots and commits iff it has a dependency graph in which every cycle has two rw in a row. The
// order of a client or of real time counts as an edge of the other kinds (not rw). The theorem
// needs an order of all appends to a list. For appends that no read shows it is unknown; see
// unseen.go.
//
// At read-committed and read-uncommitted, this is Adya's definition: cycles along ww and wr, or
// along ww alone.
type ListAppend struct {
	Limits    checker.Limits // time and jobs
	Isolation Isolation

	nameOnly bool // a proof that needs a search may be left out
}

// Name returns the checker's name in results.
func (c ListAppend) Name() string { return c.Isolation.name() }

// Check judges the whole history.
func (c ListAppend) Check(ctx context.Context, h *history.History) checker.Check {
	return checkWithin(ctx, h, c.Limits, c.Isolation, c.judge)
}

func (c ListAppend) judge(ctx context.Context, h *history.History, check *checker.Check) error {
	level := c.Isolation.Level()
	r, err := newRecord(ctx, h, c.Limits, appends)
	if err != nil {
		return err
	}
	check.Figures["keys"] = float64(len(r.keys))
	ls, found, err := newLists(r, level)
	if err != nil {
		return err
	}
	g, more := ls.dependencies()
	found.merge(&more)
	if ctx.Err() != nil {
		return fmt.Errorf("out of time before the search for cycles: %w", ctx.Err())
	}
	check.Figures["dependencies"] = float64(len(g.out))
	for _, name := range slices.Sorted(maps.Keys(found.first)) {
		check.Anomalies = append(check.Anomalies, ls.anomaly(h, found.first[name], found.keys[name]))
	}
	cycles := newWorstCycles(level)
	allowed := cycles.search(g, ls)
	check.Anomalies = append(check.Anomalies, cycles.anomalies(h, r, ls)...)
	undecided := ""
	switch {
	case len(check.Anomalies) > 0:
	case level.causal():
		check.Anomalies, undecided = ls.decideCauses(ctx, h, g, c)
	case level.Forbidden(checker.GNonadjacent):
		check.Anomalies, undecided = ls.decideUnseenAppends(ctx, h, allowed, c)
	}
	check.Verdict, check.Message = r.conclude(level, check.Anomalies, cmp.Or(undecided, ls.explainUndecided()))
	return nil
}

// violation returns the name of an anomaly that certainly breaks the level, or nothing.
func (c ListAppend) violation(ctx context.Context, h *history.History, i Isolation) string {
	check := checker.Check{Figures: make(map[string]float64)}
	c.nameOnly, c.Isolation = true, i
	if err := c.judge(ctx, h, &check); err != nil || len(check.Anomalies) == 0 {
		return ""
	}
	return check.Anomalies[0].Name
}

// dependencies returns the graph of all dependencies that count at the level.
func (ls *lists) dependencies() (*graph, findings) {
	spans := ls.spans(len(ls.keys), 1)
	parts, found := make([]listEdges, len(spans)), findings{}
	ls.eachSpan(spans, func(s span) {
		steps := int(ls.start[s.to] - ls.start[s.from])
		d := listEdges{lists: ls, isUnread: make(map[int32]bool), edges: make([]edge, 0, steps+steps/2)}
		for k := s.from; k < s.to; k++ {
			d.addKey(int32(k))
		}
		parts[s.number] = d
	})
	var edges [][]edge
	for i := range parts {
		found.merge(&parts[i].findings)
		edges = append(edges, parts[i].edges)
	}
	if ls.level.Order == SessionOrder {
		edges = append(edges, sessionEdges(ls.record, ls.committed))
	}
	return ls.graphOf(ls.level, ls.committed, edges), found
}
