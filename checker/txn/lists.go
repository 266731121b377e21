package txn

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/history"
)

// lists is a history of transactions on lists, with the version order of each list.
//
// A list only grows, by its appends, so a read shows its whole past. The longest read shows the
// order of all appends in it. Every append that took effect and is not in it comes later than all
// of them.
type lists struct {
	*record
	level Level
	// place has, for each append, the index of its element in the list, or unseen. For each read, it
	// has the number of elements that the read shows.
	place []int32
	// intermediate marks steps whose transaction appends to the same list again.
	intermediate []bool
	// committed marks transactions that took effect: they were acknowledged, or a read saw one of
	// their elements. At read-uncommitted, such a read proves nothing.
	committed []bool
	keys      []list // by key
}

const unseen = -1

// list is the list of one key.
type list struct {
	order         []int32 // the steps that appended the elements of the longest list
	undecided     string  // why the order is unknown; empty if it is known
	contradictory bool    // no order explains the reads
}

// orderFinder finds the version order of each list, one list at a time.
type orderFinder struct {
	*lists
	table       *table
	appended    []int32 // the steps on the key that append
	read        []int32 // the steps on the key that read
	order       []int32 // of the longest list
	longestList checker.Longest
	findings    findings
	seen        []int32 // transactions without an answer whose elements were read
	err         error
}

func (r *orderFinder) addKey(k int32) {
	l := &r.keys[k]
	r.appended, r.read = r.appended[:0], r.read[:0]
	for _, s := range r.stepsOn(k) {
		if r.steps[s].action == reads {
			r.read = append(r.read, s)
		} else {
			r.appended = append(r.appended, s)
			r.place[s] = unseen
		}
	}
	if duplicate := r.table.fill(r.appended, r.intermediate); duplicate != nil {
		l.undecided = r.explainDuplicate(duplicate)
		r.findImpossibleElements(k)
		return
	}
	longest := r.longest()
	if longest == none {
		return
	}
	regular := r.orderByLongest(l, longest) && r.placeReads()
	if regular && r.misplacedOwnAppend() == none {
		r.noteSeen(l)
		if lost := r.findLoss(k); lost != nil {
			l.contradictory = true // or the loss would show up again, as cycles
			r.findings.add(*lost)
		}
		return
	}
	r.compareReads(k)
}

// findImpossibleElements judges a list to which an element was appended twice. Only one kind of
// anomaly is certain there: a read shows an element that no transaction appended, or only failed
// ones. It parses the longest list, and every list that is not a prefix of it.
func (r *orderFinder) findImpossibleElements(k int32) {
	longest := r.longest()
	if longest == none {
		return
	}
	r.longestList.Reset(r.value(longest))
	_ = eachElement(r.value(longest), func(from, to int) { r.longestList.Add(to - from) })
	var found keyFindings
	for _, s := range r.read {
		v := r.value(s)
		if _, begins := r.longestList.Begins(v); begins && s != longest {
			continue
		}
		_ = eachElement(v, func(from, to int) { // a malformed list shows no elements, and the key is undecided anyway
			r.table.addImpossibleValue(k, s, v[from:to], r.level, &found)
		})
	}
	r.findings.addKey(found)
}

// longest returns the read with the longest text.
func (r *orderFinder) longest() int32 {
	longest := int32(none)
	for _, s := range r.read {
		if v := r.value(s); longest == none || len(v) > len(r.value(longest)) && !history.IsNil(v) ||
			history.IsNil(r.value(longest)) {
			longest = s
		}
	}
	return longest
}

// orderByLongest takes the longest list as the version order of its key. It reports whether the
// list is regular: a transaction that may have committed appended each element, and no element
// occurs twice.
func (r *orderFinder) orderByLongest(l *list, longest int32) bool {
	v, regular := r.value(longest), true
	r.longestList.Reset(v)
	r.order = r.order[:0]
	err := eachElement(v, func(from, to int) {
		s := r.table.writerOf(v[from:to])
		regular = regular && s != none && r.place[s] == unseen && r.mayBeCommitted(r.steps[s].txn)
		if regular {
			r.place[s] = int32(len(r.order))
			r.order = append(r.order, s)
			r.longestList.Add(to - from)
		}
	})
	if err != nil {
		r.fail(longest, err)
	}
	l.order = slices.Clone(r.order)
	return regular
}

func (r *orderFinder) fail(s int32, err error) {
	if r.err == nil {
		r.err = fmt.Errorf("event %d: %s: %w", r.op(s).Call, checker.ShowKey(r.record.keys[r.steps[s].key]), err)
	}
}

// mayBeCommitted reports whether the writes of a transaction may have taken effect for good.
func (r *lists) mayBeCommitted(t int32) bool {
	switch r.ops[t].Outcome {
	case history.OK:
		return true
	case history.Fail:
		return false
	}
	return r.level.Forbidden(checker.G1a)
}

// placeReads finds the length of each read in the longest list. It reports whether every read is a
// prefix of that list.
func (r *orderFinder) placeReads() bool {
	for _, s := range r.read {
		n, begins := r.longestList.Begins(r.value(s))
		if !begins {
			return false
		}
		r.place[s] = int32(n)
	}
	return true
}

// misplacedOwnAppend finds an append that comes after another one in its transaction, but is before
// it in the list, or is there without it.
func (r *orderFinder) misplacedOwnAppend() int32 {
	for i, s := range r.appended {
		if i == 0 || r.place[s] == unseen {
			continue
		}
		before := r.appended[i-1]
		if r.steps[before].txn == r.steps[s].txn && (r.place[before] == unseen || r.place[before] > r.place[s]) {
			return s
		}
	}
	return none
}

// noteSeen remembers the transactions without an answer whose elements were read.
func (r *orderFinder) noteSeen(l *list) {
	for _, s := range l.order {
		if t := r.steps[s].txn; r.ops[t].Outcome != history.OK && r.mayBeCommitted(t) {
			r.seen = append(r.seen, t)
		}
	}
}

// newLists finds the version order of every list.
func newLists(r *record, level Level) (*lists, findings, error) {
	ls := &lists{record: r, level: level, place: make([]int32, len(r.steps)), intermediate: make([]bool, len(r.steps)),
		committed: make([]bool, len(r.ops)), keys: make([]list, len(r.keys))}
	spans := r.spans(len(r.keys), 1)
	finders := make([]orderFinder, len(spans))
	r.eachSpan(spans, func(s span) {
		one := orderFinder{lists: ls, table: newTable(r)}
		for k := s.from; k < s.to; k++ {
			one.addKey(int32(k))
		}
		finders[s.number] = one
	})
	for t := range ls.committed {
		ls.committed[t] = r.ok(int32(t))
	}
	var all findings
	for i := range finders {
		if finders[i].err != nil {
			return nil, findings{}, finders[i].err
		}
		for _, t := range finders[i].seen {
			ls.committed[t] = true
		}
		all.merge(&finders[i].findings)
	}
	return ls, all, nil
}
