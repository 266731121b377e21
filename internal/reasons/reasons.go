// Package reasons counts why operations did not succeed, and puts the counts into a few words.
package reasons

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/internal/lazy"
	"schism/internal/plain"
	"schism/internal/secrets"
)

// Package history explains these reasons.
const (
	Mismatch  = "mismatch"
	Aborted   = "aborted, as the workload asked"
	Compacted = "compacted"
)

// Conflict is the reason for an operation of several requests whose key changed between them.
const Conflict = "another operation came in between"

// NoCreate is why a client does not send a cas that expects no value, if it cannot say that.
const NoCreate = "a cas of a new key needs client.create"

// IsServed reports whether an operation failed only because of what it asked for.
func IsServed(why string) bool {
	return why == Mismatch || why == Aborted || why == Compacted || why == Conflict
}

// Count counts reasons. The zero value is empty. It is not safe for concurrent use.
type Count struct{ times map[answer]int }

type answer struct{ node, key, why string }

// Add counts one answer of a node to an operation on a key. It is cheap: clients wait for it.
func (c *Count) Add(node, key, why string) {
	if c.times == nil {
		c.times = make(map[answer]int)
	}
	if !strings.Contains(why, key) {
		key = ""
	}
	c.times[answer{node, key, why}]++
}

// group has the reasons that differ only in numbers, keys and addresses.
type group struct {
	shape, example string
	times          int
}

// groups returns the most frequent group, and the most frequent other one that is not routine. That
// one comes first if the other is routine.
func groups(times map[answer]int) []group {
	byShape := make(map[string]group)
	for a, n := range times {
		shape := Shape(withoutKey(a.why, a.key))
		g, known := byShape[shape]
		if !known || a.why < g.example { // the same one in every check of a history
			g.example = a.why
		}
		byShape[shape] = group{shape, g.example, g.times + n}
	}
	all := slices.SortedFunc(maps.Values(byShape), func(a, b group) int {
		return cmp.Or(b.times-a.times, strings.Compare(a.shape, b.shape))
	})
	if len(all) < 2 {
		return all
	}
	other := slices.IndexFunc(all[1:], func(g group) bool { return !g.routine() })
	switch {
	case other < 0:
		return all[:1]
	case all[0].routine():
		return []group{all[1+other], all[0]}
	}
	return []group{all[0], all[1+other]}
}

// refusal matches what healthy nodes answer when they do not lead. It only orders reasons.
var refusal = lazy.Regexp(`(?i)not[ _-]?(the |a )?(leader|master|primary)|redirect|\bmoved\b|read[ _-]?only`)

func (g group) routine() bool { return IsServed(g.example) || refusal().MatchString(g.example) }

func words(groups []group, width int) string {
	var all []string
	for _, g := range groups {
		all = append(all, fmt.Sprintf("%d× %s", g.times, Line(cmp.Or(g.example, "no reason given"), width)))
	}
	return strings.Join(all, ", ")
}

// String returns the main reasons, short enough for a progress line: "27× ValueError, 54× not
// leader". It is empty if there are none.
func (c *Count) String() string { return words(groups(c.times), 60) }

// mostParts limits the parts of ByNode.
const mostParts = 5

// ByNode returns the main reasons of each node: "n1: 27× ValueError; n2, n3: 54× not leader". Nodes
// with only routine refusals come last.
func (c *Count) ByNode() string {
	type part struct {
		nodes  []string
		groups []group
	}
	byNode := make(map[string]map[answer]int)
	for a, n := range c.times {
		if byNode[a.node] == nil {
			byNode[a.node] = make(map[answer]int)
		}
		byNode[a.node][a] = n
	}
	var parts []part
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		own := groups(byNode[node])
		i := slices.IndexFunc(parts, func(p part) bool {
			return slices.EqualFunc(p.groups, own, func(a, b group) bool { return a.shape == b.shape })
		})
		if i < 0 {
			parts = append(parts, part{[]string{node}, own})
			continue
		}
		parts[i].nodes = append(parts[i].nodes, node)
		for j, g := range own {
			parts[i].groups[j].times += g.times
		}
	}
	var real, routine []string
	for _, p := range parts {
		text := strings.TrimPrefix(plain.Text(strings.Join(p.nodes, ", "), "")+": "+words(p.groups, 200), ": ")
		if p.groups[0].routine() {
			routine = append(routine, text)
		} else {
			real = append(real, text)
		}
	}
	all := append(real, routine...)
	if len(all) > mostParts {
		all = append(all[:mostParts], "…")
	}
	return strings.Join(all, "; ")
}

// varying matches an address, or words with digits and the punctuation between them.
var varying = lazy.Regexp(`[\w.-]+:\d+\b|-?\w*\d\w*([.:-]+\w*\d\w*)*`)

// Shape returns the same text for texts that differ only in numbers and addresses.
func Shape(text string) string { return varying().ReplaceAllString(text, "#") }

var word = lazy.Regexp(`\w+`)

// withoutKey replaces the key by a number. A key such as x is also a part of other words.
func withoutKey(text, key string) string {
	switch {
	case key == "":
		return text
	case word().FindString(key) != key:
		return strings.ReplaceAll(text, key, "0")
	}
	return word().ReplaceAllStringFunc(text, func(w string) string {
		if w == key {
			return "0"
		}
		return w
	})
}

// Line makes text from a node safe to show as a part of a line: without passwords and control
// characters, and no longer than width. It leaves out the middle, because a chain of errors and a
// traceback have their cause at the end.
func Line(text string, width int) string {
	line := []rune(plain.Text(strings.Join(strings.Fields(secrets.Mask(text)), " "), ""))
	if len(line) <= width {
		return string(line)
	}
	return string(line[:width/2]) + "…" + string(line[len(line)-(width-1)/2:])
}
