package workload

import (
	"math/rand/v2"
	"slices"

	"schism/history"
)

// Mutex generates acquires and releases of locks. Each acquire uses a new owner name, and the
// release repeats it, which makes the check near-linear. Any client may release a lock, because the
// lock only looks at the name.
type Mutex struct {
	keyed
	names uniqueValues
	locks map[string]*lock
}

// lock is the state of one key, as far as answers show it.
type lock struct {
	owners []history.Value // that hold the lock, or may hold it, in the order in which they release it
	asked  map[string]bool // owners with a pending operation
}

// NewMutex returns the generator. The names of owners are numbers from 1 on.
func NewMutex(o Options) Generator {
	g := &Mutex{keyed: newKeyed(o, history.Acquire, history.Release), locks: make(map[string]*lock)}
	for _, key := range g.keys {
		g.locks[key] = &lock{asked: make(map[string]bool)}
	}
	return g
}

// Next picks a key, then an operation by its share. If no owner of the lock is known, there is
// nothing to release, and Next acquires it.
func (g *Mutex) Next(r *rand.Rand) Op {
	key, f := g.draw(r)
	l := g.locks[key]
	owner := history.Value(nil)
	if f == history.Release && len(l.owners) > 0 {
		owner, l.owners = l.owners[0], l.owners[1:]
	} else {
		f, owner = history.Acquire, g.names.value()
	}
	l.asked[string(owner)] = true
	return Op{F: f, Key: key, Value: owner}
}

// Rest returns an acquire by a new owner. At the end of a run it shows whether the lock is held.
func (g *Mutex) Rest(key string) Op { return Op{F: history.Acquire, Key: key, Value: g.names.value()} }

// Done remembers the owner of the lock. Possible owners are remembered too, because the lock would
// stay blocked forever without their release. If a rejected acquire returned an owner, it is
// released next.
func (g *Mutex) Done(op Op, a Answer) {
	l := g.locks[op.Key]
	if l == nil {
		return // not an owner of this generator
	}
	delete(l.asked, string(op.Value))
	refused := a.Kind == history.Fail
	switch {
	case op.F == history.Acquire && !refused, op.F == history.Release && a.Kind != history.OK &&
		a.Error != history.Mismatch:
		l.owners = append(l.owners, op.Value)
	case op.F == history.Acquire && !history.IsNil(a.Found) && !l.asked[string(a.Found)]:
		others := slices.DeleteFunc(l.owners, func(o history.Value) bool { return string(o) == string(a.Found) })
		l.owners = slices.Insert(others, 0, a.Found)
	}
}
