package draw

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"

	"schism/internal/lazy"
	"schism/nemesis"
)

// The forms of faults and the files of recipes have choices and placeholders. Both are replaced in
// the text, within one line, so the line of a mistake stays that of the file.

// A placeholder stands for a value that depends on the system or the run.
type placeholder struct {
	example  string // for checks without a system
	argument bool   // it takes a number: $beats(2)
	value    func(e *episode, n float64) any
}

// placeholders has all but $nodes and $failure, by their names. docs/recipes.md explains them.
var placeholders = map[string]placeholder{
	"attempt":  {"1s", false, func(e *episode, _ float64) any { return e.attempt() }},
	"beats":    {"1s", true, func(e *episode, n float64) any { return e.beats(n) }},
	"crash":    {"kill", false, func(e *episode, _ float64) any { return e.crashKind() }},
	"follower": {"one", false, (*episode).knownFollower},
	"lag":      {"1s", true, func(e *episode, n float64) any { return e.lag(n) }},
	"patience": {"30s", false, func(e *episode, _ float64) any { return e.patience() + e.base.Workload.Timeout }},
	"rate":     {"0.95", false, func(e *episode, _ float64) any { return e.speed(pick(e.random, -1.0, -1, -1, 1)) }},
	"slow":     {"0.95", false, func(e *episode, _ float64) any { return e.speed(-1) }},
	"task":     {`""`, false, (*episode).anyTask},
	"time":     {"1s", false, (*episode).nearTimeout},
}

// knownFollower is a follower that can be chosen while there is no leader. A guess would wait.
func (e *episode) knownFollower(float64) any {
	if e.Leads {
		return nemesis.OneFollower
	}
	return nemesis.One
}

func (e *episode) nearTimeout(float64) any {
	if e.mild {
		return e.lag(unnoticed)
	}
	return e.beats(pick(e.random, unnoticed, nearly, nearly, nearly, 2))
}

// speed returns the fastest (sign is 1) or slowest (-1) clock that the system tolerates.
func (w *writer) speed(sign float64) float64 { return (100 + sign*math.Floor(100*w.drift)) / 100 }

var (
	failureOf = lazy.Regexp(`\$failure: *(\[[^\]\n]*\]|[^,}#\r\n]*[^,}#\s])`)
	rest      = lazy.Regexp(`\brest\b`) // no nodes are left for it after all
	word      = lazy.Regexp(`\$([a-z]+)(?:\( *(\d{1,4}(?:\.\d*)?|\.\d+) *\))?`)
)

// replace replaces the placeholders of a text. failure returns a form for $failure. Other words
// after a dollar sign stay, since commands and patterns may have them.
func replace(text string, nodes nemesis.Selector, failure func() form, value func(placeholder, float64) any) string {
	text = failureOf().ReplaceAllStringFunc(text, func(found string) string {
		return strings.ReplaceAll(string(failure()), "$nodes", failureOf().FindStringSubmatch(found)[1])
	})
	return word().ReplaceAllStringFunc(text, func(found string) string {
		if found == "$nodes" {
			return string(nodes)
		}
		parts := word().FindStringSubmatch(found)
		p, known := placeholders[parts[1]]
		if !known || p.argument != (parts[2] != "") {
			return found
		}
		n, _ := strconv.ParseFloat(parts[2], 64) // the pattern allows only a number, or none
		return fmt.Sprint(value(p, n))
	})
}

// fill replaces the placeholders of a text by the values for this run.
func (e *episode) fill(text string, nodes nemesis.Selector) string {
	failure := func() form {
		kind, _ := e.deposing()
		return isolating(cmp.Or(kind, "kill")) // without any, the recipe does not apply
	}
	return replace(text, nodes, failure, func(p placeholder, n float64) any { return p.value(e, n) })
}

// sample decides the choices of a text, and replaces its placeholders by examples.
func sample(text string, random *rand.Rand) string {
	return replace(decks{}.decide(text, random), nemesis.One, func() form { return isolating("kill") },
		func(p placeholder, _ float64) any { return p.example })
}
