package txn

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// RWRegister judges transactions (history.Txn) that read and write registers,
// [["w","x",1],["r","x",null]], by an isolation level. Before its first write, a register has the
// initial value from the header, or nil.
//
// A read shows which write it saw, but not which writes came before. So the order of the writes is
// unknown, and a history satisfies a level if some order of the writes does:
//
//   - At the serializable levels and at repeatable-read: iff the transactions can be executed one
//     after the other, in the level's order, so that they see what they saw. This also orders the
//     writes.
//   - At snapshot isolation: iff there is an order of the writes to each register for which every
//     cycle has two rw in a row (theorem 10 of Cerone and Gotsman 2018).
//   - At causal consistency: see causes.go.
//   - At read-committed: iff wr alone has no cycle. The writes can then be ordered as wr demands,
//     and no ww closes a cycle.
//   - At read-uncommitted: always.
//
// The check first finds what holds in every order (registeredges.go, writeorder.go, timeedges.go).
// A cycle of these dependencies is a violation. If there is none, a solver finds an order or a
// contradiction (ordersearch.go). An order counts only if it was replayed (replay.go). A
// contradiction counts only if a few transactions are invalid by themselves (prove.go).
//
// If a value was written to a register twice, nothing about that register is certain in advance.
// The solver then also decides which write each read saw.
//
// Elle accepts reads of values that no transaction wrote. Here they are dirty reads.
type RWRegister struct {
	Limits    checker.Limits // time and jobs
	Isolation Isolation

	nameOnly bool // a proof that needs a search may be left out
}

// Name returns the checker's name in results.
func (c RWRegister) Name() string { return c.Isolation.name() }

// Check judges the whole history.
func (c RWRegister) Check(ctx context.Context, h *history.History) checker.Check {
	return checkWithin(ctx, h, c.Limits, c.Isolation, c.judge)
}

func (c RWRegister) judge(ctx context.Context, h *history.History, check *checker.Check) error {
	level := c.Isolation.Level()
	r, err := newRecord(ctx, h, c.Limits, writes)
	if err != nil {
		return err
	}
	check.Figures["keys"] = float64(len(r.keys))
	rs, found := newRegisters(r, level)
	edges, secondary, more := rs.dependencies()
	found.merge(&more)
	for _, name := range slices.Sorted(maps.Keys(found.first)) {
		check.Anomalies = append(check.Anomalies, rs.anomaly(h, found.first[name], found.keys[name]))
	}
	g := rs.graphOf(level, rs.committed, edges)
	check.Figures["dependencies"] = float64(len(g.out))
	check.Anomalies = append(check.Anomalies, rs.cycles(h, g)...)
	edges = append(edges, secondary)
	g = rs.graphOf(level, rs.committed, edges)
	if len(check.Anomalies) == 0 && len(secondary) > 0 {
		check.Anomalies = rs.cycles(h, g)
	}
	undecided := ""
	switch {
	case len(check.Anomalies) > 0:
	case level.causal():
		check.Anomalies, undecided = rs.decideCauses(ctx, h, c)
	case level.Forbidden(checker.G1c):
		check.Anomalies, undecided = rs.decideOrder(ctx, h, edges, g, c)
	}
	check.Verdict, check.Message = r.conclude(level, check.Anomalies, undecided)
	return nil
}

// violation returns the name of an anomaly that certainly breaks the level, or nothing.
func (c RWRegister) violation(ctx context.Context, h *history.History, i Isolation) string {
	check := checker.Check{Figures: make(map[string]float64)}
	c.nameOnly, c.Isolation = true, i
	if err := c.judge(ctx, h, &check); err != nil || len(check.Anomalies) == 0 {
		return ""
	}
	return check.Anomalies[0].Name
}

// dependencies returns the edges that hold in every order of the writes.
func (rs *registers) dependencies() (edges [][]edge, secondary []edge, found findings) {
	var orders map[int32][]writeOrder
	if rs.level.Forbidden(checker.GSingle) {
		secondary, orders = rs.inferWriteOrders()
	}
	spans := rs.spans(len(rs.keys), 1)
	parts := make([]registerEdges, len(spans))
	rs.eachSpan(spans, func(s span) {
		f := newRegisterEdges(rs)
		for k := s.from; k < s.to; k++ {
			f.addKey(int32(k), orders[int32(k)])
		}
		parts[s.number] = *f
	})
	for i := range parts {
		found.merge(&parts[i].findings)
		edges = append(edges, parts[i].edges)
		secondary = append(secondary, parts[i].secondary...)
	}
	if rs.level.Order == SessionOrder {
		edges = append(edges, sessionEdges(rs.record, rs.committed))
	}
	return edges, secondary, found
}

func (rs *registers) cycles(h *history.History, g *graph) []checker.Anomaly {
	c := newWorstCycles(rs.level)
	c.search(g, rs)
	return c.anomalies(h, rs.record, rs)
}

// decideOrder looks for an order of the transactions. Most systems keep more order than the level
// promises, and the more order is given, the faster one is found. So it first looks for an order
// that also respects real time, then for one that respects the order of each client.
func (rs *registers) decideOrder(
	ctx context.Context, h *history.History, edges [][]edge, g *graph, by RWRegister,
) (found []checker.Anomaly, undecided string) {
	if rs.level.Order != RealTime && rs.hasOrder(ctx, rs.withRealTime(g)) {
		return nil, ""
	}
	if rs.level.Order == NoOrder &&
		rs.hasOrder(ctx, rs.graphOf(rs.level, rs.committed, append(edges, sessionEdges(rs.record, rs.committed)))) {
		return nil, ""
	}
	o, why, err := rs.findOrder(ctx, g)
	switch {
	case err != nil:
		return nil, fmt.Sprintf("schism found neither an order of the transactions that satisfies %s nor a "+
			"contradiction: %v.", rs.level.Isolation, err)
	case why != nil && by.nameOnly:
		return []checker.Anomaly{{Name: why.name}}, ""
	case why != nil:
		return rs.prove(ctx, h, rs.level, why, by.violation)
	case !rs.replays(o.events, o.event):
		return nil, fmt.Sprintf("The order that schism found for %s does not explain what the transactions saw. This "+
			"is a bug in schism.", rs.level.Isolation)
	}
	return nil, ""
}

// hasOrder reports whether it finds an order in a quarter of the remaining time.
func (rs *registers) hasOrder(ctx context.Context, g *graph) bool {
	some, cancel := partOfTime(ctx, 4)
	defer cancel()
	o, why, err := rs.findOrder(some, g)
	return why == nil && err == nil && rs.replays(o.events, o.event)
}

// partOfTime limits a search to a part of the remaining time. ctx must have a deadline.
func partOfTime(ctx context.Context, parts time.Duration) (context.Context, context.CancelFunc) {
	end, _ := ctx.Deadline()
	return context.WithTimeout(ctx, time.Until(end)/parts)
}

// withRealTime adds the edges of real time to a graph.
func (rs *registers) withRealTime(g *graph) *graph {
	with := *g
	with.after, with.committed = invokedAfter(rs.record), rs.committed
	return &with
}
