package register

import (
	"slices"
	"sort"

	"schism/checker"
	"schism/history"
)

// comeback is a value that was seen, replaced, and seen again. Each of these three operations ended
// before the next one began, and the only write of the value was still open when it was replaced.
// So this write may have taken effect twice. A cas from the value is both seen and replaced.
type comeback struct {
	write, seen, replaced, again int32

	// The first return and the last call of the operations that saw the value after it was replaced.
	from, to int64
}

// comebacks returns the values whose return a second effect of their write explains. It needs a key
// with unique values.
//
// A copy that lags behind brings a value back too. But then other operations see newer values in
// between or afterwards, which no single write explains.
func (s *valueChains) comebacks() map[int32]*comeback {
	k := s.key
	lastSeen := make([]int32, k.values)
	for i := range k.ops {
		if v, ok := k.ops[i].shows(); ok && !k.ops[i].unknown() {
			lastSeen[v] = int32(i)
		}
	}
	all := make(map[int32]*comeback)
	for v, w := range s.writer {
		if w == none || k.ops[w].kind != write {
			continue // a cas needs its old value again
		}
		if c := s.findComeback(w, lastSeen[v], false); c != nil {
			all[int32(v)] = c
		}
	}
	// since is the event by which the value that an operation left was there, or was there again.
	since := func(o *op) int64 {
		switch c := all[o.leaves()]; {
		case o.unknown():
			return never
		case c != nil && o.call > k.ops[c.replaced].ret:
			return c.from
		}
		return s.provenAt[o.leaves()]
	}
	oldest := make([]int64, len(k.ops)+1) // the least since of each operation and all later ones
	oldest[len(k.ops)] = never
	for i := len(k.ops) - 1; i >= 0; i-- {
		oldest[i] = min(oldest[i+1], since(&k.ops[i]))
	}
	explained := make(map[int32]*comeback)
	for v, c := range all {
		between := k.ops[min(k.calledAfter(min(c.from, k.ops[c.write].ret)), int(lastSeen[v])):lastSeen[v]]
		if oldest[lastSeen[v]+1] > c.to &&
			!slices.ContainsFunc(between, func(o op) bool { return o.leaves() != v && since(&o) < c.to }) {
			explained[v] = c
		}
	}
	return explained
}

// calledAfter returns the first operation that was called after an event.
func (k *key) calledAfter(event int64) int {
	return sort.Search(len(k.ops), func(i int) bool { return k.ops[i].call > event })
}

// findComeback looks for the comeback of the value of a write, up to the operation last. With
// oneNode, the same node must have shown the value, another one, and the value again.
// A value without a write, such as the first one, replaces nothing: it shows a copy that lags.
func (s *valueChains) findComeback(write, last int32, oneNode bool) (found *comeback) {
	k := s.key
	w := &k.ops[write]
	byNode := make(map[string]*comeback)
	replacedInTime := false
	for at := write + 1; at <= last && (replacedInTime || k.ops[at].call < w.ret); at++ {
		o, node := &k.ops[at], ""
		v, shows := o.shows()
		if oneNode {
			node = k.source(at).Node
		}
		if o.unknown() || oneNode && (node == "" || !shows) {
			continue
		}
		c, same := byNode[node], shows && v == w.to
		switch {
		case c == nil && !same:
			continue
		case c == nil:
			c = &comeback{write: write, seen: at, replaced: none, again: none, from: never}
			byNode[node] = c
		case same && c.replaced != none && o.call > k.ops[c.replaced].ret:
			if found == nil {
				found, c.again = c, at
			}
			c.from, c.to = min(c.from, o.ret), o.call
			continue
		case same && c.replaced == none && o.ret < k.ops[c.seen].ret:
			c.seen = at
		}
		follows := at == c.seen || o.call > k.ops[c.seen].ret
		if o.leaves() != w.to && s.writer[o.leaves()] != none && follows && o.ret < w.ret &&
			k.earlier(c.replaced, at) == at {
			c.replaced, replacedInTime = at, true
		}
	}
	return found
}

// appliedTwice returns the finding of the first comeback, or nil. It prefers one that proves the
// second effect: a single node has shown all three states, and cannot have lost any in between.
func (s *valueChains) appliedTwice(all map[int32]*comeback) *finding {
	k := s.key
	var first *comeback
	for v := range int32(k.values) {
		c := all[v]
		if c == nil {
			continue
		}
		proved := s.findComeback(c.write, int32(k.calledAfter(c.to)-1), true)
		if proved != nil && !k.restartedDuring(proved) {
			return s.comebackFinding(checker.DuplicateApply, proved)
		}
		if first == nil {
			first = c
		}
	}
	if first == nil {
		return nil
	}
	return s.comebackFinding(checker.NonLinearizable, first)
}

// restartedDuring reports whether the node that showed a comeback may have lost its state during
// it.
func (k *key) restartedDuring(c *comeback) bool {
	seen, again := k.source(c.seen), k.source(c.again)
	return slices.ContainsFunc(k.h.Faults, func(f history.FaultLife) bool {
		nodes := f.Resolved().Effects.Any(history.Down, history.Restarted, history.Crashed, history.DiskFailed,
			history.DiskError)
		return f.ActiveBetween(seen.CallTime, again.ReturnTime) && slices.Contains(nodes, again.Node)
	})
}

func (s *valueChains) comebackFinding(name string, c *comeback) *finding {
	ops := []int32{c.write, c.seen, c.replaced, c.again, s.writer[s.valueOf(c.replaced)]}
	return &finding{name: name, key: s.key, ops: sorted(ops), focus: c.again, with: c.replaced, back: c}
}
