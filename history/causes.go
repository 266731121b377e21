package history

import (
	"fmt"
	"slices"
	"strings"

	"schism/internal/lazy"
)

// LastLine separates the text of an incident from the last line of the node's log, if that line
// does not describe the cause.
const LastLine = "; last log line: "

// Causes groups incidents by their cause. Two incidents have the same cause if their texts differ
// only in the nodes, in numbers such as addresses, and in the text after LastLine.
type Causes struct{ all []*cause }

type cause struct {
	pattern string
	what    string // text of the first incident
	nodes   []string
	times   int
}

var numbers = lazy.Regexp(`0x[0-9a-f]+|[0-9]+`)

// Add adds an incident, and reports whether it is the first one with its cause.
func (c *Causes) Add(e Event) (first bool) {
	what := strings.TrimPrefix(e.Error, e.Node+" ")
	pattern, _, _ := strings.Cut(what, LastLine)
	pattern = numbers().ReplaceAllString(pattern, "#")
	i := slices.IndexFunc(c.all, func(known *cause) bool { return known.pattern == pattern })
	if first = i < 0; first {
		i = len(c.all)
		c.all = append(c.all, &cause{pattern: pattern, what: what})
	}
	known := c.all[i]
	known.times++
	if e.Node != "" && !slices.Contains(known.nodes, e.Node) {
		known.nodes = append(known.nodes, e.Node)
		slices.Sort(known.nodes)
	}
	return first
}

// Strings returns a line for each cause: "5 times: n1, n2, n3 exited unexpectedly, exit status 2".
func (c *Causes) Strings() []string {
	var lines []string
	for _, known := range c.all {
		line := strings.TrimSpace(strings.Join(known.nodes, ", ") + " " + known.what)
		if len(known.nodes) > 1 && strings.HasPrefix(known.what, "still does ") {
			line = "each of " + line
		}
		if known.times > 1 {
			line = fmt.Sprintf("%d times: %s", known.times, line)
		}
		lines = append(lines, line)
	}
	return lines
}
