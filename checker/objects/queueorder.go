package objects

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// outOfOrder goes through the values in the order in which their enqueues were called, and compares
// each with the values that had certainly been enqueued by then. Of these only the one that was
// dequeued last matters.
func (q *queueValues) outOfOrder() *finding {
	k := q.key
	var byCall, bySince []int32
	for v, e := range q.enqueue {
		if e == none || q.dequeue[v] == none && (k.ops[e].unknown() || len(q.unanswered) > 0) {
			continue // it need not have happened, or may be gone
		}
		byCall = append(byCall, int32(v))
	}
	bySince = slices.Clone(byCall)
	slices.SortFunc(byCall,
		func(a, b int32) int { return cmp.Compare(k.ops[q.enqueue[a]].call, k.ops[q.enqueue[b]].call) })
	slices.SortFunc(bySince, func(a, b int32) int { return cmp.Compare(q.presentFrom(a), q.presentFrom(b)) })
	last, next := int32(none), 0
	for _, y := range byCall {
		for ; next < len(bySince) && q.presentFrom(bySince[next]) < k.ops[q.enqueue[y]].call; next++ {
			if x := bySince[next]; last == none || q.presentUntil(x) > q.presentUntil(last) {
				last = x
			}
		}
		if d := q.dequeue[y]; d != none && last != none && k.ops[d].ret < q.presentUntil(last) {
			return q.overtaken(last, y)
		}
	}
	return nil
}

func (q *queueValues) overtaken(x, y int32) *finding {
	k := q.key
	ex, ey, dy := q.enqueue[x], q.enqueue[y], q.dequeue[y]
	f := &finding{Name: checker.Reordered, Focus: k.source(&k.ops[dy])}
	first, second := k.source(&k.ops[ex]), k.source(&k.ops[ey])
	f.Ops = []*history.Operation{first, second, f.Focus}
	f.Proof = firstInFirstOut
	fate := "which no client ever dequeued"
	if d := q.dequeue[x]; d != none {
		dx := k.source(&k.ops[d])
		f.Ops = append(f.Ops, dx)
		fate = fmt.Sprintf("which was dequeued by client %v only %s", dx.Process,
			checker.ShowGap(dx.CallTime-f.Focus.ReturnTime, "later"))
	}
	f.Message = fmt.Sprintf("%s, before %s, %s, although %s, %s %s began", k.describe(&k.ops[dy]), k.show(x), fate,
		proofs.Acknowledged(first), checker.ShowGap(second.CallTime-first.ReturnTime, "before"), checker.ShowWrite(second))
	return f
}
