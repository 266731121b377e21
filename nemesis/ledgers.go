package nemesis

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"schism/cluster"
)

// ledgers are what the faults of a run know about each other. The zero value has no faults.
//
// A strike applies and undoes its effect through them. It releases exactly what it has taken, even
// if Apply failed. So overlapping faults end separately, and after the last one nothing is held.
type ledgers struct {
	// A fault tells the cluster of a change while it holds the lock, so no order overtakes another.
	cuts       ledger[cluster.Link] // exactly these links are cut
	impairing  impairments          // a link has the combined effect of all strikes that name it
	paused     ledger[string]       // a node resumes when its last hold ends
	heldTimers ledger[string]       // nodes whose election timers are stopped, even after a restart
	diskFaults ledger[failedDisk]   // a disk has the combined effect of its entries
	skewed     ledger[string]       // a wall clock is set right when its last hold ends
	loads      loads                // the clients send at the rate of the newest one
	trapped    sync.Map             // the nodes at which a step waits for a call to the disk; only one step can
	// down has the nodes that only the end of their last hold may start. Such a node may still run: an
	// armed failpoint holds it before it crashes.
	down ledger[string]

	// These explain a node's state to other faults and to the run. They send no orders.
	badDisks ledger[string] // nodes that may exit, because their disks are full or broken
	erring   sync.Map       // by node, the *diskErrors that lets it exit once a call has failed
	shutDown ledger[string] // nodes that have exited on request, and whose machines can still lose power
	changing ledger[string] // nodes that a step is adding, removing or upgrading
	busy     activity       // counts a fault from its start until it is undone

	// These outlast the fault that wrote them.
	damaged    damages         // an entry stays until its node starts in spite of it
	restarted  sync.Map        // has the nodes that a fault or the supervisor has started
	exited     sync.Map        // has the nodes that have exited by themselves since their last start
	starts     atomic.Int64    // how often faults have started a node; it only grows
	timersUsed atomic.Bool     // a fault has stopped an election timer
	operations namedOperations // the last operation that the schedule sent under each name
	chosen     chosenNodes     // the nodes that each named step chose last
}

// ledger counts how many faults hold each thing.
type ledger[T comparable] struct {
	mu    sync.Mutex
	count map[T]int
}

// change adds by to the counts. Then it calls act, under the lock, with everything that is held now
// and with the things whose state changed. If act fails, the counts stay changed, because the order
// still has to be carried out.
func (l *ledger[T]) change(things []T, by int, act func(held, changed []T) error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == nil {
		l.count = make(map[T]int)
	}
	var changed []T
	for _, t := range things {
		before := l.count[t] > 0
		l.count[t] += by
		if after := l.count[t] > 0; after != before {
			changed = append(changed, t)
		}
		if l.count[t] <= 0 {
			delete(l.count, t)
		}
	}
	return act(slices.AppendSeq([]T{}, maps.Keys(l.count)), changed)
}

// add adds by to the counts, and sends no order.
func (l *ledger[T]) add(things []T, by int) {
	_ = l.change(things, by, func(_, _ []T) error { return nil })
}

// hold holds some things until release is called.
func (l *ledger[T]) hold(things []T) (release func()) {
	l.add(things, +1)
	return func() { l.add(things, -1) }
}

// free returns those things that no fault holds.
func (l *ledger[T]) free(things []T) []T {
	l.mu.Lock()
	defer l.mu.Unlock()
	var free []T
	for _, t := range things {
		if l.count[t] == 0 {
			free = append(free, t)
		}
	}
	return free
}

// holds reports whether a fault holds the thing.
func (l *ledger[T]) holds(thing T) bool { return len(l.free([]T{thing})) == 0 }
