package workload

import (
	"fmt"
	"math/rand/v2"

	"schism/history"
)

// writtenOnce are registers that keep their first value. If a node loses or replaces the write of
// an ordinary key, the next write soon covers that.
type writtenOnce struct {
	Options
	keys    []string
	pending map[string]bool // the keys whose writes have no answer yet
	refused []string        // the keys whose writes had no effect
}

// instead returns one of these keys as often as WriteOnce says, and otherwise the usual one.
func (w *writtenOnce) instead(r *rand.Rand, usual, f string) (key string) {
	switch {
	case w.WriteOnce == 0 || f == history.CAS || r.IntN(100) >= w.WriteOnce:
		return usual
	case f == history.Read && len(w.keys) == 0:
		return usual
	case f == history.Read:
		return w.keys[r.IntN(len(w.keys))]
	case len(w.refused) > 0: // where only the leader serves, most keys would else stay empty
		key, w.refused = w.refused[0], w.refused[1:]
	default:
		key = w.name(fmt.Sprintf("once%d", len(w.keys)+1))
		w.keys = append(w.keys, key)
	}
	if w.pending == nil {
		w.pending = make(map[string]bool)
	}
	w.pending[key] = true
	return key
}

func (w *writtenOnce) done(op Op, a Answer) {
	if op.F != history.Write || !w.pending[op.Key] {
		return
	}
	if delete(w.pending, op.Key); a.Kind == history.Fail {
		w.refused = append(w.refused, op.Key)
	}
}
