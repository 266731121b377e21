package txn

import (
	"bytes"
	"cmp"
	"slices"

	"schism/history"
)

// A proof is a set of transactions that breaks a level by itself. What they read from other
// transactions does not count, so the proof must name each writer that it needs. If others wrote
// the same value as one of its transactions, a read may have seen these instead. They stay, but
// their outcome and their client are unknown.
//
// Leaving out a transaction and what was read from it only removes dependencies. So if the rest is
// invalid, the whole history is.

// subhistory returns the history of a proof. The transactions must be sorted.
func (r *record) subhistory(txns []int32) *history.History {
	h := &history.History{Header: history.Header{Initial: r.initial}}
	for steps := r.excerpt(txns); len(steps) > 0; {
		t := r.steps[steps[0]].txn
		var all []history.Access
		for ; len(steps) > 0 && r.steps[steps[0]].txn == t; steps = steps[1:] {
			s := r.steps[steps[0]]
			a := history.Access{Kind: s.action, Register: r.keys[s.key], Value: r.value(steps[0])}
			if s.action == reads && r.writeAction == appends {
				a.Value = slices.Concat([]byte("["), bytes.Join(r.shownOf(txns, steps[0]), []byte(",")), []byte("]"))
			}
			all = append(all, a)
		}
		o := r.ops[t]
		o.Input = history.JoinTxn(all)
		o.Output = o.Input
		if _, given := slices.BinarySearch(txns, t); !given {
			o.Outcome, o.Output, o.Process = history.Info, nil, history.Process(-1-t)
		}
		h.Operations = append(h.Operations, o)
	}
	return h
}

// excerpt returns the steps that count in a proof, in order.
func (r *record) excerpt(txns []int32) (steps []int32) {
	var others []int32
	met := make(map[version]bool)
	for _, t := range txns {
		for s := r.firstStep[t]; s < r.firstStep[t+1]; s++ {
			k := r.steps[s].key
			if r.steps[s].action != reads {
				steps = append(steps, s)
				continue
			}
			shown := r.shownOf(txns, s)
			if shown != nil {
				steps = append(steps, s)
			}
			for _, v := range shown {
				if !met[version{k, string(v)}] {
					met[version{k, string(v)}] = true
					others = append(others, r.writersOfValue(k, v)...)
				}
			}
		}
	}
	for _, t := range r.unlessFailed(others) {
		for s := r.firstStep[t]; s < r.firstStep[t+1]; s++ {
			if r.steps[s].action != reads {
				steps = append(steps, s)
			}
		}
	}
	slices.Sort(steps)
	return slices.Compact(steps)
}

// shownOf returns the values of a read that count in a proof. It is nil if the read does not count.
func (r *record) shownOf(txns []int32, read int32) [][]byte {
	k, all := r.steps[read].key, r.shown(read)
	if r.showsInitial(read) {
		return all
	}
	all = slices.DeleteFunc(all, func(v []byte) bool {
		return !slices.ContainsFunc(r.writersOfValue(k, v), func(t int32) bool {
			_, given := slices.BinarySearch(txns, t)
			return given
		})
	})
	if len(all) == 0 && r.writeAction != appends {
		return nil
	}
	return all
}

// shown returns the value that a read shows, or the elements of its list. It is nil if a list is
// malformed.
func (r *record) shown(read int32) [][]byte {
	v, all := r.value(read), [][]byte{}
	if r.writeAction != appends {
		return append(all, v)
	}
	if eachElement(v, func(from, to int) { all = append(all, v[from:to]) }) != nil {
		return nil
	}
	return all
}

// showsInitial reports whether a read shows the initial value of a register.
func (r *record) showsInitial(read int32) bool {
	return r.writeAction != appends && bytes.Equal(r.value(read), r.initial.Of(r.keys[r.steps[read].key]))
}

// writerOfVersion returns the transaction that wrote the value or the last element of a read, if
// there is one. Of several, it prefers those that did not fail, and then the nearest.
func (r *record) writerOfVersion(read int32) []int32 {
	shown, reader := r.shown(read), r.steps[read].txn
	if len(shown) == 0 || r.showsInitial(read) {
		return nil
	}
	all := r.writersOfValue(r.steps[read].key, shown[len(shown)-1])
	if len(all) == 0 {
		return nil
	}
	distance := func(t int32) int {
		if r.failed(t) {
			return len(r.ops)
		}
		return int(max(t-reader, reader-t))
	}
	return []int32{slices.MinFunc(all, func(t, u int32) int { return cmp.Compare(distance(t), distance(u)) })}
}

// writersOfValue returns the transactions that asked to write a value to a key. It indexes a key
// when it is first needed, so only one goroutine may call it.
func (r *record) writersOfValue(k int32, v []byte) []int32 {
	if r.writersByValue[k] == nil {
		all := make(map[string][]int32)
		for _, s := range r.stepsOn(k) {
			if r.steps[s].action != reads {
				all[string(r.value(s))] = append(all[string(r.value(s))], r.steps[s].txn)
			}
		}
		r.writersByValue[k] = all
	}
	return r.writersByValue[k][string(v)]
}
