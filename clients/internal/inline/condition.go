package inline

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// Conditions describe answers. One of them must hold. In YAML they are a list, or a single one.
type Conditions []string

// DecodeYAML reads a condition or a list of them.
func (c *Conditions) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	for _, n := range oneOrMore(n) {
		text := "null"
		if n.Value != text {
			d.Value(n, &text)
		}
		*c = append(*c, text)
	}
}

// MarshalYAML writes what DecodeYAML reads.
func (c Conditions) MarshalYAML() (any, error) {
	if len(c) == 1 {
		return c[0], nil
	}
	return []string(c), nil
}

// condition is one of Conditions: `404 and /no such key/`.
type condition struct {
	source string
	status func(*answer) bool // nil: it names none
	terms  []func(*answer) bool
	// exact is true if a term requires some content. Other conditions also hold for answers that
	// their author has never seen.
	exact bool
}

type conditions []condition

const conditionHint = `write a status: 404 or NotFound, the whole answer: OK, ` +
	`a regular expression: /not the leader/, or a comparison in JSON: .error == "no key"; join them with and`

const endOfTerm = `(?:\s+and\s+|$)`

var (
	statusTerm  = lazy.Regexp(`^([\w-]+)` + endOfTerm)
	regexpTerm  = lazy.Regexp(`^(` + regexpSyntax + `)` + endOfTerm)
	compareTerm = lazy.Regexp(`^(` + pathSyntax + `)\s*([=!]=)\s*("(?:[^"\\]|\\.)*"|'[^']*'|\S.*?)` + endOfTerm)
	onlyPath    = lazy.Regexp(`^` + pathSyntax + `$`)
)

func newCondition(source string, p *protocol) (c condition, err error) {
	c.source = source
	for rest := strings.TrimSpace(source); ; {
		var m []string
		if m = statusTerm().FindStringSubmatch(rest); m != nil && c.status == nil && p.status(m[1]) != nil {
			c.status = p.status(m[1])
		} else if m = regexpTerm().FindStringSubmatch(rest); m != nil {
			re, err := newRegexp(m[1])
			if err != nil {
				return c, err
			}
			c.require(true, func(a *answer) bool { return re.MatchString(a.text) })
		} else if m = compareTerm().FindStringSubmatch(rest); m != nil {
			c.compare(newPath(m[1]), m[2] == "==", m[3])
		} else if rest != "" && strings.ContainsAny(rest[:1], "^/.") {
			return c, fmt.Errorf("%q is not a condition", rest)
		} else {
			whole := unquote(rest)
			c.require(true, func(a *answer) bool { return a.text == whole })
			return c, nil
		}
		if rest = rest[len(m[0]):]; rest == "" {
			return c, nil
		}
	}
}

func (c *condition) require(exact bool, term func(*answer) bool) {
	c.terms, c.exact = append(c.terms, term), c.exact || exact
}

// compare requires JSON in which the left side equals the right one, or does not. The right side is
// null, a path or a text. Numbers and strings with the same text are equal.
func (c *condition) compare(left path, equal bool, right string) {
	other := func(any) any { return unquote(right) }
	if onlyPath().MatchString(right) {
		other = newPath(right).follow
	}
	c.require(equal != (right == "null"), func(a *answer) bool {
		root, ok := a.json()
		found := left.follow(root)
		if !ok || right == "null" {
			return ok && (found == nil) == equal
		}
		wanted := other(root)
		return found != nil && wanted != nil && (show(found) == show(wanted)) == equal
	})
}

// show returns a result of a selector as text.
func show(v any) string {
	if text, ok := scalar(v); ok {
		return text
	}
	var text strings.Builder
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	_ = out.Encode(v) // it came from JSON
	return strings.TrimSuffix(text.String(), "\n")
}

func unquote(text string) string {
	if len(text) >= 2 && text[0] == '\'' && text[len(text)-1] == '\'' {
		return text[1 : len(text)-1]
	}
	if s, err := strconv.Unquote(text); err == nil {
		return s
	}
	return text
}

func (c condition) holds(a *answer) bool {
	if c.status != nil && !c.status(a) {
		return false
	}
	for _, term := range c.terms {
		if a.doubtful || !term(a) {
			return false
		}
	}
	return true
}

// match reports whether one of the conditions holds.
func (all conditions) match(a *answer) bool {
	for _, c := range all {
		if c.holds(a) {
			return true
		}
	}
	return false
}

// uncertain matches the usual ways to say that an operation may still take effect.
var uncertain = lazy.Regexp(`(?i)^50[24]\b|timed? ?-?out|deadline|cancell?ed|leadership lost|lost leadership`)

// refuse is match for conditions of a refusal. A wide one, such as 5xx or /error/, does not hold
// for a time-out, unless it names that.
func (all conditions) refuse(a *answer) bool {
	for _, c := range all {
		if c.holds(a) &&
			(!uncertain().MatchString(a.status+" "+a.text) || uncertain().MatchString(c.source)) {
			return true
		}
	}
	return false
}

var errorReport = lazy.Regexp(`(?i)^-?err|"err(or)?"\s*:\s*("[^"]|\{\s*")`)

// reportsError looks for the usual ways to report an error in spite of the status 200.
func reportsError(text string) bool {
	return strings.Contains(strings.ToLower(text), "err") && errorReport().MatchString(text) // the first is faster
}

// prove is match for conditions that make an answer count as a result, from which the checks draw
// conclusions. An error page must not become one by chance: `absent: ""` does not hold for an empty
// 503, and `ok: 200` does not hold for 200 {"error": "timeout"}.
func (all conditions) prove(a *answer) bool {
	for _, c := range all {
		switch {
		case a.failed && c.status == nil:
		case !c.holds(a):
		case a.failed || c.exact || !reportsError(a.text):
			return true
		}
	}
	return false
}
