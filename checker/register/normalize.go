package register

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"schism/checker/search"
	"schism/history"
)

// kind is the effect of an operation on a register.
type kind uint8

const (
	read      kind = iota // the value was from
	write                 // the value became to
	cas                   // the value was from and became to, in one step
	mismatch              // a failed cas that reports what it found: the value was from, and not to
	notFrom               // a failed cas that does not report what it found: the value was not from
	extension             // the text with the number to was added to the end of the value; see TextSearch
)

// never is the return of an operation with an unknown outcome. It may take effect at any time after
// its call, even after the run.
const never = math.MaxInt64

// none means that there is no such operation.
const none = -1

// initial is the number of the value that a key holds before its first write. The value is nil,
// unless the history states another one.
const initial = 0

// op is one operation on one key, reduced to the facts that matter for a register. Values are
// numbered; a number stands for the text in the history.
type op struct {
	call, ret int64 // indexes of the events, not times: clocks are coarse, and indexes never tie
	from, to  int32
	at        int32 // index in history.Operations
	kind      kind
}

// unknown reports whether the operation may never have happened.
func (o *op) unknown() bool { return o.ret == never }

// shows returns the value that the operation saw in the register, if it saw one.
func (o *op) shows() (value int32, ok bool) {
	return o.from, o.kind == read || o.kind == cas || o.kind == mismatch
}

// writes reports whether the operation changes the value.
func (o *op) writes() bool { return o.kind == write || o.kind == cas }

// leaves returns the value that the register holds after the operation.
func (o *op) leaves() int32 {
	if o.writes() {
		return o.to
	}
	return o.from
}

// key is everything that a history records about one key.
type key struct {
	name   string
	h      *history.History
	ops    []op             // in the order of their calls
	values int              // number of values: they are 0 to values-1
	failed map[int32]int32  // value → its first failed write, as index in history.Operations
	ids    map[string]int32 // canonical text of a value → its number
	total  int              // number of operations in the history, including those left out of ops

	unique         bool   // no value may have been written twice, and no write may have written the initial value
	exact          bool   // no result only excludes a value
	unsupported    string // why the key cannot be judged at all, or empty
	decidableUntil int64  // the event before which the key is unique, exact and supported
	cut            bool   // ops are only the beginning of the key
}

// split groups the operations of a history by key, in the form that the model of a register needs.
// The keys are in the order of their first operations.
//
// Failed writes are left out because they changed nothing, and reads without an answer because they
// show nothing. A failed cas that found another value stays, because it is a read.
func split(h *history.History) []*key {
	var all []*splitter
	byName := make(map[string]*splitter)
	for at := range h.Operations {
		name := h.Operations[at].Key
		s := byName[name]
		if s == nil {
			s = newSplitter(name, h.Header.Initial.Of(name))
			byName[name] = s
			all = append(all, s)
		}
		s.at = append(s.at, int32(at))
	}
	search.Each(&search.Pool{}, all, func(s *splitter) { s.split(h) })
	keys := make([]*key, len(all))
	for i, s := range all {
		keys[i] = s.key
	}
	return keys
}

type splitter struct {
	*key
	first   history.Value // the value before the first write
	at      []int32       // its operations, as indexes in history.Operations
	written []uint8       // value → number of operations that may have written it; 2 means 2 or more
}

func newSplitter(name string, first history.Value) *splitter {
	return &splitter{
		first: first,
		key: &key{
			name: name, exact: true, decidableUntil: never,
			failed: make(map[int32]int32), ids: map[string]int32{string(first): initial},
		},
		written: []uint8{initial: 1}, // it is there from the start, so any write of it is the second one
	}
}

func (s *splitter) split(h *history.History) {
	s.h = h
	s.ops = make([]op, 0, len(s.at))
	if len(s.at) > 100 {
		s.ids = make(map[string]int32, len(s.at)/2) // about half of the operations are writes
		s.ids[string(s.first)] = initial
	}
	for _, at := range s.at {
		s.add(&h.Operations[at], at)
	}
	s.finish()
}

func (s *splitter) add(o *history.Operation, at int32) {
	s.total++
	n := op{call: o.Call, ret: o.Return, at: at}
	if o.Outcome == history.Info {
		n.ret = never
	}
	switch o.F {
	case history.Read:
		if o.Outcome != history.OK {
			return
		}
		n.kind, n.from = read, s.id(o.Output)
	case history.Write, history.Delete:
		n.kind, n.to = write, s.id(o.Input)
	case history.CAS:
		from, to, err := history.SplitPair(o.Input)
		if err != nil {
			s.unsupported = fmt.Sprintf("the cas invoked by event %d: %v", o.Call, err)
			s.decidableUntil = min(s.decidableUntil, o.Call)
			return
		}
		n.kind, n.from, n.to = cas, s.id(from), s.id(to)
	default:
		s.unsupported = fmt.Sprintf("event %d invokes %q: a register supports only read, write and cas", o.Call, o.F)
		s.decidableUntil = min(s.decidableUntil, o.Call)
		return
	}
	if o.Outcome == history.Fail {
		s.fail(o, n)
		return
	}
	if n.writes() {
		if s.written[n.to] > 0 {
			s.decidableUntil = min(s.decidableUntil, o.Call)
		}
		s.written[n.to] = min(s.written[n.to]+1, 2)
	}
	s.ops = append(s.ops, n)
}

// fail records the facts that a failed operation proves: a value that must never be seen, and the
// value that a cas found.
func (s *splitter) fail(o *history.Operation, n op) {
	if _, known := s.failed[n.to]; !known {
		s.failed[n.to] = n.at
	}
	if o.F != history.CAS || o.Error != history.Mismatch {
		return
	}
	if len(o.Found()) > 0 {
		n.kind, n.from, n.to = mismatch, s.id(o.Found()), n.from
	} else {
		n.kind, s.exact, s.decidableUntil = notFrom, false, min(s.decidableUntil, o.Return)
	}
	s.ops = append(s.ops, n)
}

// id returns the number of a value. Equal values have equal canonical texts.
func (s *splitter) id(v history.Value) int32 {
	v = history.Canonical(v)
	id, known := s.ids[string(v)]
	if !known {
		id = int32(len(s.written))
		s.ids[string(v)] = id
		s.written = append(s.written, 0)
	}
	return id
}

func (s *splitter) finish() {
	s.values = len(s.written)
	s.unique = slices.Max(s.written) <= 1
}

// beginning returns the first n operations as they were known by the event now, which is the call
// of the next one. It contains all of their writes, and the other operations that had returned by
// then.
func (k *key) beginning(n int) (ats []int32, now int64) {
	now = never
	if n < len(k.ops) {
		now = k.ops[n].call
	}
	return k.knownBy(n, now), now
}

// knownBy returns, from the first n operations, all writes and the other operations that returned
// before the event now.
func (k *key) knownBy(n int, now int64) []int32 {
	ats := make([]int32, 0, n)
	for i := range k.ops[:n] {
		if o := &k.ops[i]; o.writes() || o.ret < now {
			ats = append(ats, int32(i))
		}
	}
	return ats
}

// decidablePart returns the beginning of the key that zones can decide. Later operations cannot
// undo an anomaly in it.
func (k *key) decidablePart() *key {
	n := sort.Search(len(k.ops), func(i int) bool { return k.ops[i].call >= k.decidableUntil })
	sub := k.restrict(k.knownBy(n, k.decidableUntil), k.decidableUntil)
	sub.unique, sub.exact, sub.decidableUntil, sub.cut = true, true, never, true
	sub.failed, sub.ids, sub.total = k.failed, k.ids, k.total
	return sub
}

// restrict returns the key with some of its operations, as they were known by the event now. If an
// operation had not returned by then, its outcome is unknown.
func (k *key) restrict(ats []int32, now int64) *key {
	sub := &key{name: k.name, h: k.h, values: k.values, unique: k.unique, exact: k.exact, ops: make([]op, len(ats))}
	for i, at := range ats {
		sub.ops[i] = k.ops[at]
		if sub.ops[i].ret >= now {
			sub.ops[i].ret = never
		}
	}
	return sub
}

func (k *key) source(at int32) *history.Operation { return &k.h.Operations[k.ops[at].at] }
