// Package eventual judges counters and sets that only promise to agree at the end. Reads may show
// anything until then. The final reads must agree, and have every acknowledged add. An add without
// an answer may count or not. It may also take effect between two final reads.
package eventual

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// Check returns the checker for sets, or else for counters.
func Check(l checker.Limits, sets bool) checker.Checker {
	return engine.Promise{
		Limits: l, Title: "eventual", Kept: "the final reads agree, and have every acknowledged add",
		Judge: func(k *checker.Key) ([]*engine.Finding, string) { return judge(k, sets) },
		Tests: isFinal, Untested: "No final read succeeded. In a Jepsen history, final reads have :final? true.",
	}
}

func isFinal(o *history.Operation) bool { return o.F == history.Read && o.Name() == history.Final }

// object is a counter or a set after all its adds.
type object interface {
	add(*history.Operation) error
	// check adds what is wrong with a final read.
	check(read *history.Operation, found *engine.Findings) error
	// value returns what a read showed, in a unique spelling.
	value(read *history.Operation) string
	// difference describes two final reads that differ.
	difference(a, b *history.Operation) string
	// grows reports whether adds without an answer can lead from one final read to the other.
	grows(from, to *history.Operation) (bool, error)
}

// reader names the node of a read, or else its client.
func reader(o *history.Operation) string { return cmp.Or(o.Node, o.Process.String()) }

func judge(k *checker.Key, sets bool) (found engine.Findings, undecided string) {
	var state object = newCounter()
	if sets {
		state = &set{adds: make(map[string]*history.Operation)}
	}
	ended := int64(-1) // when the last add did
	for _, o := range k.Ops {
		if o.F == history.Read {
			continue
		}
		if err := state.add(o); err != nil {
			return nil, fmt.Sprintf("event %d: %v", o.Call, err)
		}
		ended = max(ended, o.Call, o.Return)
	}
	var final []finalRead
	steady := make(map[string]finalRead) // by reader: its last read after all adds
	early := make(map[string]bool)       // the readers whose last final read began before that
	for _, o := range k.Ops {
		if o.F != history.Read || o.Outcome != history.OK {
			continue
		}
		if isFinal(o) {
			early[reader(o)] = o.Call < ended
		}
		if o.Call < ended {
			continue
		}
		read := finalRead{o, state.value(o), o}
		if before, known := steady[reader(o)]; known && before.value == read.value {
			read.since = before.since
		}
		steady[reader(o)] = read
		if !isFinal(o) {
			continue
		}
		if err := state.check(o, &found); err != nil {
			return found, fmt.Sprintf("event %d: %v", o.Call, err)
		}
		final = append(final, read)
	}
	switch err := compare(state, final, &found); {
	case err != nil:
		return found, err.Error()
	case len(early) == 0:
		return nil, "it has no final read"
	case slices.Contains(slices.Collect(maps.Values(early)), true):
		return found, "a final read began before the last add had ended"
	}
	return found, ""
}

// finalRead is a read with its value.
type finalRead struct {
	*history.Operation
	value string
	since *history.Operation // the first of the reads in a row that showed this value to its reader
}

// compare finds two final reads whose difference no late add explains. The read without that add
// must have begun before the other reader showed it.
func compare(state object, reads []finalRead, found *engine.Findings) error {
	late := func(from, to finalRead) (bool, error) {
		if to.since.Return < from.Call {
			return false, nil
		}
		return state.grows(from.Operation, to.Operation)
	}
	for i, b := range reads {
		for _, a := range reads[:i] {
			if a.value == b.value {
				continue
			}
			explained, err := late(a, b)
			if !explained && err == nil {
				explained, err = late(b, a)
			}
			if err != nil {
				return err
			}
			if explained {
				continue
			}
			found.Add(checker.Diverged, "at the end all reads show the same, unless an add without an answer takes effect "+
				"between them.", func() string {
				return state.difference(b.Operation, a.Operation)
			}, b.Operation, a.Operation, b.since)
			return nil
		}
	}
	return nil
}

func returned(read *history.Operation) string {
	return "at the end " + engine.ShowAt(read) + " returned " + checker.ShowValue(read.Output)
}

// set knows the add of each element that says most about it.
type set struct {
	adds  map[string]*history.Operation
	acked []*history.Operation
}

func (s *set) add(o *history.Operation) error {
	if element := history.Text(o.Input); s.adds[element] == nil || o.Outcome != history.Fail {
		s.adds[element] = o
	}
	if o.Outcome == history.OK {
		s.acked = append(s.acked, o)
	}
	return nil
}

// elementsOf returns the elements that a read showed. check reports an answer that is no list.
func elementsOf(read *history.Operation) map[string]bool {
	elements, _ := history.SplitList(read.Output)
	shown := make(map[string]bool, len(elements))
	for _, element := range elements {
		shown[string(element)] = true
	}
	return shown
}

func (*set) value(read *history.Operation) string {
	return fmt.Sprintf("%q", slices.Sorted(maps.Keys(elementsOf(read))))
}

func (s *set) difference(a, b *history.Operation) string {
	other := elementsOf(b)
	for _, element := range slices.Sorted(maps.Keys(elementsOf(a))) {
		if !other[element] {
			return fmt.Sprintf("at the end %s showed the element %s, but %s did not", engine.ShowAt(a),
				checker.ShowValue(history.Value(element)), engine.ShowAt(b))
		}
	}
	return s.difference(b, a)
}

func (s *set) grows(from, to *history.Operation) (bool, error) {
	added := elementsOf(to)
	for element := range elementsOf(from) {
		if !added[element] {
			return false, nil
		}
		delete(added, element)
	}
	for element := range added {
		if add := s.adds[element]; add == nil || add.Outcome != history.Info {
			return false, nil
		}
	}
	return true, nil
}

func (s *set) check(read *history.Operation, found *engine.Findings) error {
	elements, err := history.SplitList(read.Output)
	if err != nil {
		return err
	}
	for _, element := range elements {
		if add := s.adds[string(element)]; add == nil || add.Outcome == history.Fail {
			found.Add(checker.DirtyRead, "no operation can have added this element.", func() string {
				if add == nil {
					return fmt.Sprintf("%s, with %s, which no client added", returned(read), checker.ShowValue(element))
				}
				return returned(read) + ", although " + checker.ShowRefused(add, read)
			}, read, add)
		}
	}
	shown := elementsOf(read)
	for _, add := range s.acked {
		if !shown[history.Text(add.Input)] {
			found.Add(checker.LostWrite, "at the end a set has every acknowledged element.", func() string {
				return fmt.Sprintf("%s was acknowledged, but %s, without it", engine.ShowAt(add), returned(read))
			}, read, add)
		}
	}
	return nil
}
