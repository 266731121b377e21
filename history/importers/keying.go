package importers

import (
	"fmt"

	"schism/history"
)

// keying is where a history names its keys.
type keying uint8

const (
	undecided keying = iota
	single           // nowhere, because there is only one object
	tuples           // in the values: [key value], as jepsen.independent writes them
	named            // in a separate field: :key
)

var keyings = [...]string{single: "names no key", tuples: "has [key value] for its value",
	named: "names its key as :key"}

// keyingOf finds out where a history names its keys, from all invocations. One of Jepsen's tuples
// looks like any other pair: a write of [1 2] may write 2 to key 1, or write the pair [1 2]. A cas
// of [1 [3 4]] may concern key 1, or replace 1 by the pair [3 4].
//
// Two things decide it: the argument of a read, which is nil or [1 nil], and a value that is not a
// pair where a tuple would be one, such as a write of 1 or a cas of [1 2]. Without any of these,
// the history is ambiguous.
func keyingOf(text []byte, events []event, m Model) (keying, error) {
	var found keying
	var first, doubtful *event
	for i := range events {
		e := &events[i]
		if !e.process.IsClient() || e.kind != history.Invoke {
			continue
		}
		op, err := m.op(e.f)
		if err != nil {
			return 0, &positioned{at: e.at, err: err}
		}
		k, err := e.keying(op, m)
		switch {
		case err != nil:
			return 0, &positioned{at: e.at, err: err}
		case k == undecided:
			doubtful = e
		case found == undecided:
			found, first = k, e
		case k != found:
			return 0, failAt(e.at, "this %s %s, but that in %s %s",
				e.f, keyings[k], place(text, events, first.at), keyings[found])
		}
	}
	if found == undecided && doubtful != nil {
		return 0, failAt(doubtful.at, "ambiguous %s: the value is a pair, which can be [key value] or one value, "+
			"and no read or cas in the history shows which", doubtful.f)
	}
	return max(found, single), nil
}

// keying returns what a single invocation shows.
func (e *event) keying(op Op, m Model) (keying, error) {
	switch {
	case (op.Value == Takes || op.Value == Moves) && e.value == nil:
		return 0, fmt.Errorf("a %s has no :value", e.f)
	case op.Value == Changes && !e.value.isPair():
		return 0, fmt.Errorf("a %s needs the value [from to] or [key [from to]]", e.f)
	case e.key != nil:
		return named, nil
	case m.Name == history.ModelScan && op.F == history.Scan && e.value.isPair() && !e.value.items[1].isPair():
		return single, nil // [first last]
	case m.Name == history.ModelWatch && op.F == history.Write && e.value.isPair():
		return undecided, nil
	case (m.Name == history.ModelScan || m.Name == history.ModelWatch) && e.value.isPair():
		return tuples, nil // a row or a revision is never a pair
	case (op.Value.resultOnly() || op.Value == Bare) && e.value.isPair() && e.value.items[1].isNil():
		return tuples, nil
	case op.Value == Transacts && e.value.isPair() && e.value.items[0].kind != vector:
		return tuples, nil
	case op.Value == Moves && e.value.isPair():
		return tuples, nil
	case op.Value == Names && e.value.isPair():
		if e.value.items[1].isNil() {
			return tuples, nil
		}
		return undecided, nil
	case op.Value == Changes && e.value.items[1].isPair(),
		(op.Value == Takes || op.Value.resultOnly()) && e.value.isPair():
		return undecided, nil
	}
	return single, nil
}

func (f *form) isPair() bool { return f != nil && f.kind == vector && len(f.items) == 2 }
