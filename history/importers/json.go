package importers

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
)

func isJSON(head []byte) bool {
	_, ok := firstEvent(ednReader{text: head, json: true})
	return ok || beginsAsEvent(ednReader{text: head, json: true})
}

// readJSON reads Jepsen's events in JSON, in the form that elle-cli accepts: all in one array, or
// one object after the other.
func readJSON(in io.Reader, m Model) (*Import, error) {
	text, all, err := readMaps(in, m, true)
	if err != nil {
		return nil, err
	}
	return assemble(text, all, m)
}

// wellFormed returns an error if a text is not valid JSON. The reader of EDN, which has read the
// events, is less strict: for example, it needs no commas.
func wellFormed(text []byte, events []event) error {
	from := 0
	if !bytes.HasPrefix(bytes.TrimLeft(text, " \t\r\n"), []byte("[")) {
		for i := 1; i < len(events); i++ {
			if err := valid(text, from, events[i].at); err != nil {
				return err
			}
			from = events[i].at
		}
	}
	return valid(text, from, len(text))
}

// valid returns an error if a part of a text is not one JSON value.
func valid(text []byte, from, to int) error {
	if json.Valid(text[from:to]) {
		return nil
	}
	err := json.Unmarshal(text[from:to], new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		from += max(0, int(syntax.Offset)-1)
	}
	return failAt(from, "invalid JSON: %w", err)
}
