package inline

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"schism/internal/lazy"
)

// selector finds a value in an answer: `.kvs[0].value | base64`. Each step takes the result of the
// step before it, and the first one takes the whole text. A result is decoded JSON, with numbers as
// json.Number; nil means that there is none.
type selector []func(a *answer, v any) any

const (
	pathSyntax   = `\.(?:(?:[\pL\pN_-]+|"[^"]*"|\[-?\d*\])\.?)*`
	regexpSyntax = `/(?:[^/\\]|\\.)+/`
)

var (
	firstStep = lazy.Regexp(`^(` + pathSyntax + `|` + regexpSyntax + `|base64|header [\w-]+)\s*(\|\s*|$)`)
	pathPart  = lazy.Regexp(`"[^"]*"|\[-?\d*\]|[^."\[]+`)
)

const selectorHint = "write a path into JSON: .kvs[0].value, a regular expression: /VALUE (.*)/, header NAME, " +
	"or several with | between them: .value | base64"

// newSelector reads a selector. With all, a regular expression finds the list of all its matches.
func newSelector(source string, all bool) (s selector, err error) {
	for rest := strings.TrimSpace(source); rest != ""; {
		m := firstStep().FindStringSubmatch(rest)
		if m == nil {
			return nil, fmt.Errorf("%q does not select a value", rest)
		}
		rest = rest[len(m[0]):]
		switch step := m[1]; step[0] {
		case '.':
			s = append(s, newPath(step).find)
		case '/':
			re, err := newRegexp(step)
			if err != nil {
				return nil, err
			}
			if re.NumSubexp() > 1 {
				return nil, errors.New("only one group can be the value: write (?:...) for the others")
			}
			s = append(s, onText(func(text string) any { return search(re, text, all) }))
		case 'b':
			s = append(s, onText(fromBase64))
		default:
			name := strings.TrimPrefix(step, "header ")
			s = append(s, func(a *answer, _ any) any {
				if values := a.header.Values(name); len(values) > 0 {
					return values[0]
				}
				return nil
			})
		}
	}
	return s, nil
}

func (s selector) find(a *answer) any { return s.from(a, a.text) }

// from starts with a part of the answer.
func (s selector) from(a *answer, v any) any {
	for _, step := range s {
		v = step(a, v)
	}
	return v
}

// newRegexp compiles /EXPRESSION/. ^ and $ match at each line.
func newRegexp(source string) (*regexp.Regexp, error) {
	source = source[1 : len(source)-1]
	if _, err := regexp.Compile(source); err != nil { // its error quotes only what the user wrote
		return nil, err
	}
	return regexp.Compile("(?m)" + source)
}

func search(re *regexp.Regexp, text string, all bool) any {
	var found []any
	for _, m := range re.FindAllStringSubmatch(text, -1) {
		found = append(found, m[len(m)-1])
	}
	switch {
	case len(found) == 0:
		return nil
	case len(found) == 1 || !all:
		return found[0]
	}
	return found
}

func fromBase64(text string) any {
	text = strings.NewReplacer("-", "+", "_", "/", "=", "").Replace(text)
	decoded, err := base64.RawStdEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	return string(decoded)
}

// onText makes a step that works on a text, or on each text of a list.
func onText(f func(string) any) func(*answer, any) any {
	var step func(*answer, any) any
	step = func(a *answer, v any) any {
		if list, ok := v.([]any); ok {
			return each(list, func(v any) any { return step(a, v) })
		}
		if text, ok := scalar(v); ok {
			return f(text)
		}
		return nil
	}
	return step
}

func each(list []any, f func(any) any) []any {
	results := make([]any, len(list))
	for i, v := range list {
		results[i] = f(v)
	}
	return results
}

// scalar returns the text of a string, a number or a boolean.
func scalar(v any) (string, bool) {
	switch v := v.(type) {
	case string:
		return v, true
	case json.Number:
		return string(v), true
	case bool:
		return strconv.FormatBool(v), true
	}
	return "", false
}

// path leads into JSON. Its parts are names, "names" in quotes, [indexes], and [] for all elements.
type path []string

func newPath(source string) path { return pathPart().FindAllString(source, -1) }

// find follows the path. A text is read as JSON first.
func (p path) find(a *answer, v any) any {
	if text, ok := v.(string); ok && text == a.text {
		v, _ = a.json()
	} else if ok {
		v, _ = decode(text)
	}
	return p.follow(v)
}

func (p path) follow(v any) any {
	for i, part := range p {
		if part[0] != '[' {
			object, _ := v.(map[string]any)
			v = object[strings.Trim(part, `"`)]
			continue
		}
		list, ok := v.([]any)
		if ok && part == "[]" {
			return each(list, p[i+1:].follow)
		}
		at, _ := strconv.Atoi(part[1 : len(part)-1])
		if at < 0 {
			at += len(list)
		}
		if at < 0 || at >= len(list) {
			return nil
		}
		v = list[at]
	}
	return v
}

// decode reads a text that is JSON from its beginning to its end.
func decode(text string) (v any, ok bool) {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	if d.Decode(&v) != nil || strings.TrimSpace(text[d.InputOffset():]) != "" {
		return nil, false
	}
	return v, true
}
