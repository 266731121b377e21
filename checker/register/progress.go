package register

import (
	"cmp"
	"slices"
	"sort"

	"schism/history"
)

// progress says how far each node had come, by the values of all keys that it has shown. Like the
// final states, it only distinguishes a lost write from a stale read: a node that shows later
// writes does not merely lag behind.
type progress map[string][]reached

// reached is a read of a node, and the call of the newest write that the node had shown by then.
type reached struct{ ret, newest int64 }

func progressOf(h *history.History) progress {
	type value struct{ key, text string }
	firstCall, p := make(map[value]int64), make(progress)
	for _, o := range slices.Backward(h.Operations) {
		if _, to, err := history.SplitPair(o.Input); err == nil && o.F == history.CAS {
			firstCall[value{o.Key, history.Text(to)}] = o.Call
		} else if o.F == history.Write {
			firstCall[value{o.Key, history.Text(o.Input)}] = o.Call
		}
	}
	for _, o := range h.Operations {
		if o.F == history.Read && o.Outcome == history.OK && !history.IsNil(o.Output) {
			p[o.Node] = append(p[o.Node], reached{o.Return, firstCall[value{o.Key, history.Text(o.Output)}]})
		}
	}
	for _, reads := range p {
		slices.SortFunc(reads, func(a, b reached) int { return cmp.Compare(a.ret, b.ret) })
		for i := 1; i < len(reads); i++ {
			reads[i].newest = max(reads[i].newest, reads[i-1].newest)
		}
	}
	return p
}

// passed reports whether a node had shown a write that began after an event, before a read began.
func (p progress) passed(read *history.Operation, event int64) bool {
	reads := p[read.Node]
	i := sort.Search(len(reads), func(i int) bool { return reads[i].ret > read.Call })
	return i > 0 && reads[i-1].newest > event
}

// lastReads returns the last read at each node.
func (k *key) lastReads() (last []int32) {
	seen := make(map[string]bool)
	for i := int32(len(k.ops)) - 1; i >= 0; i-- {
		if node := k.source(i).Node; k.ops[i].kind == read && !k.ops[i].unknown() && !seen[node] {
			seen[node], last = true, append(last, i)
		}
	}
	return last
}

// leftBehind reports whether the write w is missing in the last read of each node that was read
// since, although each of them had shown a later write by then.
func (l *losses) leftBehind(w int32) (left bool) {
	write := &l.key.ops[w]
	for _, r := range l.lastReads {
		if l.key.ops[r].call < write.ret {
			continue
		}
		if left = l.newestSeen[r] < write.call && l.progress().passed(l.key.source(r), write.ret); !left {
			break
		}
	}
	return left
}
