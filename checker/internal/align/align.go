// Package align compares the reads of a list with the longest one, for the checks that need the
// place of each value.
package align

import (
	"encoding/json"
	"fmt"

	"schism/checker"
	"schism/history"
)

// Read is the list that one operation read.
type Read struct {
	Op     *history.Operation
	Text   history.Value // canonical; nil is the empty list
	Values []string      // their canonical texts
	Prefix bool          // the longest read begins with these values

	places map[string]int // the first index of each value; a prefix shares those of the longest read
}

// Index returns the first place of a value in the list.
func (r *Read) Index(value string) (at int, there bool) {
	if r.places == nil {
		r.places = make(map[string]int, len(r.Values))
		for i := len(r.Values) - 1; i >= 0; i-- {
			r.places[r.Values[i]] = i
		}
	}
	at, there = r.places[value]
	return at, there && at < len(r.Values)
}

// Longest is the read with the longest text. Without reads it has no Op and no values.
type Longest struct {
	Read
	Repeats bool // it shows a value twice

	prefixes checker.Longest
}

// Find returns the longest read among the operations on a key.
func Find(ops []*history.Operation) (*Longest, error) {
	l := new(Longest)
	for _, o := range ops {
		if o.F != history.Read || o.Outcome != history.OK {
			continue
		}
		if text := textOf(o); l.Op == nil || len(text) > len(l.Text) {
			l.Op, l.Text = o, text
		}
	}
	if l.Op == nil {
		return l, nil
	}
	if err := l.parse(); err != nil {
		return nil, err
	}
	l.prefixes.Reset(l.Text)
	for i, value := range l.Values {
		l.prefixes.Add(len(value))
		first, _ := l.Index(value)
		l.Repeats = l.Repeats || first < i
	}
	return l, nil
}

// Align returns the list of another read on the key. It need not parse a prefix.
func (l *Longest) Align(o *history.Operation) (*Read, error) {
	r := &Read{Op: o, Text: textOf(o)}
	if n, is := l.prefixes.Begins(r.Text); is {
		r.Values, r.Prefix, r.places = l.Values[:n], true, l.places
		return r, nil
	}
	return r, r.parse()
}

func textOf(o *history.Operation) history.Value {
	if history.IsNil(o.Output) {
		return history.Value("[]")
	}
	return history.Canonical(o.Output)
}

func (r *Read) parse() error {
	var parts []json.RawMessage
	if json.Unmarshal(r.Text, &parts) != nil {
		return fmt.Errorf("event %d: %s is not a list", r.Op.Call, checker.ShowValue(r.Text))
	}
	for _, p := range parts {
		r.Values = append(r.Values, string(p))
	}
	return nil
}
