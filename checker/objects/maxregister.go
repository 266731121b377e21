package objects

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/history"
)

// The operations on a max-register.
const (
	maxRead int8 = iota
	maxWrite
)

// MaxRegister judges every key as a whole number that only grows, such as a watermark or an epoch.
// A write (history.Write) of a smaller number changes nothing, and a read (history.Read) shows the
// greatest number that was written, or nil. It is always decided in O(n log n).
func MaxRegister(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "max-register", parse: parseMax, decide: decideMax,
		start: func(*key) any { return int64(math.MinInt64) },
		step: func(_ *key, state any, o *op) (any, bool) {
			held := state.(int64)
			if o.kind == maxWrite {
				return max(held, o.n), true
			}
			return held, held == o.n
		},
		showState: func(_ *key, state any) string { return showMax(state.(int64)) },
		describe: func(k *key, o *op) string {
			if o.kind == maxWrite {
				return fmt.Sprintf("wrote %s = %d", checker.ShowKey(k.name), o.n)
			}
			return fmt.Sprintf("read %s = %s", checker.ShowKey(k.name), showMax(o.n))
		},
	}}
}

func showMax(n int64) string {
	if n == math.MinInt64 {
		return "nil"
	}
	return fmt.Sprint(n)
}

func parseMax(k *key, from *history.Operation, o *op) (keep bool, err error) {
	value := from.Input
	switch from.F {
	case history.Write:
		o.kind, o.changes = maxWrite, true
	case history.Read:
		o.kind, o.n, value = maxRead, math.MinInt64, from.Output
		if from.Outcome != history.OK || history.IsNil(value) {
			return from.Outcome == history.OK, nil
		}
	default:
		return false, fmt.Errorf("a max-register supports only read and write, not %q", from.F)
	}
	o.n, err = wholeNumber(value)
	o.value = k.id(value)
	return true, err
}

// decideMax is the near-linear check of a max-register.
//
// Theorem: the earliest moment for a read of v is when both the read and some write of v have been
// called. The history is linearizable iff for each read this moment comes before its return, and no
// operation that wrote or showed more than v had returned by then.
//
// Both conditions are necessary. They are sufficient: let each read take effect at its moment or,
// if that is later, at the moment of a read of less. That is still before its return, because a
// read of more had not returned by the moment of a read of less. Each write takes effect when it
// returns. Only the first write of a value that was read must take effect before that read.
//
// Examples for the conditions: a read of 1 without any write; write 2 [0,1], then a read of nil;
// and read 1 [0,9] with write 2 [1,2] and write 1 [3,4], where 2 was there before the write of 1
// was called.
func decideMax(k *key) (reasons []*finding, whole bool) {
	first := make(map[int64]int32)   // value → the write of it that was called first
	returned := make([]int32, 0, 10) // operations in the order of their returns
	for i := range k.ops {
		o := &k.ops[i]
		if _, known := first[o.n]; o.kind == maxWrite && !known {
			first[o.n] = int32(i)
		}
		if !o.unknown() {
			returned = append(returned, int32(i))
		}
	}
	slices.SortFunc(returned, func(a, b int32) int { return cmp.Compare(k.ops[a].ret, k.ops[b].ret) })
	greatest := make([]int32, len(returned)) // for each place, the operation up to there with the greatest number
	for i, at := range returned {
		greatest[i] = at
		if i > 0 && k.ops[greatest[i-1]].n >= k.ops[at].n {
			greatest[i] = greatest[i-1]
		}
	}
	for i := range k.ops {
		read := &k.ops[i]
		if read.kind != maxRead {
			continue
		}
		moment, write := read.call, int32(none)
		if read.n != math.MinInt64 {
			w, written := first[read.n]
			if !written || k.ops[w].call > read.ret {
				f := &finding{Focus: k.source(read)}
				var later *op
				if written {
					later = &k.ops[w]
				}
				k.unwritten(f, read, access{value: read.value}, later)
				return []*finding{f}, true
			}
			if k.ops[w].call > moment {
				moment, write = k.ops[w].call, w
			}
		}
		by, _ := slices.BinarySearchFunc(returned, moment,
			func(at int32, event int64) int { return cmp.Compare(k.ops[at].ret, event) })
		if by > 0 && k.ops[greatest[by-1]].n > read.n {
			return []*finding{belowMax(k, int32(i), greatest[by-1], write)}, true
		}
	}
	return nil, true
}

// belowMax returns the finding of a read that shows less than an earlier operation wrote or showed.
// If the write of the value that it shows was called during the read, it is part of the proof.
func belowMax(k *key, read, more, write int32) *finding {
	f := k.pair(checker.StaleRead, [2]int32{read, more})
	f.Message = fmt.Sprintf("%s, although %s", k.describe(&k.ops[read]), k.describe(&k.ops[more]))
	if k.ops[more].kind == maxRead {
		f.Name = checker.Reordered
	}
	if write != none {
		f.Ops = append(f.Ops, k.source(&k.ops[write]))
		f.Message += ", before " + checker.ShowWrite(f.Ops[2]) + " began"
	}
	f.Proof = "a max-register never shows less than an earlier write or read."
	return f
}
