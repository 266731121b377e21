package workload

import (
	"math/rand/v2"
	"slices"

	"schism/history"
)

// Register generates reads, writes and compare-and-set. All written values are unique in a run,
// even those of failed writes. This makes the checks near-linear, and proves dirty reads.
type Register struct {
	keyed
	values  uniqueValues
	current map[string]history.Value // the last known values, so that some cas succeed
	once    writtenOnce
}

// NewRegister returns the generator. Values start at 1.
func NewRegister(o Options) Generator {
	return &Register{keyed: newKeyed(o, history.Read, history.Write, history.CAS),
		current: make(map[string]history.Value), once: writtenOnce{Options: o}}
}

// Next picks a key, then an operation by its share.
func (g *Register) Next(r *rand.Rand) Op {
	key, f := g.draw(r)
	key = g.once.instead(r, key, f)
	switch f {
	case history.Read:
		return readKey(key)
	case history.Write:
		return Op{F: f, Key: key, Value: g.values.value()}
	}
	return Op{F: f, Key: key, Value: history.Pair(g.current[key], g.values.value())}
}

// Keys returns the usual keys, and those that were written once.
func (g *Register) Keys() []string { return slices.Concat(g.keys, g.once.keys) }

// Done remembers the latest value of the key that an answer showed.
func (g *Register) Done(op Op, a Answer) {
	g.once.done(op, a)
	switch {
	case a.Found != nil:
		g.current[op.Key] = a.Found
	case a.Kind != history.OK:
	case op.F == history.Read:
		g.current[op.Key] = a.Value
	case op.F == history.Write:
		g.current[op.Key] = op.Value
	case op.F == history.CAS:
		if _, to, err := history.SplitPair(op.Value); err == nil {
			g.current[op.Key] = to
		}
	}
}
