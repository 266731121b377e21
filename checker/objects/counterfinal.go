package objects

import (
	"fmt"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
)

// checkFinalCounter compares the final states of the nodes with the sum of all adds. It only judges
// counters whose amounts are all above zero. For others it would need an order.
func checkFinalCounter(k *key, found []*finding) []*finding {
	if !k.final.Majority || len(k.ops) == 0 {
		return found
	}
	var least, most int64 // the sum of the acknowledged adds, and the sum of all that may have happened
	for i := range k.ops {
		o := &k.ops[i]
		switch {
		case o.kind == counterRead:
			continue
		case o.n <= 0:
			return found
		case !o.unknown():
			least += o.n
		}
		most += o.n
	}
	highest := int64(-1)
	for _, s := range k.final.States {
		n := int64(0)
		if v := s.State[k.name]; !history.IsNil(v) {
			var err error
			if n, err = wholeNumber(v); err != nil {
				return found // the key holds another kind of value: the reads have reported it
			}
		}
		if n > most {
			return append(found, k.tooMuchAtEnd(s, n, most, k.surplus(n-most, never)))
		}
		highest = max(highest, n)
	}
	if highest >= least {
		return found
	}
	return append(withoutStale(found), k.lostAdds(highest, least))
}

// withoutStale removes stale reads: the lost write explains them.
func withoutStale(found []*finding) []*finding {
	var rest []*finding
	for _, f := range found {
		if f.Name != checker.StaleRead {
			rest = append(rest, f)
		}
	}
	return rest
}

func (k *key) tooMuchAtEnd(s nodes.State, n, most int64, name string) *finding {
	f := &finding{Name: name, Focus: s.Op, Ops: []*history.Operation{s.Op}}
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd {
			f.Ops = append(f.Ops, k.source(o))
		}
	}
	f.Message = fmt.Sprintf("at the end %s held %s = %d, although at most %d was ever added",
		s.Node, checker.ShowKey(k.name), n, most)
	f.Proof = "a counter never holds more than the sum of its adds."
	return f
}

// lostAdds returns the finding of a counter that is too low on every node, although all nodes had
// caught up.
func (k *key) lostAdds(held, least int64) *finding {
	asked := k.final.FirstRead()
	f := &finding{Name: checker.LostWrite, Focus: asked, Ops: []*history.Operation{asked}}
	var last *history.Operation
	adds := 0
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd && !o.unknown() {
			adds++
			s := k.source(o)
			f.Ops = append(f.Ops, s)
			if last == nil || s.Return > last.Return {
				last = s
			}
		}
	}
	f.Message = fmt.Sprintf("at the end %s was at most %d on every node that answered, although %s with a sum of %d "+
		"had been acknowledged: the last was %s",
		checker.ShowKey(k.name), held, checker.ShowCount(adds, "add"), least, checker.ShowWrite(last)+checker.ShowPlace("at",
			last)+", at "+checker.ShowTime(last.ReturnTime))
	f.Proof = "adds never disappear from a counter, and every node had caught up with the cluster."
	return f
}
