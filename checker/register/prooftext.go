package register

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/history"
)

// proof returns the sentence that says which operations cannot be ordered: "the writes of 12 and 19
// and this read cannot be put in any order that a single register allows, whatever the other
// operations did."
func (f *finding) proof(operations int) string {
	if len(f.ops) == 1 {
		return f.one()
	}
	const most = 6
	subject := fmt.Sprintf("these %d operations", operations)
	if len(f.ops) <= most {
		subject = f.list()
	}
	if f.short {
		return subject + " cannot be put in any order that a single register allows, whichever other writes took " +
			"effect between their call and their answer."
	}
	return subject + " cannot be put in any order that a single register allows, whatever the other operations did."
}

func (f *finding) one() string {
	switch f.kind {
	case neverWritten:
		return "no order of the operations can explain this result: no operation that may have taken effect by then wrote " +
			"what it saw."
	case casContradictsItself:
		return "no order of the operations can explain this result, which contradicts itself."
	}
	return "no order of the operations can explain this result, whatever the others did."
}

// list returns "the writes of 12 and 19, the cas from 19 to 20 and this read".
func (f *finding) list() string {
	var writes, links, reads []string
	this := ""
	for _, at := range f.ops {
		o := f.key.source(at)
		switch {
		case at == f.focus:
			this = "this " + o.F
		case f.key.ops[at].kind == write:
			writes = append(writes, checker.ShowValue(o.Input))
		case f.key.ops[at].kind == read:
			reads = append(reads, f.key.shownValue(at))
		default:
			links = append(links, f.key.casText(at))
		}
	}
	return checker.ShowList(slices.Concat(ofValues("write", writes), links, ofValues("read", reads), []string{this}))
}

func (k *key) casText(at int32) string {
	from, to, _ := history.SplitPair(k.source(at).Input) // split has checked the input
	switch k.ops[at].kind {
	case mismatch:
		return "the cas that found " + k.shownValue(at)
	case notFrom:
		return "the cas that did not find " + checker.ShowValue(from)
	}
	return "the cas from " + checker.ShowValue(from) + " to " + checker.ShowValue(to)
}

// ofValues returns "the writes of 12 and 19", or nothing if there are no values.
func ofValues(noun string, values []string) []string {
	switch len(values) {
	case 0:
		return nil
	case 1:
		return []string{"the " + noun + " of " + values[0]}
	}
	return []string{"the " + noun + "s of " + checker.ShowList(values)}
}
