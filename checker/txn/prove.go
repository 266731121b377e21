package txn

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// judge returns the name of an anomaly that certainly breaks the level, or nothing.
type judge func(context.Context, *history.History, Isolation) string

// mostDescribed limits the message about a long proof to its first and last transactions.
const mostDescribed = 12

// prove finds a few transactions that break the level by themselves. It starts with those that a
// contradiction rests on.
func (r *record) prove(
	ctx context.Context, h *history.History, l Level, why *conflict, violation judge,
) (found []checker.Anomaly, undecided string) {
	txns := r.shrink(ctx, why.txns, func(txns []int32) bool {
		some, cancel := partOfTime(ctx, 8)
		defer cancel()
		return violation(some, r.subhistory(txns), l.Isolation) != ""
	})
	if len(txns) == 0 {
		return nil, fmt.Sprintf("schism found neither an order of the transactions that satisfies %s nor a proof that "+
			"there is none.", l.Isolation)
	}
	weakest := l.Isolation
	if l.Forbidden(checker.GSingle) { // the weaker level may have a better name
		weakest = l.withSnapshots()
	}
	name := cmp.Or(violation(ctx, r.subhistory(txns), weakest), why.name)
	steps, focus := r.excerpt(txns), slices.Max(txns)
	for _, s := range steps {
		if r.steps[s].action == reads {
			focus = r.steps[s].txn
		}
	}
	a := newAnomaly(h, name, "", focus, txns...)
	a.Message, a.Proof = checker.KindOf(name).Title+": "+r.describeProof(txns, steps), noOrder(l)
	return []checker.Anomaly{a}, ""
}

// noOrder says why the transactions of a proof break a level.
func noOrder(l Level) string {
	kept := ""
	switch {
	case l.causal():
		return "a transaction sees all that it depends on: the earlier ones of its client, those whose writes it read, " +
			"and what these saw. No order of the writes then explains these reads, whatever the others did."
	case l.Order == SessionOrder:
		kept = " that keeps the order of each client"
	case l.Order == RealTime:
		kept = " that keeps real time"
	}
	return "no order of the transactions" + kept + " explains what these saw, whatever the others did."
}

// shrink removes transactions as long as the others are invalid. It first adds the writers of what
// the given transactions read. If they are not invalid then, it adds those that used the same keys,
// because a dependency may rest on what others saw. It returns nil if even all together are not
// invalid. If the time is over, it returns the transactions that are left.
func (r *record) shrink(ctx context.Context, txns []int32, invalid func([]int32) bool) []int32 {
	txns = r.withWriters(txns)
	for !invalid(txns) {
		n := len(txns)
		txns = r.withNeighbors(txns)
		if len(txns) == n || ctx.Err() != nil {
			return nil
		}
	}
	return proofs.Shorten(ctx, txns, invalid)
}

// withWriters adds the writer of each version that the transactions read. The result is sorted.
func (r *record) withWriters(txns []int32) []int32 {
	all := slices.Clone(txns)
	for _, t := range txns {
		for s := r.firstStep[t]; s < r.firstStep[t+1]; s++ {
			if r.steps[s].action == reads {
				all = append(all, r.writerOfVersion(s)...)
			}
		}
	}
	return r.unlessFailed(all)
}

// withNeighbors adds all transactions that used the same keys. The result is sorted.
func (r *record) withNeighbors(txns []int32) []int32 {
	all, keys := slices.Clone(txns), make(map[int32]bool)
	for _, t := range txns {
		for s := r.firstStep[t]; s < r.firstStep[t+1]; s++ {
			if k := r.steps[s].key; !keys[k] {
				keys[k] = true
				for _, o := range r.stepsOn(k) {
					all = append(all, r.steps[o].txn)
				}
			}
		}
	}
	return r.unlessFailed(all)
}

// unlessFailed turns transactions into a sorted set of those that may have taken effect.
func (r *record) unlessFailed(txns []int32) []int32 {
	slices.Sort(txns)
	return slices.DeleteFunc(slices.Compact(txns), r.failed)
}

// describeProof says what each transaction did. If it shares keys with others, only these count.
func (r *record) describeProof(txns, steps []int32) string {
	first, shared := make(map[int32]int32), make(map[int32]bool) // by key
	for _, s := range steps {
		if t, used := first[r.steps[s].key]; !used {
			first[r.steps[s].key] = r.steps[s].txn
		} else if t != r.steps[s].txn {
			shared[r.steps[s].key] = true
		}
	}
	more := ""
	if n := len(txns) - mostDescribed; n > 0 {
		const half = mostDescribed / 2
		txns = slices.Concat(txns[:half], txns[half+n:])
		more = fmt.Sprintf(" The proof also needs %s between T%d and T%d.", checker.ShowCount(n, "transaction"),
			half, half+1)
	}
	n := r.names(txns)
	var parts []string
	for _, t := range txns {
		var words []string
		for _, s := range steps {
			if r.steps[s].txn == t && shared[r.steps[s].key] {
				words = append(words, r.did(s))
			}
		}
		parts = append(parts, n.short[t]+" "+cmp.Or(checker.ShowList(words), r.describeTxn(t, r.did)))
	}
	return strings.Join(parts, "; ") + ". " + n.legend() + "." + more
}
