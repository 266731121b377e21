package txn

import (
	"encoding/json"
	"fmt"

	"schism/history"
)

// action is the kind of a step: a read, an append or a write.
type action = history.AccessKind

const (
	reads   = history.Reads
	appends = history.Appends
	writes  = history.Writes
)

// scanner parses the text of a transaction, [["append","x",1],["r","x",[1]]], without allocating.
// It only accepts the spelling that history.Canonical returns. It skips values without looking at
// them.
type scanner struct {
	text history.Value
	at   int
	// canonical says that the text comes from history.Canonical. Escapes in strings are accepted only
	// then, because elsewhere they may have several spellings.
	canonical bool
}

// parsedStep is one step, with the positions of its key and its value in the text.
type parsedStep struct {
	action         action
	keyFrom, keyTo uint32
	from, to       uint32
}

// start reads the opening bracket. It reports whether the transaction has no steps.
func (s *scanner) start() (empty bool, err error) {
	if len(s.text) < 2 || s.text[0] != '[' {
		return false, s.syntaxError()
	}
	if string(s.text) == "[]" {
		return true, nil
	}
	s.at = 1
	return false, nil
}

// next returns one step, and whether it is the last.
func (s *scanner) next() (p parsedStep, last bool, err error) {
	if !s.accept('[') {
		return p, false, s.syntaxError()
	}
	from := s.at
	if err := s.skipValue(); err != nil {
		return p, false, err
	}
	verb, is := s.text[from:s.at], false
	if len(verb) > 2 && verb[0] == '"' {
		p.action, is = history.KindOfAccess(string(verb[1 : len(verb)-1]))
	}
	if !is || !s.accept(',') {
		return p, false, s.syntaxError()
	}
	p.keyFrom = uint32(s.at)
	if err := s.skipValue(); err != nil {
		return p, false, err
	}
	p.keyTo = uint32(s.at)
	if !s.accept(',') {
		return p, false, s.syntaxError()
	}
	p.from = uint32(s.at)
	if err := s.skipValue(); err != nil {
		return p, false, err
	}
	p.to = uint32(s.at)
	switch {
	case !s.accept(']'):
		return p, false, s.syntaxError()
	case s.accept(','):
		return p, false, nil
	case s.accept(']') && s.at == len(s.text):
		return p, true, nil
	}
	return p, false, s.syntaxError()
}

func (s *scanner) accept(c byte) bool {
	if s.at < len(s.text) && s.text[s.at] == c {
		s.at++
		return true
	}
	return false
}

// skipValue skips one JSON value.
func (s *scanner) skipValue() error {
	depth, from := 0, s.at
	for ; s.at < len(s.text); s.at++ {
		switch c := s.text[s.at]; {
		case c == '"':
			if err := s.skipString(); err != nil {
				return err
			}
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			if depth == 0 {
				return s.checkNotEmpty(from)
			}
			depth--
		case c == ',' && depth == 0:
			return s.checkNotEmpty(from)
		case c <= ' ':
			return s.syntaxError()
		}
	}
	return s.syntaxError()
}

func (s *scanner) checkNotEmpty(from int) error {
	if s.at == from {
		return s.syntaxError()
	}
	return nil
}

// skipString skips to the closing quote. Escapes may have several spellings, so they are accepted
// only in canonical text.
func (s *scanner) skipString() error {
	for s.at++; s.at < len(s.text); s.at++ {
		switch s.text[s.at] {
		case '"':
			return nil
		case '\\':
			if !s.canonical {
				return s.syntaxError()
			}
			s.at++
		}
	}
	return s.syntaxError()
}

func (s *scanner) syntaxError() error {
	return fmt.Errorf("%.100s is not a transaction", s.text)
}

// parseSteps appends the steps of a text to all.
func parseSteps(all []parsedStep, text history.Value, canonical bool) ([]parsedStep, error) {
	s := scanner{text: text, canonical: canonical}
	empty, err := s.start()
	for last := empty; err == nil && !last; {
		var p parsedStep
		p, last, err = s.next()
		all = append(all, p)
	}
	return all, err
}

// parseTxn appends the steps of a text in any spelling to all. It also returns the text that the
// positions refer to.
func parseTxn(all []parsedStep, text history.Value) ([]parsedStep, history.Value, error) {
	old := len(all)
	all, err := parseSteps(all, text, false)
	if err != nil {
		text = history.Canonical(text)
		all, err = parseSteps(all[:old], text, true)
	}
	return all, text, err
}

// eachElement calls yield with the position of each element of a list, in order. The list is in
// canonical spelling. Nil is the empty list.
func eachElement(list history.Value, yield func(from, to int)) error {
	if history.IsNil(list) || string(list) == "[]" {
		return nil
	}
	s := scanner{text: list, at: 1, canonical: true}
	if list[0] != '[' {
		return fmt.Errorf("%.100s is not a list", list)
	}
	for {
		from := s.at
		if err := s.skipValue(); err != nil {
			return fmt.Errorf("%.100s is not a list", list)
		}
		yield(from, s.at)
		if !s.accept(',') {
			return nil
		}
	}
}

// keyName returns the name of a key: a string without its quotes, or the text of a number.
func keyName(text history.Value) string {
	var name string
	if text[0] == '"' && json.Unmarshal(text, &name) == nil {
		return name
	}
	return string(text)
}
