package hunt

import (
	"slices"
	"sync"

	"schism/checker"
)

// A race in the first start may leave one node out of its cluster for good. Each such run would
// spend the turn of its recipe on a cluster that lacks a node, wait minutes for that node, and then
// blame its own faults. So only the first one goes on, and the others get a new cluster.

// leftOut decides that for the runs of the search.
type leftOut struct {
	mu       sync.Mutex
	complete []string // the shapes of the clusters that all nodes have joined
	witness  *setup   // the run that shows whether its node ever joins
	late     bool     // the node of a witness has joined after all
}

// admits reports whether a run goes on with its new cluster.
func (l *leftOut) admits(on *setup, shape string, allJoined bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case allJoined:
		l.complete = union(l.complete, []string{shape})
	case l.witness == nil:
		l.witness = on
	case !l.late && !on.lastStart && slices.Contains(l.complete, shape):
		return false
	}
	return true
}

// ended takes the result of a run, which is nil after an error. A witness that has proved nothing
// leaves its place to the next one.
func (l *leftOut) ended(on *setup, r *checker.Result) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.witness != on:
	case r != nil && r.Verdict == checker.Valid:
		l.late = true
	case r == nil || proofOf(r, checker.NoRecovery) == nil:
		l.witness = nil
	}
}
