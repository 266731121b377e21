package objects

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/history"
)

// UniqueIDs judges every key as a generator of ids, which never returns one twice
// (history.Generate). It is always decided: the ids can be given out in any order.
func UniqueIDs(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "generator", parse: parseID, decide: decideIDs,
		start: func(*key) any { return "" },
		step: func(_ *key, state any, o *op) (any, bool) {
			given := unpack(state.(string))
			at, again := slices.BinarySearch(given, o.value)
			if again {
				return state, o.unknown()
			}
			return pack(slices.Insert(given, at, o.value)), true
		},
		showState: showElements,
		describe: func(k *key, o *op) string {
			return fmt.Sprintf("got the id %s from %s", k.show(o.value), checker.ShowKey(k.name))
		},
	}}
}

func parseID(k *key, from *history.Operation, o *op) (keep bool, err error) {
	if from.F != history.Generate {
		return false, fmt.Errorf("a generator of ids supports only generate, not %q", from.F)
	}
	o.changes, o.value = true, k.id(from.Output)
	return from.Outcome == history.OK, nil
}

// decideIDs finds the first id that was returned twice.
func decideIDs(k *key) (reasons []*finding, whole bool) {
	first := make(map[int32]int32)
	for i := range k.ops {
		o := &k.ops[i]
		before, again := first[o.value]
		if !again {
			first[o.value] = int32(i)
			continue
		}
		f := k.pair(checker.DuplicateID, [2]int32{int32(i), before})
		f.Message = fmt.Sprintf("%s, although %s", k.describe(o), k.describe(&k.ops[before]))
		f.Proof = "each id is returned once."
		return []*finding{f}, true
	}
	return nil, true
}
