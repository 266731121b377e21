package txn

import (
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/history"
)

// An append is lost if it certainly took effect, and yet the list went on without it: a read shows
// an element whose transaction began after that, but not the lost one, and no later read does. If a
// run ended with reads of all keys, it is enough that the last read misses the element. Otherwise
// such a read may only be stale.

// loss says more about a lost append.
type loss struct {
	after   int32 // the step that appended a later element that the list shows, or none
	witness int32 // an earlier read that shows the lost element, or none
	count   int   // how many appends to the key are lost
}

// findLoss looks for a loss on a list whose reads are all prefixes of one list. That contradicts
// only levels that keep the order of each client or of real time. At the former, only the client's
// own reads and appends count.
func (r *orderFinder) findLoss(k int32) *finding {
	if r.level.Order == NoOrder || len(r.read) == 0 {
		return nil
	}
	lastRead, lastShown := make(map[history.Process]int32), make(map[history.Process]int32)
	longestSince, longest := make(map[int32]int32), int32(0) // by last read: the longest list from then on
	for _, s := range slices.Backward(r.read) {
		longest = max(longest, r.place[s])
		if _, known := lastRead[r.client(s)]; !known {
			lastRead[r.client(s)], longestSince[s] = s, longest
		}
	}
	for _, s := range r.keys[k].order {
		if last, known := lastShown[r.client(s)]; !known || r.steps[last].txn < r.steps[s].txn {
			lastShown[r.client(s)] = s
		}
	}
	var first *finding
	lost, over := 0, r.appendsOver()
	for _, s := range r.appended {
		op := r.op(s)
		if op.Outcome != history.OK {
			continue
		}
		after, wentOn := lastShown[r.client(s)]
		read, wasRead := lastRead[r.client(s)]
		switch {
		case wentOn && r.place[s] == unseen && op.Return < r.op(after).Call:
			if first == nil {
				read = r.shortestShowing(after)
			}
		case wasRead && (r.place[s] == unseen || r.place[s] >= longestSince[read]) && r.endsWith(read, op.Return, over):
			after = none
		default:
			continue
		}
		lost++
		if first == nil {
			first = &finding{name: checker.LostWrite, key: k, focus: read, other: s, differing: [2]int32{none, none},
				loss: loss{after, none, 0}}
		}
	}
	if first != nil {
		first.loss.count = lost
	}
	return first
}

// client returns the client of a step. At the levels that keep real time, all count as one.
func (r *orderFinder) client(s int32) history.Process {
	if r.level.Order == RealTime {
		return 0
	}
	return r.op(s).Process
}

// appendsOver returns the event at which the last acknowledged append to the key ended.
func (r *orderFinder) appendsOver() (over int64) {
	for _, s := range r.appended {
		if op := r.op(s); op.Outcome == history.OK {
			over = max(over, op.Return)
		}
	}
	return over
}

// endsWith reports whether a read at the end of the run must show what was certain since an event.
// By then, all appends were over.
func (r *orderFinder) endsWith(read int32, since, over int64) bool {
	began := r.op(read).Call
	return r.ended && since < began && over < began
}

// shortestShowing returns the read with the shortest list that shows the element of a step.
func (r *orderFinder) shortestShowing(s int32) int32 {
	shortest := int32(none)
	for _, read := range r.read {
		if r.place[read] > r.place[s] && (shortest == none || r.place[read] < r.place[shortest]) {
			shortest = read
		}
	}
	return shortest
}

// appearance says when reads showed an element.
type appearance struct {
	since int64 // the first return of such a read, or of the append
	last  int64 // the last call of such a read
}

// appearances returns when the reads of a key showed each element.
func (r *orderFinder) appearances(all []parsedRead) map[int32]appearance {
	shown := make(map[int32]appearance)
	for _, s := range r.appended {
		a := appearance{since: math.MaxInt64, last: none}
		if r.op(s).Outcome == history.OK {
			a.since = r.op(s).Return
		}
		shown[s] = a
	}
	for _, v := range all {
		op := r.op(v.read)
		for _, s := range v.elements {
			if a, appended := shown[s]; appended {
				shown[s] = appearance{min(a.since, op.Return), max(a.last, op.Call)}
			}
		}
	}
	return shown
}

// lossBetween compares two reads whose lists differ from an element on. If the later one misses an
// element that the earlier one shows, and no read shows it any more, it is lost. Otherwise the
// result is nil.
func (r *orderFinder) lossBetween(k int32, a, b parsedRead, from int, shown map[int32]appearance) *finding {
	if r.op(a.read).Call > r.op(b.read).Call {
		a, b = b, a
	}
	over, newest, held := r.appendsOver(), int32(none), make(map[int32]bool, len(b.elements))
	for _, s := range b.elements {
		held[s] = true
		if s > none && (newest == none || r.steps[s].txn > r.steps[newest].txn) {
			newest = s
		}
	}
	var first *finding
	for _, s := range a.elements[from:] {
		if s <= none || held[s] || shown[s].last >= r.op(b.read).Call {
			continue
		}
		after := newest
		if newest == none || shown[s].since >= r.op(newest).Call {
			after = none
			if !r.endsWith(b.read, shown[s].since, over) {
				continue
			}
		}
		if first == nil {
			first = &finding{name: checker.LostWrite, key: k, focus: b.read, other: s,
				differing: [2]int32{a.elements[from], b.elements[from]}, loss: loss{after, a.read, 0}}
		}
		first.loss.count++
	}
	return first
}

// describeLoss describes a lost append.
func (ls *lists) describeLoss(f finding) (others []int32, message, proof string) {
	writer, after, witness := ls.steps[f.other].txn, f.loss.after, f.loss.witness
	others = append(ls.writersOf(f.differing), writer)
	message = fmt.Sprintf("%s %s", ls.nameTxn(writer), ls.did(f.other))
	if ls.ok(writer) {
		message += " and was acknowledged at " + checker.ShowTime(ls.ops[writer].ReturnTime)
	}
	acknowledged := "acknowledged"
	if ls.level.Order == SessionOrder {
		acknowledged += " to the same client"
	}
	proof = "a read shows every append that was " + acknowledged + " before it began"
	if witness != none {
		others = append(others, ls.steps[witness].txn)
		seen := ls.op(witness)
		message += fmt.Sprintf(", and client %v read it at %s", seen.Process, checker.ShowTime(seen.CallTime))
		proof = "a list only grows at its end, so of two reads the shorter one must be a prefix of the longer one"
	}
	message += fmt.Sprintf(", but %s, without %s", ls.describeRead(f.focus), ls.show(f.other))
	if after != none {
		others = append(others, ls.steps[after].txn)
		message += fmt.Sprintf(", although it had gone on to %s", ls.show(after))
		if witness == none {
			proof = "a list that shows an element shows every append that was " + acknowledged + " before that one began"
		}
	}
	message += ", and no later read showed it"
	if f.loss.count > 1 {
		message += fmt.Sprintf("; %d appends to %s are lost", f.loss.count, ls.keyOf(f.other))
	}
	return others, message, proof
}
