package checkertest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// Stamp gives the operations times that follow from their events, and nodes. So a sentence that
// names the wrong one of two operations is false.
func Stamp(ops []history.Operation) {
	for i := range ops {
		o := &ops[i]
		o.CallTime, o.ReturnTime = time.Duration(o.Call)*time.Millisecond, time.Duration(o.Return)*time.Millisecond
		o.Node = fmt.Sprint("n", 1+o.Call%3)
	}
}

// Truthful returns an error unless the message and the proof of an anomaly are true for the whole
// history, and fit its name. Both must consist of the clauses in this package, so a new sentence
// fails until it has a clause that says when it is true.
//
// A clause is a text with placeholders. <did f> is a phrase about the focus. The letters a, b and c
// stand for any operations of the proof, and <v>, <u>, <n> and <m> for any values and numbers.
// Within an anomaly a, v and u keep their meaning; the others only within their clause. v begins as
// the value that the focus saw, if that is a single one.
func Truthful(h *history.History, a checker.Anomaly) error {
	body, titled := strings.CutPrefix(a.Message, checker.KindOf(a.Name).Title+": ")
	r := newReader(h, a)
	for _, f := range r.proof {
		c := claim{reader: r, f: f}
		if seen := shown(f); len(seen) == 1 && !isList(f.Output) {
			c.v = seen[0]
		}
		if titled && f.Call == a.Focus && c.read(messages(), body, func(c claim) bool {
			return c.named && c.read(proofs(), a.Proof, func(claim) bool { return true })
		}) {
			return nil
		}
	}
	return fmt.Errorf("no known clause is true here, or none gives the reason for a %s: %q\n%s\n%s", a.Name, r.stuck,
		a.Message, a.Proof)
}

// clause is a part of a sentence.
type clause struct {
	text  string
	holds func(claim) bool // nil: the placeholders say all
	names string           // the anomalies for which it is a reason. Empty: it may stand in any.
}

// reader reads the sentences of one anomaly.
type reader struct {
	h          *history.History
	anomaly    checker.Anomaly
	all, proof []*history.Operation // with one more operation for each step of a transaction
	finals     []*history.Operation // with the value of the key as their output
	stuck      string               // the text after the last true clause
}

func newReader(h *history.History, a checker.Anomaly) *reader {
	r := &reader{h: h, anomaly: a, stuck: a.Message}
	for _, o := range h.Operations {
		r.all = append(append(r.all, &o), steps(o)...)
	}
	for _, o := range h.FinalReads {
		read := finalValue(o, a.Key)
		r.finals = append(r.finals, &read)
	}
	for _, o := range slices.Concat(r.all, r.finals) {
		if slices.Contains(a.Ops, o.Call) {
			r.proof = append(r.proof, o)
		}
	}
	return r
}

// claim has the meanings of the placeholders so far.
type claim struct {
	*reader
	f, a, b, c *history.Operation
	v, u, n, m string
	named      bool // a clause was a reason for the name of the anomaly
}

// read reports whether the text is a sequence of true clauses with a full stop, for which then
// holds.
func (c claim) read(clauses []clause, text string, then func(claim) bool) bool {
	if text == "." {
		return then(c)
	}
	c.stuck, c.b, c.c, c.n, c.m = text, nil, nil, "", ""
	for _, one := range clauses {
		if one.names != "" && !slices.Contains(strings.Fields(one.names), c.anomaly.Name) {
			continue
		}
		if c.match(one.text, text, func(c claim, rest string) bool {
			c.named = c.named || one.names != ""
			return (one.holds == nil || one.holds(c)) && c.read(clauses, rest, then)
		}) {
			return true
		}
	}
	return false
}

var word = regexp.MustCompile(`^("[^"]*"|\[[^\]]*\]|[^ ,.:;]+)`)

// match tries each meaning of the placeholders with which the text begins like the pattern.
func (c claim) match(pattern, text string, then func(c claim, rest string) bool) bool {
	literal, pattern, more := strings.Cut(pattern, "<")
	text, ok := strings.CutPrefix(text, literal)
	if !ok || !more {
		return ok && then(c, text)
	}
	placeholder, after, _ := strings.Cut(pattern, ">")
	if value := c.value(placeholder); value != nil {
		if *value == "" {
			*value = word.FindString(text)
		}
		return *value != "" && c.match(*value+after, text, then)
	}
	name, letters, _ := strings.Cut(placeholder, " ")
	var ops []*history.Operation
	for _, letter := range letters {
		switch o := c.operation(letter); {
		case o == nil:
		case *o != nil:
			ops = append(ops, *o)
		default:
			return slices.ContainsFunc(c.proof, func(one *history.Operation) bool {
				*o = one
				return c.match("<"+pattern, text, then)
			})
		}
	}
	return slices.ContainsFunc(c.phrases(name, ops, text), func(phrase string) bool {
		return c.match(strings.ReplaceAll(phrase, " _>", " "+letters+">")+after, text, then)
	})
}

func (c *claim) value(name string) *string {
	switch name {
	case "v":
		return &c.v
	case "u":
		return &c.u
	case "n":
		return &c.n
	case "m":
		return &c.m
	}
	return nil
}

func (c *claim) operation(letter rune) **history.Operation {
	switch letter {
	case 'f':
		return &c.f
	case 'a':
		return &c.a
	case 'b':
		return &c.b
	case 'c':
		return &c.c
	}
	return nil
}
