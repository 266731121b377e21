package history

import (
	"iter"

	"schism/internal/reasons"
)

// This file decides which operations show that a system can write. A node without a leader may go
// on answering reads, rolling back, and seeing mismatches.

// IsWrite reports whether an operation is a write.
func IsWrite(f string, input Value) bool {
	return !TraitsOf(f).Shows && Changes(f, input)
}

// Inconclusive reports whether a write that failed for this reason says nothing about the system. A
// mismatch counts unless clients send plain writes too: a lock, for example, may be held for long.
func Inconclusive(why string, plain bool) bool {
	return why == Aborted || plain && reasons.IsServed(why)
}

// Writes returns the writes that are not inconclusive.
func (h *History) Writes() iter.Seq[Operation] {
	const hardly = 20 // fewer plain writes than one in so many may only create the keys
	var all []*Operation
	plain := 0
	for i := range h.Operations {
		if o := &h.Operations[i]; IsWrite(o.F, o.Input) {
			if all = append(all, o); o.F == Write {
				plain++
			}
		}
	}
	return func(yield func(Operation) bool) {
		for _, o := range all {
			if !Inconclusive(o.Error, plain*hardly >= len(all)) && !yield(*o) {
				return
			}
		}
	}
}
