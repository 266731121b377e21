package importers

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"
)

// This file reads the extensible data notation, as far as histories need it:
// https://github.com/edn-format/edn. It does not use a library, because those for Go do not report
// line numbers.

// maxDepth limits the nesting of forms. In Jepsen's own histories the depth is at most about 10.
const maxDepth = 100

// formKind is the type of a form.
type formKind uint8

const (
	scalar    formKind = iota // nil, true, false, a number, a symbol, a character
	keyword                   // :ok
	str                       // "a \"text\"", as written, with its quotes
	vector                    // [1 2] and (1 2), which are equal in Clojure
	mapping                   // {:a 1}: keys and values alternate
	fieldName                 // the name of a field in JSON, as written, with its quotes
	set                       // #{1 2}
	tagged                    // #inst "2026": the tag and the tagged form
)

// form is one value in EDN. Its text and items share memory with the input, and must not be
// changed.
type form struct {
	kind  formKind
	at    int    // offset of the first byte
	text  []byte // of a scalar, keyword, str or fieldName
	items []form // of all others
}

// isNil reports whether f is nil or missing.
func (f *form) isNil() bool { return f == nil || f.kind == scalar && string(f.text) == "nil" }

// isSymbol reports whether f is a bare name such as x.
func (f *form) isSymbol() bool {
	switch string(f.text) {
	case "nil", "true", "false":
		return false
	}
	return f.kind == scalar && symbolic(f.text) && f.text[0] != '\\'
}

// word returns the text of a keyword or a string without its colon: ok for :ok, "ok" and ":ok". It
// is empty for other forms.
func (f *form) word() []byte {
	switch f.kind {
	case keyword:
		return f.text[1:]
	case str, fieldName:
		if bytes.IndexByte(f.text, '\\') < 0 {
			return bytes.TrimPrefix(f.text[1:len(f.text)-1], []byte(":"))
		}
		text, _ := f.string() // empty if it cannot be read
		return []byte(strings.TrimPrefix(text, ":"))
	}
	return nil
}

// clone returns a copy of f, so that the form around it can be freed.
func (f *form) clone() *form {
	if f == nil {
		return nil
	}
	return new(*f)
}

// ednReader reads forms from a text.
type ednReader struct {
	text  []byte
	pos   int
	json  bool   // the text is JSON: colons are white space, null is nil, and maps have fieldNames
	spare []form // memory for the items of the next top-level map
	// record turns a top-level map into an event. If it is nil, the map is an event.
	record func(form) (event, error)
}

// positioned is an error with a position in the text.
type positioned struct {
	at  int
	err error
}

func (p *positioned) Error() string { return p.err.Error() }
func (p *positioned) Unwrap() error { return p.err }

// failAt returns an error about the byte at an offset.
func failAt(at int, format string, args ...any) error {
	return &positioned{at: at, err: fmt.Errorf(format, args...)}
}

// more skips white space and comments, and reports whether anything is left. A comment may contain
// a whole form, #_ [1 2], which counts for the depth like others.
func (r *ednReader) more(depth int) (bool, error) {
	for r.pos < len(r.text) {
		switch c := r.text[r.pos]; {
		case c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == ',' || c == '\f' || c == '\v':
			r.pos++
		case c == ':' && r.json:
			r.pos++
		case c == ';':
			end := bytes.IndexByte(r.text[r.pos:], '\n')
			if end < 0 {
				r.pos = len(r.text)
				return false, nil
			}
			r.pos += end + 1
		case c == '#' && r.pos+1 < len(r.text) && r.text[r.pos+1] == '_':
			at := r.pos
			r.pos += 2
			if _, err := r.form(depth+1, at); err != nil {
				return false, err
			}
		default:
			return true, nil
		}
	}
	return false, nil
}

// form reads the next form. If there is none, the error names owner, the offset of the form that is
// incomplete without it.
func (r *ednReader) form(depth, owner int) (form, error) {
	if depth > maxDepth {
		return form{}, failAt(r.pos, "more than %d nested forms: this is not an event", maxDepth)
	}
	ok, err := r.more(depth)
	if err != nil {
		return form{}, err
	}
	if !ok {
		return form{}, r.unfinished(owner)
	}
	at := r.pos
	switch c := r.text[at]; c {
	case '[':
		return r.collection(vector, 1, ']', depth)
	case '(':
		return r.collection(vector, 1, ')', depth)
	case '{':
		return r.mapping(depth)
	case '"':
		return r.string()
	case '#':
		if bytes.HasPrefix(r.text[at:], []byte("#{")) {
			return r.collection(set, 2, '}', depth)
		}
		return r.tagged(depth)
	case ']', ')', '}':
		return form{}, failAt(at, "unexpected %q", c)
	}
	return r.token()
}

func (r *ednReader) unfinished(owner int) error {
	return failAt(owner, "missing end of %.40q", r.text[owner:])
}

func (r *ednReader) collection(kind formKind, opening int, end byte, depth int) (form, error) {
	f := form{kind: kind, at: r.pos}
	switch {
	case depth == 1 && kind == mapping:
		f.items, r.spare = r.spare, nil
	case kind == vector:
		f.items = make([]form, 0, 2) // most vectors are pairs
	}
	r.pos += opening
	for {
		ok, err := r.more(depth)
		if err != nil {
			return f, err
		}
		if !ok {
			return f, r.unfinished(f.at)
		}
		if r.text[r.pos] == end {
			r.pos++
			return f, nil
		}
		item, err := r.form(depth+1, f.at)
		if err != nil {
			return f, err
		}
		f.items = append(f.items, item)
	}
}

func (r *ednReader) mapping(depth int) (form, error) {
	f, err := r.collection(mapping, 1, '}', depth)
	if err != nil {
		return f, err
	}
	if len(f.items)%2 != 0 {
		return f, failAt(f.at, "a map has a key without a value")
	}
	for i := 0; r.json && i < len(f.items); i += 2 {
		if f.items[i].kind == str {
			f.items[i].kind = fieldName
		}
	}
	return f, nil
}

// tagged reads #tag form. If the tag is that of a record and the form is a map, it returns the map:
// some events of Jepsen look like this. A map with a namespace, #:db{:error 1}, is no record,
// because its fields have other names. Clojure also prints #"a pattern", #'a-variable and ##NaN.
func (r *ednReader) tagged(depth int) (form, error) {
	at := r.pos
	r.pos++
	if bytes.HasPrefix(r.text[r.pos:], []byte(`"`)) {
		pattern, err := r.string()
		return form{kind: tagged, at: at, items: []form{pattern}}, err
	}
	tag, err := r.token()
	if err != nil {
		return tag, err
	}
	switch {
	case tag.text[0] == '\'' || tag.text[0] == '#':
		return form{at: at, text: r.text[at:r.pos:r.pos]}, nil
	case tag.kind != keyword && !symbolic(tag.text):
		return tag, failAt(at, "#%s is not a valid tag", tag.text)
	}
	value, err := r.form(depth+1, at)
	if err != nil || value.kind == mapping && tag.kind == scalar && bytes.IndexByte(tag.text, '.') >= 0 {
		return value, err
	}
	return form{kind: tagged, at: at, items: []form{tag, value}}, nil
}

func (r *ednReader) string() (form, error) {
	at := r.pos
	for i := at + 1; i < len(r.text); i++ {
		switch r.text[i] {
		case '\\':
			i++
		case '"':
			r.pos = i + 1
			return form{kind: str, at: at, text: r.text[at:r.pos:r.pos]}, nil
		}
	}
	return form{}, r.unfinished(at)
}

// token reads a number, a keyword, a symbol or a character. It does not check whether a number is
// valid: form.value does that, where it matters.
func (r *ednReader) token() (form, error) {
	at, end := r.pos, r.pos
	if end < len(r.text) && r.text[end] == '\\' { // the character itself may be any one: \( \space
		_, size := utf8.DecodeRune(r.text[end+1:])
		end += 1 + size
	}
	for end < len(r.text) && !delimits(r.text[end]) {
		end++
	}
	r.pos = end
	f := form{at: at, text: r.text[at:end:end]}
	switch {
	case len(f.text) == 0 || string(f.text) == ":" || !utf8.Valid(f.text):
		return f, failAt(at, "%.20q is not valid EDN", r.text[at:min(len(r.text), max(end, at+1))])
	case f.text[0] == ':':
		f.kind = keyword
	case r.json && string(f.text) == "null":
		f.text = []byte("nil")
	}
	return f, nil
}

func delimits(c byte) bool {
	return c <= ' ' || strings.IndexByte(",;\"[](){}\\", c) >= 0
}

// symbolic reports whether a token is a symbol (including nil, true and false) and not a number.
func symbolic(token []byte) bool {
	if len(token) == 0 {
		return false
	}
	c := token[0]
	if (c == '-' || c == '+') && len(token) > 1 {
		c = token[1]
	}
	return c < '0' || c > '9'
}
