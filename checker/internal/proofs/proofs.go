// Package proofs has what the checks share when they prove an anomaly: it collects and shortens the
// operations of a proof, and puts them into words.
package proofs

import (
	"context"
	"slices"

	"schism/checker"
	"schism/history"
)

// Anomaly starts an anomaly. The focus broke the promise, and ops prove that. They may come in any
// order, more than once, or be nil. The caller adds the sentences.
func Anomaly(
	h *history.History, name, key string, focus *history.Operation, ops ...*history.Operation,
) checker.Anomaly {
	a := checker.Anomaly{Name: name, Key: key, Focus: focus.Call, Faults: checker.FaultsAt(h, focus)}
	for _, o := range ops {
		if o != nil {
			a.Ops = append(a.Ops, o.Call)
		}
	}
	slices.Sort(a.Ops)
	a.Ops = slices.Compact(a.Ops)
	return a
}

// Shorten removes operations that a proof does not need: first halves, then quarters, down to
// single operations. When ctx ends it returns the proof as it is, which is correct but longer.
func Shorten(ctx context.Context, proof []int32, proves func(part []int32) bool) []int32 {
	for size := (len(proof) + 1) / 2; size > 0; size /= 2 {
		for i := 0; i < len(proof) && ctx.Err() == nil; {
			less := slices.Concat(proof[:i], proof[min(i+size, len(proof)):])
			if len(less) > 0 && proves(less) {
				proof = less
			} else {
				i += size
			}
		}
	}
	return proof
}
