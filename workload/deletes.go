package workload

import (
	"fmt"
	"math/rand/v2"

	"schism/history"
)

// deletes generates keys that are written once and deleted once. A read of nil then has only two
// explanations, which keeps the check fast. A fourth of the reads go to any key of the past. A
// fourth of the keys are never deleted, because a delete hides that a key was lost.
type deletes struct {
	keyed
	Options
	values  uniqueValues
	all     []string // keys that were written
	written []string // keys whose write has ended, and that no delete has
}

func newDeletes(o Options) Generator {
	return &deletes{keyed: newKeyed(o, history.Read, history.Write, history.Delete), Options: o}
}

func (g *deletes) Next(r *rand.Rand) Op {
	switch key, f := g.draw(r); {
	case f == history.Write:
		g.all = append(g.all, g.name(fmt.Sprintf("d%d", len(g.all)+1)))
		return Op{F: f, Key: g.all[len(g.all)-1], Value: g.values.value()}
	case f == history.Delete && len(g.written) > 0:
		key, g.written = g.written[0], g.written[1:]
		return Op{F: f, Key: key}
	case len(g.all) == 0 || g.Mix[history.Read] == 0:
		return Op{F: f, Key: key} // it is never written
	case r.IntN(4) == 0:
		return readKey(g.all[r.IntN(len(g.all))])
	}
	// A recent write, or a recent delete.
	near := len(g.all) - r.IntN(2)*len(g.written) - 1 - r.IntN(g.Options.Keys)
	return readKey(g.all[max(near, 0)])
}

func (g *deletes) Done(op Op, a Answer) {
	failed := a.Kind == history.Fail
	n, _ := history.Whole(op.Value) // a write has one
	if op.F == history.Write && !failed && n%4 != 0 || op.F == history.Delete && failed {
		g.written = append(g.written, op.Key)
	}
}

func (g *deletes) Keys() []string { return append(g.keys[:len(g.keys):len(g.keys)], g.all...) }
