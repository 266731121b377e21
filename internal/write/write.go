// Package write decides which operations show that a system can write. A node without a leader may
// go on answering reads, rolling back, and seeing mismatches.
package write

import (
	"iter"

	"schism/history"
	"schism/internal/reasons"
)

// Is reports whether an operation is a write.
func Is(f string, input history.Value) bool {
	return !history.TraitsOf(f).Shows && history.Changes(f, input)
}

// Void reports whether a write that failed for this reason says nothing about the system. A
// mismatch counts unless clients send plain writes too: a lock, for example, may be held for long.
func Void(why string, plain bool) bool {
	return why == history.Aborted || plain && reasons.IsServed(why)
}

// All returns the writes of a history that are not void.
func All(h *history.History) iter.Seq[history.Operation] {
	const hardly = 20 // fewer plain writes than one in so many may only create the keys
	var all []*history.Operation
	plain := 0
	for i := range h.Operations {
		if o := &h.Operations[i]; Is(o.F, o.Input) {
			if all = append(all, o); o.F == history.Write {
				plain++
			}
		}
	}
	return func(yield func(history.Operation) bool) {
		for _, o := range all {
			if !Void(o.Error, plain*hardly >= len(all)) && !yield(*o) {
				return
			}
		}
	}
}
