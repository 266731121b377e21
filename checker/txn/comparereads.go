package txn

import "schism/checker"

// parsedRead is a parsed read of a list. It has the step that appended each element. An element
// that no transaction appended gets a number of its own, below none.
type parsedRead struct {
	read     int32
	elements []int32
}

// compareReads compares the reads of a key element by element. It is needed if the reads are not
// all prefixes of one list that the appends explain. It reports all anomalies. If the only anomaly
// is that reads show elements that do not count, the order of the list is that of the other
// elements.
func (r *orderFinder) compareReads(k int32) {
	l := &r.keys[k]
	l.order = nil
	for _, s := range r.appended {
		r.place[s] = unseen
	}
	var found keyFindings
	all := r.parseReads()
	for i := range all {
		r.checkElements(&all[i], k, &found)
	}
	longest := 0
	for i, v := range all {
		if len(v.elements) > len(all[longest].elements) {
			longest = i
		}
	}
	whole, shown := all[longest], r.appearances(all)
	for _, v := range all {
		r.place[v.read] = int32(len(v.elements))
		for i, s := range v.elements {
			other := whole.elements[i]
			if s == other {
				continue
			}
			if lost := r.lossBetween(k, v, whole, i, shown); lost != nil {
				found.add(*lost)
			} else {
				found.add(finding{name: checker.IncompatibleOrder, key: k, focus: v.read, other: whole.read,
					differing: [2]int32{s, other}})
			}
			break
		}
	}
	for i, s := range whole.elements {
		if s > none {
			r.place[s] = int32(i)
		}
	}
	if s := r.misplacedOwnAppend(); s != none {
		found.add(finding{name: checker.IncompatibleOrder, key: k, focus: whole.read, other: s, detail: ownWritesReordered})
	}
	for _, one := range found {
		l.contradictory = l.contradictory || one.name != checker.G1a
		r.findings.add(one)
	}
	if l.contradictory {
		return
	}
	l.order = whole.elements
	r.noteSeen(l)
}

func (r *orderFinder) parseReads() []parsedRead {
	var all []parsedRead
	unknown := make(map[string]int32)
	for _, s := range r.read {
		v := parsedRead{read: s}
		text := r.value(s)
		err := eachElement(text, func(from, to int) {
			writer := r.table.writerOf(text[from:to])
			if writer == none {
				id, known := unknown[string(text[from:to])]
				if !known {
					id = int32(none - 1 - len(unknown))
					unknown[string(text[from:to])] = id
				}
				writer = id
			}
			v.elements = append(v.elements, writer)
		})
		if err != nil {
			r.fail(s, err)
		}
		all = append(all, v)
	}
	return all
}

// checkElements reports what is wrong with a single read, and removes the elements that do not
// count.
func (r *orderFinder) checkElements(v *parsedRead, k int32, found *keyFindings) {
	at := make(map[int32]bool, len(v.elements))
	kept := v.elements[:0]
	for _, s := range v.elements {
		switch {
		case s < none:
			found.add(finding{name: checker.DirtyRead, key: k, focus: v.read, other: none})
		case at[s]:
			found.add(finding{name: checker.DuplicateApply, key: k, focus: v.read, other: s})
		case r.mayBeCommitted(r.steps[s].txn):
			kept = append(kept, s)
		case r.level.Forbidden(checker.G1a):
			found.add(finding{name: checker.G1a, key: k, focus: v.read, other: s})
		}
		at[s] = true
	}
	v.elements = kept
}
