package objects

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/checker/nodes"
	"schism/history"
)

// findings returns the clearest finding of each name.
func (l *layers) findings(w violations) []*finding {
	var lost, stale [][2]int32
	for _, m := range w.missing {
		if l.isLost(m) {
			lost = append(lost, m)
		} else {
			stale = append(stale, m)
		}
	}
	var found []*finding
	if len(lost) > 0 {
		found = append(found, l.lostWrite(l.key.clearest(lost)))
	}
	switch {
	case len(stale) > 0:
		found = append(found, l.staleRead(l.key.clearest(stale)))
	case len(lost) > 0:
	case len(w.back) > 0:
		found = append(found, l.wentBack(l.key.clearest(w.back)))
	case len(w.overtaken) > 0:
		found = append(found, l.overtaken(w.overtaken[0]))
	}
	if len(w.early) > 0 {
		found = append(found, l.early(w.early[0]))
	}
	return found
}

// clearest returns the clearest pair by time.
func (k setKey) clearest(pairs [][2]int32) [2]int32 {
	slices.SortFunc(pairs, func(a, b [2]int32) int { return int(a[0] - b[0]) })
	return checker.Clearest(pairs, func(p [2]int32) time.Duration {
		return k.source(&k.ops[p[0]]).CallTime - k.source(&k.ops[p[1]]).ReturnTime
	})
}

// isLost reports whether the element never appeared again: no later read showed it, and no node
// held it at the end. If the final states are unknown, it is enough that the read began after every
// add had returned.
func (l *layers) isLost(missing [2]int32) bool {
	k := l.key
	read, v := &k.ops[missing[0]], k.ops[missing[1]].value
	if l.lastSeen[v] >= read.call {
		return false
	}
	if !k.final.Majority {
		return !slices.ContainsFunc(k.ops, func(o op) bool { return o.kind == setAdd && !o.unknown() && o.ret > read.call })
	}
	return !slices.ContainsFunc(k.final.States, func(s nodes.State) bool {
		list, _, err := k.elements(s.State[k.name])
		return err != nil || slices.Contains(list, v)
	})
}

func (l *layers) lostWrite(p [2]int32) *finding {
	k := l.key
	f := k.pair(checker.LostWrite, p)
	f.Message = fmt.Sprintf("%s, but %s %s, and no later read showed it", proofs.Acknowledged(f.Ops[1]),
		checker.ShowGap(f.Focus.CallTime-f.Ops[1].ReturnTime, "later"), k.describe(&k.ops[p[0]]))
	if k.final.Majority {
		f.Message += ", and no node held it at the end"
	}
	f.Proof = "nothing takes an element out of a set that only grows."
	return f
}

func (l *layers) staleRead(p [2]int32) *finding {
	k := l.key
	f := k.pair(checker.StaleRead, p)
	f.Message = fmt.Sprintf("%s, without %s, although %s", k.describe(&k.ops[p[0]]), k.show(k.ops[p[1]].value),
		proofs.HadBeen(f.Ops[1], f.Focus))
	f.Proof = "a read must show every element that was acknowledged before it began, whatever the other operations did."
	return f
}

func (l *layers) wentBack(p [2]int32) *finding {
	k := l.key
	f := k.pair(checker.Reordered, p)
	f.Message = fmt.Sprintf("%s, without %s, although %s and ended %s", k.describe(&k.ops[p[0]]),
		k.show(firstMissing(k.ops[p[1]].list, k.ops[p[0]].list)), k.describe(&k.ops[p[1]]),
		proofs.Earlier(f.Ops[1], f.Focus))
	f.Proof = "a set that only grows never shows less than before."
	return f
}

// firstMissing returns the first element of one list that the other does not have.
func firstMissing(list, other []int32) int32 {
	at := slices.IndexFunc(list, func(v int32) bool { return !slices.Contains(other, v) })
	return list[at]
}

func (l *layers) early(p [2]int32) *finding {
	k := l.key
	f := k.pair(checker.NonLinearizable, p)
	f.Focus = f.Ops[1]
	f.Message = fmt.Sprintf("%s, with %s in it, and ended %s %s began", k.describe(&k.ops[p[1]]),
		k.show(k.ops[p[0]].value),
		checker.ShowGap(f.Ops[0].CallTime-f.Ops[1].ReturnTime, "before"), checker.ShowWrite(f.Ops[0]))
	f.Proof = "an element cannot be read before an operation adds it."
	return f
}

// overtaken needs the read that shows one element without the other, older one.
func (l *layers) overtaken(p [2]int32) *finding {
	k := l.key
	at := slices.Index(l.place, l.layer[k.ops[p[0]].value])
	read := &k.ops[l.reads[at]]
	f := &finding{Name: checker.StaleRead, Focus: k.source(read)}
	late, early := k.source(&k.ops[p[0]]), k.source(&k.ops[p[1]])
	f.Ops = []*history.Operation{late, early, f.Focus}
	f.Message = fmt.Sprintf("%s, with %s but without %s, although %s, %s %s began", k.describe(read),
		k.show(k.ops[p[0]].value), k.show(k.ops[p[1]].value),
		proofs.Acknowledged(early), checker.ShowGap(late.CallTime-early.ReturnTime, "before"), checker.ShowWrite(late))
	f.Proof = "a set that shows an element also shows every element that was there before its add began."
	return f
}

// branch returns the finding of two reads that each show an element that the other misses. If a
// read misses an element that was acknowledged before it began, that is the clearer finding.
func (l *layers) branch(a, b int32) *finding {
	if found := l.findings(l.missing()); len(found) > 0 {
		return found[0]
	}
	return l.key.apart(a, b)
}

// withLoss adds a lost element to another finding, which must not hide it.
func (l *layers) withLoss(first *finding) []*finding {
	found := []*finding{first}
	for _, f := range l.findings(l.missing()) {
		if f.Name == checker.LostWrite && first.Name != f.Name {
			found = append(found, f)
		}
	}
	return found
}

// missing finds, for each read, the first element that was acknowledged before the read began, and
// that the read misses.
func (l *layers) missing() (w violations) {
	k := l.key
	adds := slices.DeleteFunc(slices.Clone(l.acked), func(add int32) bool { return add == none })
	slices.SortFunc(adds, func(a, b int32) int { return cmp.Compare(k.ops[a].ret, k.ops[b].ret) })
	for _, r := range l.reads {
		for _, add := range adds { // the first missing one, so at most one more than the read shows
			if !k.ops[r].shows(k.ops[add].value) {
				w.compare(k, r, add, none)
				break
			}
		}
	}
	return w
}

// apart returns the finding of two reads that each show an element that the other misses.
func (k setKey) apart(a, b int32) *finding {
	if k.ops[a].call > k.ops[b].call {
		a, b = b, a
	}
	f := k.pair(checker.Reordered, [2]int32{b, a})
	f.Message = fmt.Sprintf("%s, with %s, although %s, with %s: each shows an element that the other misses",
		k.describe(&k.ops[b]),
		k.show(firstMissing(k.ops[b].list, k.ops[a].list)), k.describe(&k.ops[a]),
		k.show(firstMissing(k.ops[a].list, k.ops[b].list)))
	f.Proof = "a set only grows, so of two reads one shows all elements of the other."
	return f
}

// shownTwice returns the finding of an element that is in a set more than once.
func (k setKey) shownTwice(by *history.Operation, did string, v int32) *finding {
	f := &finding{Name: checker.DuplicateApply, Focus: by, Ops: []*history.Operation{by}}
	f.Message = fmt.Sprintf("%s, with %s in it more than once", did, k.show(v))
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == setAdd && o.value == v {
			f.Ops = append(f.Ops, k.source(o))
		}
	}
	if len(f.Ops) == 2 {
		f.Message += fmt.Sprintf(", although %s was one operation", checker.ShowWrite(f.Ops[1]))
	}
	f.Proof = "an element is in a set at most once."
	return f
}

// neverAdded returns the finding of an element that no operation may have added.
func (k *key) neverAdded(by *history.Operation, did string, v int32) *finding {
	f := &finding{Name: checker.DirtyRead, Focus: by, Ops: []*history.Operation{by}}
	f.Message = fmt.Sprintf("%s, with %s in it, although ", did, k.show(v))
	if w := k.refusedWrite(access{value: v}); w != nil {
		f.Ops = append(f.Ops, w)
		f.Message += checker.ShowRefused(w, by) + ": a refused operation must have no effect"
	} else {
		f.Message += "no client ever asked to add that"
	}
	f.Proof = "no operation that may have taken effect added this element."
	return f
}

// checkFinalSet looks for elements in the final states of the nodes that are there twice, that
// cannot be there, or that are missing.
func checkFinalSet(of *key, found []*finding) []*finding {
	k := setKey{of}
	may := make(map[int32]bool)
	for i := range k.ops {
		if k.ops[i].kind == setAdd {
			may[k.ops[i].value] = true
		}
	}
	held := make(map[int32]bool)
	for _, s := range k.final.States {
		list, twice, err := k.elements(s.State[k.name])
		if err != nil {
			return found // the key holds another kind of value: the reads have reported it
		}
		did := fmt.Sprintf("at the end %s held %s = %s", s.Node, checker.ShowKey(k.name), k.showSet(list))
		if twice != none && !hasName(found, checker.DuplicateApply) {
			found = append(found, k.shownTwice(s.Op, did, twice))
		}
		for _, v := range list {
			held[v] = true
			if !may[v] && !hasName(found, checker.DirtyRead) {
				found = append(found, k.neverAdded(s.Op, did, v))
			}
		}
	}
	if !k.final.Majority || hasName(found, checker.LostWrite) {
		return found
	}
	return k.notHeld(held, found)
}

// notHeld finds the first element that was acknowledged, but that no node held at the end and no
// later read showed.
func (k setKey) notHeld(held map[int32]bool, found []*finding) []*finding {
	asked := k.final.FirstRead()
	later := make(map[int32]bool)
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == setRead && o.call > asked.Call {
			for _, v := range o.list {
				later[v] = true
			}
		}
	}
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind != setAdd || o.ret > asked.Call || held[o.value] || later[o.value] {
			continue
		}
		w := k.source(o)
		return append(withoutStale(found), &finding{
			Name: checker.LostWrite, Focus: asked, Ops: []*history.Operation{w, asked},
			Message: fmt.Sprintf("%s, but at the end none of the %s that answered held it", proofs.Acknowledged(w),
				checker.ShowCount(len(k.final.States), "node")),
			Proof: "elements never disappear from a set that only grows, and every node had caught up with the cluster.",
		})
	}
	return found
}
