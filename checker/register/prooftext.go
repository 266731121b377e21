package register

import (
	"fmt"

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
		return "no order of the operations can explain this one: no operation that may have taken effect by then wrote " +
			"what it saw."
	case casContradictsItself:
		return "no order of the operations can explain this one, which contradicts itself."
	}
	return "no order of the operations can explain this one, whatever the others did."
}

// list returns "the writes of 12 and 19, the cas from 19 to 20 and this read".
func (f *finding) list() string {
	var writes, links, reads []string
	this := ""
	for _, at := range f.ops {
		o := f.key.source(at)
		v, _ := f.key.shownValue(at)
		switch {
		case at == f.focus:
			this = "this " + o.F
		case f.key.ops[at].kind == write:
			writes = append(writes, checker.ShowValue(o.Input))
		case f.key.ops[at].kind == read:
			reads = append(reads, v)
		default:
			links = append(links, f.key.casText(at))
		}
	}
	var parts []string
	parts = appendPart(parts, "write", "of", writes)
	parts = append(parts, links...)
	parts = appendPart(parts, "read", "of", reads)
	return checker.ShowList(append(parts, this))
}

func (k *key) casText(at int32) string {
	from, to, _ := history.SplitPair(k.source(at).Input) // split has checked the input
	switch k.ops[at].kind {
	case mismatch:
		v, _ := k.shownValue(at)
		return "the cas that found " + v
	case notFrom:
		return "the cas that did not find " + checker.ShowValue(from)
	}
	return "the cas from " + checker.ShowValue(from) + " to " + checker.ShowValue(to)
}

func appendPart(parts []string, noun, of string, values []string) []string {
	switch len(values) {
	case 0:
		return parts
	case 1:
		return append(parts, fmt.Sprintf("the %s %s %s", noun, of, values[0]))
	}
	return append(parts, fmt.Sprintf("the %ss %s %s", noun, of, checker.ShowList(values)))
}
