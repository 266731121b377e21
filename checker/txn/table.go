package txn

import (
	"bytes"
	"fmt"
	"hash/maphash"

	"schism/checker"
	"schism/history"
)

// table finds the step that wrote a value. It holds the values of one key at a time.
type table struct {
	r     *record
	seed  maphash.Seed
	slots []slot
}

type slot struct {
	hash uint32
	step int32 // plus one, so that the zero value means free
}

func newTable(r *record) *table { return &table{r: r, seed: maphash.MakeSeed()} }

// reset empties the table and makes room for n values.
func (t *table) reset(n int) {
	size := 8
	for size < 2*n {
		size *= 2
	}
	if size > cap(t.slots) {
		t.slots = make([]slot, size)
		return
	}
	t.slots = t.slots[:size]
	clear(t.slots)
}

// find returns the slot of a value, or the free slot where it belongs.
func (t *table) find(v history.Value) (at *slot, hash uint32) {
	hash = uint32(maphash.Bytes(t.seed, v))
	mask := uint32(len(t.slots) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		s := &t.slots[i]
		if s.step == 0 || s.hash == hash && bytes.Equal(t.r.value(s.step-1), v) {
			return s, hash
		}
	}
}

// writerOf returns the step that wrote a value, or none.
func (t *table) writerOf(v history.Value) int32 {
	s, _ := t.find(v)
	return s.step - 1
}

// put adds step s. If another step wrote the same value, that one stays, and put returns it; else
// it returns none.
func (t *table) put(s int32) (before int32) {
	at, hash := t.find(t.r.value(s))
	if at.step != 0 {
		return at.step - 1
	}
	*at = slot{hash: hash, step: s + 1}
	return none
}

// replace puts s in the place of the step that wrote the same value.
func (t *table) replace(s int32) {
	at, _ := t.find(t.r.value(s))
	at.step = s + 1
}

// fill fills the table with the writes to one key, in order. It returns two steps that wrote the
// same value if both may have taken effect. A failed write certainly took no effect, so another
// write of the same value replaces it.
//
// fill also sets intermediate for each step whose transaction writes to the key again. It adds all
// writes even if some values recur. So a value that is not in the table was never written, and if a
// failed step stands for a value, only failed steps wrote it.
func (t *table) fill(writers []int32, intermediate []bool) (duplicate *[2]int32) {
	t.reset(len(writers))
	for i, s := range writers {
		if i > 0 && t.r.steps[s].txn == t.r.steps[writers[i-1]].txn {
			intermediate[writers[i-1]] = true
		}
		before := t.put(s)
		switch {
		case before == none || t.r.op(s).Outcome == history.Fail:
		case t.r.op(before).Outcome == history.Fail:
			t.replace(s)
		case duplicate == nil:
			duplicate = &[2]int32{before, s}
		}
	}
	return duplicate
}

// addImpossibleValue reports a read that shows v if no transaction wrote v, or only transactions
// that failed. This is certain whichever write the read saw.
func (t *table) addImpossibleValue(k, read int32, v history.Value, level Level, found *keyFindings) {
	switch writer := t.writerOf(v); {
	case writer == none:
		found.add(finding{name: checker.DirtyRead, key: k, focus: read, other: none})
	case t.r.op(writer).Outcome == history.Fail && level.Forbidden(checker.G1a):
		found.add(finding{name: checker.G1a, key: k, focus: read, other: writer})
	}
}

// explainDuplicate says why a key with a repeated value cannot be judged.
func (r *record) explainDuplicate(duplicate *[2]int32) string {
	first, second := duplicate[0], duplicate[1]
	return fmt.Sprintf("%s was appended to %s twice (events %d and %d), so a list does not show which of the two "+
		"appends it contains", checker.ShowValue(r.value(second)), r.keyOf(second), r.op(first).Call, r.op(second).Call)
}
