package importers

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"schism/history"
)

// isSchism looks for the header.
func isSchism(head []byte) bool {
	var header struct{ Schism json.RawMessage } // mistakes are reported later, with their line
	return json.Unmarshal(firstLine(head), &header) == nil && header.Schism != nil
}

// readSchism reads our own format. If the model has no name, it uses the one in the header.
func readSchism(in io.Reader, m Model) (*Import, error) {
	h, err := history.Collect(&ending{in: bufio.NewReaderSize(in, headSize)}) // does not add a second buffer
	if err != nil {
		return nil, err
	}
	if m.Name == "" {
		var known bool
		m, known = modelNamed(h.Header.Model)
		if !known {
			return nil, fmt.Errorf("line 1: unknown model %q in the header: use the program that added this model, or "+
				"name another model, such as --model cas-register", h.Header.Model)
		}
	}
	h.Header.Model = m.Name
	imported := &Import{History: h}
	for i := range h.Operations {
		if err := m.fits(&h.Operations[i]); err != nil {
			return nil, fmt.Errorf("line %d: %w", imported.Line(h.Operations[i].Call), err)
		}
	}
	return imported, nil
}

// fits returns an error if an operation does not match the model. A missing value does not count as
// null: otherwise all writes could seem to write null, and any history would be valid.
func (m Model) fits(o *history.Operation) error {
	op, err := m.op(o.F)
	if err != nil {
		return err
	}
	asks := op.Value == Takes || op.Value == Changes || op.Value == Transacts || op.Value == Moves
	answers := o.Outcome == history.OK && op.Value.answers()
	switch {
	case asks && len(o.Input) == 0:
		return fmt.Errorf("a %s has no \"value\"", o.F)
	case op.Value == Bare && !history.IsNil(o.Input):
		return fmt.Errorf("a %s has no value, but here it has %.40s", o.F, o.Input)
	case answers && len(o.Output) == 0:
		return fmt.Errorf("a %s is ok (event %d) without \"value\"", o.F, o.Return)
	case o.Outcome == history.OK && !answers && !history.IsNil(o.Output) &&
		history.Text(o.Output) != history.Text(o.Input):
		return fmt.Errorf("process %v was answered (event %d) that its %s of %s was one of %s", o.Process, o.Return, o.F,
			history.Text(o.Input), history.Text(o.Output))
	}
	if err := op.comparable(o); err != nil {
		return err
	}
	switch {
	case op.Value == Changes:
		_, _, err = history.SplitPair(o.Input)
	case op.Value == Transacts:
		err = m.transaction(op, o.Input)
	case op.Value == Moves:
		_, err = history.SplitTransfer(o.Input)
	case op.Value == Shows && answers:
		if _, err = history.SplitBalances(o.Output); err != nil {
			err = fmt.Errorf("a %s is ok (event %d): %w", o.F, o.Return, err)
		}
	}
	return err
}

// comparable returns an error if a value contains an object. Values are compared as texts, but the
// fields of an object may have any order. It allows the values that a checker parses.
func (op Op) comparable(o *history.Operation) error {
	if op.Value == Shows || op.Value == Moves || op.Value == Asks {
		return nil
	}
	const compares = "values can be null, true, false, numbers, strings, and lists of these"
	switch {
	case hasObject(o.Input):
		return fmt.Errorf("%.100s contains an object: "+compares, o.Input)
	case hasObject(o.Output):
		return fmt.Errorf("a %s is ok (event %d): %.100s contains an object: "+compares, o.F, o.Return, o.Output)
	case hasObject(o.Found()):
		return fmt.Errorf("a %s found (event %d): %.100s contains an object: "+compares, o.F, o.Return, o.Found())
	}
	return nil
}

// hasObject reports whether v contains an object. Braces in strings do not count.
func hasObject(v history.Value) bool {
	if bytes.IndexByte(v, '{') < 0 { // true for nearly all values
		return false
	}
	text := false
	for i := 0; i < len(v); i++ {
		switch {
		case v[i] == '"':
			text = !text
		case text && v[i] == '\\':
			i++
		case !text && v[i] == '{':
			return true
		}
	}
	return false
}

// isJepsenEDN, isPorcupineKV and isJSON look at the first event. They also accept an event with a
// mistake, so that the reader can report the mistake and its line.
func isJepsenEDN(head []byte) bool {
	e, ok := firstEvent(ednReader{text: head})
	return ok && e.key == nil || !ok && beginsAsEvent(ednReader{text: head})
}

func isPorcupineKV(head []byte) bool {
	e, ok := firstEvent(ednReader{text: head})
	return ok && e.key != nil
}

func firstEvent(r ednReader) (event, bool) {
	if _, _, err := r.enter(); err != nil {
		return event{}, false
	}
	m, err := r.form(1, 0)
	if err != nil {
		return event{}, false
	}
	e, err := eventOf(m)
	return e, err == nil
}

// beginsAsEvent reports whether the first form is a map whose first key is a field of events.
// Metadata or a tag may precede the map.
func beginsAsEvent(r ednReader) bool {
	if _, _, err := r.enter(); err != nil {
		return false
	}
	for {
		if ok, err := r.more(0); !ok || err != nil {
			return false
		}
		var err error
		switch r.text[r.pos] {
		case '{':
			r.pos++
			key, err := r.form(1, 0)
			if r.json && key.kind == str {
				key.kind = fieldName
			}
			return err == nil && new(fields).field(&key) != nil
		case '^':
			r.pos++
			_, err = r.form(1, 0)
		case '#':
			r.pos++
			_, err = r.token()
		default:
			return false
		}
		if err != nil {
			return false
		}
	}
}

func readJepsenEDN(in io.Reader, m Model) (*Import, error) {
	text, all, err := readMaps(in, m, false)
	if err != nil {
		return nil, err
	}
	return assemble(text, all, m)
}

// readPorcupineKV reads the same maps as readJepsenEDN, but each needs a :key.
func readPorcupineKV(in io.Reader, m Model) (*Import, error) {
	text, all, err := readMaps(in, m, false)
	if err != nil {
		return nil, err
	}
	for i := range all {
		if e := &all[i]; e.key == nil && e.process.IsClient() {
			return nil, inEvent(text, all, failAt(e.at, "the field :key is missing"))
		}
	}
	return assemble(text, all, m)
}

// readMaps reads a text in which each event is a map, in EDN or in JSON.
func readMaps(in io.Reader, m Model, json bool) ([]byte, []event, error) {
	text, err := readFor(m, in)
	if err != nil {
		return nil, nil, err
	}
	r := &ednReader{text: text, json: json}
	all, err := r.events()
	if err == nil && json {
		err = wellFormed(text, all)
	}
	return text, all, inEvent(text, all, err)
}

// readFor reads the text of a format that does not name its model.
func readFor(m Model, in io.Reader) ([]byte, error) {
	if m.Name == "" {
		return nil, errNoModel
	}
	return readAll(in)
}

var errNoModel = errors.New("this format does not name the model: add it, such as --model cas-register")
