package importers

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/history"
	"schism/internal/lazy"
)

// value converts a form to a value of a history. Checkers compare values as texts. So forms that
// are equal in Clojure must become equal texts, and all others different ones: a keyword keeps its
// colon, a list becomes a vector, 1N becomes 1, but 1.0 does not. A form without a unique spelling
// in JSON is an error.
func (f *form) value() (history.Value, error) {
	switch f.kind {
	case keyword:
		return quote(string(f.text)), nil
	case str:
		text, err := f.string()
		if err != nil {
			return nil, err
		}
		return quote(text), nil
	case vector:
		return f.list()
	case scalar:
		switch {
		case f.isNil():
			return history.Nil, nil
		case string(f.text) == "true" || string(f.text) == "false":
			return history.Value(f.text), nil
		case !symbolic(f.text) && f.text[0] != '\\':
			return number(f)
		}
	}
	return nil, failAt(f.at, "the value is %s: values can be nil, true, false, numbers, strings, keywords, and "+
		"vectors of these", f.what())
}

func (f *form) what() string {
	switch f.kind {
	case mapping:
		return "a map"
	case set:
		return "a set"
	case vector:
		return "a vector"
	case tagged:
		return fmt.Sprintf("tagged #%s", f.items[0].text)
	}
	return fmt.Sprintf("%.40s", f.text)
}

func (f *form) list() (history.Value, error) {
	all := history.Value{'['}
	for i := range f.items {
		v, err := f.items[i].value()
		if err != nil {
			return nil, err
		}
		if i > 0 {
			all = append(all, ',')
		}
		all = append(all, v...)
	}
	return append(all, ']'), nil
}

// string returns the text of a str form.
func (f *form) string() (string, error) {
	if !utf8.Valid(f.text) {
		return "", failAt(f.at, "a string is not valid UTF-8: %.40q", f.text)
	}
	if bytes.IndexByte(f.text, '\\') < 0 {
		return string(f.text[1 : len(f.text)-1]), nil
	}
	// The escapes are those of JSON. But JSON also requires escapes for line ends and other control
	// characters.
	var plain bytes.Buffer
	for i, c := range f.text {
		switch {
		case c >= ' ':
			plain.WriteByte(c)
		case f.text[i-1] == '\\':
			return "", failAt(f.at, "the string %.40q has an invalid escape sequence", f.text)
		default:
			fmt.Fprintf(&plain, `\u%04x`, c)
		}
	}
	text, err := history.Unquote(plain.Bytes())
	if err != nil {
		return "", failAt(f.at, "the string %w", err)
	}
	return text, nil
}

func quote(text string) history.Value {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false) // people read it
	if err := enc.Encode(text); err != nil {
		panic(fmt.Sprintf("importers: quote %q: %v", text, err)) // a string can always be encoded
	}
	return history.Canonical(bytes.TrimSuffix(b.Bytes(), []byte("\n")))
}

var (
	integer  = lazy.Regexp(`^[+-]?(0|[1-9][0-9]*)N?$`)
	floating = lazy.Regexp(`^[+-]?(0|[1-9][0-9]*)(\.[0-9]*)?([eE][+-]?[0-9]+)?$`)
)

// plainInteger reports whether a token is an integer as JSON spells it. Nearly all are.
func plainInteger(token []byte) bool {
	digits := token
	if len(digits) > 1 && digits[0] == '-' && digits[1] != '0' {
		digits = digits[1:]
	}
	for _, c := range digits {
		if c < '0' || c > '9' {
			return false
		}
	}
	return len(digits) == 1 || len(digits) > 1 && digits[0] != '0'
}

// number returns the spelling that all equal numbers share.
func number(f *form) (history.Value, error) {
	switch {
	case plainInteger(f.text):
		return history.Value(f.text), nil
	case integer().Match(f.text):
		digits := strings.TrimSuffix(strings.TrimPrefix(string(f.text), "+"), "N")
		if digits == "-0" {
			digits = "0"
		}
		return history.Value(digits), nil
	case !floating().Match(f.text):
		return nil, failAt(f.at, "%.40s: only integers and floating-point numbers are supported", f.text)
	}
	n, err := strconv.ParseFloat(string(f.text), 64)
	if errors.Is(err, strconv.ErrRange) {
		return nil, failAt(f.at, "the number %.40s is too large", f.text)
	}
	if err != nil {
		return nil, failAt(f.at, "the number %.40s: %w", f.text, err)
	}
	text := strconv.FormatFloat(n+0, 'g', -1, 64) // + 0: -0.0 equals 0.0
	if !strings.ContainsAny(text, ".e") {
		text += ".0" // 1.0 does not equal 1
	}
	return history.Value(text), nil
}

// whole parses a form that must be an integer of 0 or more, such as an index. Spreadsheets and data
// frames also write it as 7.0, 2e+06 or "7".
func (f *form) whole() (int64, error) {
	digits := string(f.text)
	if f.kind == str {
		digits, _ = f.string() // if it cannot be read, it is no number
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		const exact = 1 << 53 // a larger number may have lost digits
		if x, no := strconv.ParseFloat(digits, 64); no == nil && x == math.Trunc(x) && math.Abs(x) < exact {
			n, err = int64(x), nil
		}
	}
	if f.kind != scalar && f.kind != str || err != nil || n < 0 {
		return 0, failAt(f.at, "%.40s is not a whole number of 0 or more", f.what())
	}
	return n, nil
}
