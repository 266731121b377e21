package objects

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// The operations on a set.
const (
	setRead int8 = iota
	setAdd
)

// Set judges every key as a set that only grows, with add (history.Add; also history.Append, for a
// list whose order does not matter) and read (history.Read), which returns all elements.
//
// Layers decide every set, in a time linear in the size of the history and its lists.
func Set(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "set", parse: parseSet, decide: decideSet, checkFinal: checkFinalSet,
		observed:  observedInSet,
		start:     func(*key) any { return "" },
		step:      stepSet,
		showState: showElements,
		describe: func(k *key, o *op) string {
			if o.kind == setAdd {
				return fmt.Sprintf("added %s to %s", k.show(o.value), checker.ShowKey(k.name))
			}
			return fmt.Sprintf("read %s = %s", checker.ShowKey(k.name), setKey{k}.showSet(o.list))
		},
	}}
}

// setKey has the methods that only sets need.
type setKey struct{ *key }

func parseSet(k *key, from *history.Operation, o *op) (bool, error) {
	switch from.F {
	case history.Add, history.Append:
		o.kind, o.changes, o.value = setAdd, true, k.id(from.Input)
		return true, nil
	case history.Read:
		if from.Outcome != history.OK {
			return false, nil
		}
		list, twice, err := setKey{k}.elements(from.Output)
		o.list, o.text, o.value = list, pack(list), twice
		if twice != none {
			o.text = "not a set"
		}
		return true, err
	}
	return false, fmt.Errorf("a set supports only add and read, not %q", from.F)
}

// elements returns the elements of a list as sorted numbers without repetitions, and an element
// that appears twice, or none.
func (k setKey) elements(v history.Value) (list []int32, twice int32, err error) {
	var all []json.RawMessage
	if !history.IsNil(v) {
		if err := json.Unmarshal(v, &all); err != nil {
			return nil, none, fmt.Errorf("%s is not a list of elements", checker.ShowValue(v))
		}
	}
	list, twice = make([]int32, 0, len(all)), none
	for _, element := range all {
		list = append(list, k.id(history.Value(element)))
	}
	slices.Sort(list)
	for i := 1; i < len(list); i++ {
		if list[i] == list[i-1] {
			twice = list[i]
		}
	}
	return slices.Compact(list), twice, nil
}

func (k setKey) showSet(list []int32) string {
	const most = 8
	var words []string
	for _, v := range list[max(0, len(list)-most):] {
		words = append(words, k.show(v))
	}
	text := "{" + strings.Join(words, ", ") + "}"
	if len(list) > most {
		text = fmt.Sprintf("{…, %s (%d elements)", text[1:], len(list))
	}
	return text
}

// observedInSet reports whether a read showed the element.
func observedInSet(_ *key, unknown *op, among []op) bool {
	return slices.ContainsFunc(among, func(o op) bool { return o.kind == setRead && o.shows(unknown.value) })
}

// stepSet keeps the elements sorted, so that equal sets have equal texts.
func stepSet(_ *key, state any, o *op) (any, bool) {
	held := state.(string)
	if o.kind == setRead {
		return held, held == o.text
	}
	list := unpack(held)
	at, there := slices.BinarySearch(list, o.value)
	if there {
		return held, true
	}
	return pack(slices.Insert(list, at, o.value)), true
}

// pack encodes numbers as a text, which can be compared and hashed.
func pack(list []int32) string {
	b := make([]byte, 0, 4*len(list))
	for _, v := range list {
		b = append(b, byte(v>>24), byte(v>>16), byte(v>>8), byte(v))
	}
	return string(b)
}

func unpack(s string) []int32 {
	list := make([]int32, len(s)/4)
	for i := range list {
		list[i] = int32(s[4*i])<<24 | int32(s[4*i+1])<<16 | int32(s[4*i+2])<<8 | int32(s[4*i+3])
	}
	return list
}

// decideSet is the near-linear check of a set.
//
// Theorem: the history is linearizable iff
//
//   - every element that a read shows may have been added, and appears in it once;
//   - of any two reads, one shows all elements of the other. So the reads form a chain, and the
//     elements that a read shows beyond the previous one form a layer of adds between the two;
//   - no operation returned before an operation at an earlier place in this order was called: the
//     reads of the empty set, the adds of the first layer, the reads that show exactly these, and
//     so on, and last the adds that were acknowledged and never shown.
//
// The order of the places is forced. Within one place, operations can follow the order of their
// calls. An add without an answer counts if a read shows its element, but it has no return of its
// own. Otherwise it is free.
//
// Several adds of one element count as one, with the first of their calls and the first of their
// returns. The element can appear at any moment between the two, and at no other: the add that was
// called first is open then, and the others can follow it without an effect.
//
// Sources: the set-full checker of Jepsen only checks the second half of the third condition; the
// chain is that of Emmi and Enea for collections (Sound, complete and tractable linearizability
// monitoring, POPL 2018).
//
// Examples for the conditions: a read of {1} without an add of it; reads of {1} and {2} while both
// adds are open; and add 1 [0,1], add 2 [2,3], with a read of {2} [0,9]: the chain has only one
// read, and each pair of the three operations has an order.
func decideSet(k *key) (reasons []*finding, whole bool) {
	l := newLayers(k)
	if l.violation != nil {
		return l.withLoss(l.violation), true
	}
	return l.sweep(), true
}

// layers holds the order of the reads and elements of a set.
type layers struct {
	key       setKey
	writer    []int32 // by element: the add of it that was called first, or none
	acked     []int32 // by element: the add of it that returned first, or none
	layer     []int32 // by element, from 1 on; 0: no read shows it
	reads     []int32 // in the order of the chain
	place     []int32 // for each of these reads: the last layer that it shows
	lastSeen  []int64 // by element: the last call of a read that shows it
	violation *finding
}

func newLayers(k *key) *layers {
	n := len(k.texts)
	l := &layers{key: setKey{k}, writer: slices.Repeat([]int32{none}, n), acked: slices.Repeat([]int32{none}, n),
		layer: make([]int32, n), lastSeen: slices.Repeat([]int64{none}, n)}
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == setAdd {
			l.acked[o.value] = l.key.earlier(l.acked[o.value], int32(i))
			if l.writer[o.value] == none {
				l.writer[o.value] = int32(i)
			}
		} else {
			l.reads = append(l.reads, int32(i))
		}
	}
	slices.SortStableFunc(l.reads, func(a, b int32) int { return cmp.Compare(len(k.ops[a].list), len(k.ops[b].list)) })
	for _, r := range l.reads {
		for _, v := range k.ops[r].list {
			l.lastSeen[v] = max(l.lastSeen[v], k.ops[r].call)
		}
	}
	before := int32(none)
	for _, r := range l.reads {
		l.violation = l.addRead(before, r)
		if l.violation != nil {
			return l
		}
		before = r
	}
	return l
}

// addRead finds the place of a read, after one that shows no more elements than it.
func (l *layers) addRead(before, r int32) *finding {
	k := l.key
	list := k.ops[r].list
	if twice := k.ops[r].value; twice != none {
		return k.shownTwice(k.source(&k.ops[r]), k.describe(&k.ops[r]), twice)
	}
	known := 0
	for _, v := range list {
		if l.writer[v] == none {
			return k.neverAdded(k.source(&k.ops[r]), k.describe(&k.ops[r]), v)
		}
		if l.layer[v] != 0 {
			known++
		}
	}
	depth, size := int32(0), 0
	if before != none {
		depth, size = l.place[len(l.place)-1], len(k.ops[before].list)
	}
	if known < size {
		return l.branch(before, r)
	}
	if len(list) > size {
		depth++
	}
	for _, v := range list {
		if l.layer[v] == 0 {
			l.layer[v] = depth
		}
	}
	l.place = append(l.place, depth)
	return nil
}

// inOrder returns the operations with their places. Reads whose last layer is d have place 2d, and
// the adds of layer d have place 2d-1. Adds that were acknowledged but never shown come last.
func (l *layers) inOrder() []placed {
	var all []placed
	last := int32(0)
	for i, r := range l.reads {
		last = l.place[i]
		all = append(all, placed{2 * last, r})
	}
	for v, w := range l.writer {
		switch {
		case w == none:
		case l.layer[v] != 0:
			all = append(all, placed{2*l.layer[v] - 1, w})
		case !l.key.ops[l.acked[v]].unknown():
			all = append(all, placed{2*last + 1, w})
		}
	}
	slices.SortFunc(all, func(a, b placed) int { return cmp.Compare(a.place, b.place) })
	return all
}

type placed struct{ place, op int32 }

// sweep goes through the order from its end, and looks for operations that were called after an
// operation at a later place had returned.
func (l *layers) sweep() []*finding {
	k := l.key
	all := l.inOrder()
	var w violations
	add, read := int32(none), int32(none) // at later places: the add and the read that returned first
	for end := len(all); end > 0; {
		begin := end
		for begin > 0 && all[begin-1].place == all[end-1].place {
			begin--
		}
		for _, p := range all[begin:end] {
			w.compare(k, p.op, add, read)
		}
		for _, p := range all[begin:end] {
			if o := &k.ops[p.op]; o.kind == setAdd {
				add = k.earlier(add, l.acked[o.value])
			} else {
				read = k.earlier(read, p.op)
			}
		}
		end = begin
	}
	return l.findings(w)
}

// earlier returns the operation that returned first. Either may be none.
func (k setKey) earlier(a, b int32) int32 {
	if a == none || b != none && k.ops[b].ret < k.ops[a].ret {
		return b
	}
	return a
}

// violations are pairs: an operation, and one at a later place that had returned before the first
// was called.
type violations struct {
	missing   [][2]int32 // a read, and an add that it should show
	back      [][2]int32 // a read, and an earlier read that showed more
	early     [][2]int32 // an add, and a read that had shown its element
	overtaken [][2]int32 // an add, and an older one that is missing in a read of the first
}

func (w *violations) compare(k setKey, op, add, read int32) {
	before := func(other int32) bool { return other != none && k.ops[other].ret < k.ops[op].call }
	isAdd := k.ops[op].kind == setAdd
	switch {
	case !isAdd && before(add):
		w.missing = append(w.missing, [2]int32{op, add})
	case !isAdd && before(read):
		w.back = append(w.back, [2]int32{op, read})
	case isAdd && before(read):
		w.early = append(w.early, [2]int32{op, read})
	case isAdd && before(add):
		w.overtaken = append(w.overtaken, [2]int32{op, add})
	}
}
