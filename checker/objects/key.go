package objects

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"schism/checker/nodes"
	"schism/history"
)

// never is the return of an operation with an unknown outcome. It may take effect at any time after
// its call, even after the run.
const never = math.MaxInt64

// none means that there is no such operation.
const none = -1

// op is one operation on one object.
type op struct {
	call, ret int64 // indexes of the events, not times: clocks are coarse, and indexes never tie
	at        int32 // index in history.Operations
	kind      int8  // one of the constants of the object, such as counterAdd
	changes   bool  // it changes the object, or removes a part of it

	value int32   // an element or an owner, as a number; for a read of a set an element that it shows twice, or none
	n     int64   // the sum of a counter, or the amount of an add
	list  []int32 // the elements that a read shows, each once
	text  string  // a string value
	txn   []access
}

// unknown reports whether the operation may never have happened.
func (o *op) unknown() bool { return o.ret == never }

// key is everything that a history records about one object.
type key struct {
	name        string
	h           *history.History
	object      *object
	sources     []int32 // indexes of its operations in the history, in the order of their calls
	ops         []op    // the same operations in normalized form
	unsupported string  // why it cannot be judged at all, or empty
	final       nodes.End

	ids   map[string]int32 // canonical text of a value → its number
	texts []string         // number of a value → its text
	fails []op             // changing operations that failed
	sums  sums             // for a counter: of all adds that may have happened

	registers map[string]int32   // for a group: the name of a register → its number, to encode it only once
	lives     map[int32]*rowLife // for a table, once refuteTable has run: by row
}

func byKey(h *history.History) []*key {
	var keys []*key
	byName := make(map[string]*key)
	for at := range h.Operations {
		name := h.Operations[at].Key
		k := byName[name]
		if k == nil {
			k = &key{name: name}
			byName[name] = k
			keys = append(keys, k)
		}
		k.sources = append(k.sources, int32(at))
	}
	return keys
}

// normalize leaves out failed operations, and reads without an answer. Changes with an unknown
// outcome never return.
func (k *key) normalize() {
	k.ids, k.registers = make(map[string]int32), make(map[string]int32)
	k.ops = make([]op, 0, len(k.sources))
	var o op // shared by all iterations, because its address escapes
	for _, at := range k.sources {
		from := &k.h.Operations[at]
		o = op{call: from.Call, ret: from.Return, at: at}
		if from.Outcome == history.Info {
			o.ret = never
		}
		keep, err := k.object.parse(k, from, &o)
		switch {
		case err != nil:
			k.unsupported = fmt.Sprintf("event %d: %v", from.Call, err)
			return
		case !keep || o.unknown() && !o.changes:
		case from.Outcome == history.Fail:
			if o.changes {
				k.fails = append(k.fails, o)
			}
		default:
			k.ops = append(k.ops, o)
		}
	}
}

// id returns the number of a value. Equal values have equal canonical texts.
func (k *key) id(v history.Value) int32 {
	text := history.Text(v)
	id, known := k.ids[text]
	if !known {
		id = int32(len(k.texts))
		k.ids[text] = id
		k.texts = append(k.texts, text)
	}
	return id
}

// opCalledAt returns the index in ops of the operation that was called at an event, or none.
func (k *key) opCalledAt(event int64) int32 {
	at, there := slices.BinarySearchFunc(k.ops, event, func(o op, event int64) int { return cmp.Compare(o.call, event) })
	if !there {
		return none
	}
	return int32(at)
}

func (k *key) source(o *op) *history.Operation { return &k.h.Operations[o.at] }

// beginning returns the first n operations as they were known when the next one was called: those
// with an answer by then, and those that may have changed the object.
func (k *key) beginning(n int) []op {
	now := int64(never)
	if n < len(k.ops) {
		now = k.ops[n].call
	}
	ops := make([]op, 0, n)
	for _, o := range k.ops[:n] {
		if o.ret >= now {
			o.ret = never
		}
		if o.changes || !o.unknown() {
			ops = append(ops, o)
		}
	}
	return ops
}

// knownAt returns the key as it was known when its operation n was called.
func (k *key) knownAt(n int) *key {
	if n == len(k.ops) {
		return k
	}
	then := *k
	then.ops = k.beginning(n)
	return &then
}

// withoutRepeats returns the key without all operations on the values that several operations of a
// kind have. It is the key itself if there are none.
func (k *key) withoutRepeats(kind int8) *key {
	times := make([]int, len(k.texts))
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == kind {
			times[o.value]++
		}
	}
	if !slices.ContainsFunc(times, func(n int) bool { return n > 1 }) {
		return k
	}
	part := *k
	part.ops = slices.DeleteFunc(slices.Clone(k.ops), func(o op) bool { return o.value != none && times[o.value] > 1 })
	return &part
}

// tighten leaves out unknown operations that no other operation can have observed.
func (k *key) tighten(ops []op) []op {
	if k.object.observed == nil {
		return ops
	}
	return slices.DeleteFunc(slices.Clone(ops), func(o op) bool { return o.unknown() && !k.object.observed(k, &o, ops) })
}
