package strictyaml

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
)

// maxCombinations limits how often a file is read, because each combination is checked.
const maxCombinations = 1000

// Vary is a field of a file that lists several values for some settings:
//
//	vary:
//	  workload.timeout: [500ms, 8s]
//
// One combination of them is put into the file before it is read.
type Vary struct {
	Field string
	// Fixed are the paths of settings that cannot vary.
	Fixed []string
	// Combination is the number of the one to read, from 0 on.
	Combination int
	// Combinations is how many the file has; 0: it has no such field.
	Combinations int
	// Choice has the chosen values as text, by the paths of their settings.
	Choice map[string]string
}

// lay takes the field out of the document and puts the chosen values into the rest. A setting that
// has its value by set does not vary. lay returns the assignments for all other fields.
func (v *Vary) lay(d *Document, set []string) (rest []string) {
	if v == nil || d.root.Kind != yaml.MappingNode {
		return set
	}
	for _, s := range set {
		if strings.HasPrefix(s, v.Field+"=") {
			d.set(s)
		} else {
			rest = append(rest, s)
		}
	}
	key, all := d.take(v.Field)
	if key == nil {
		return rest
	}
	v.Combinations, v.Choice = 1, make(map[string]string)
	for _, f := range d.Fields(all) {
		if IsSet(f.Key.Value, set) {
			continue
		}
		if slices.Contains(v.Fixed, f.Key.Value) {
			d.Fail(f.Key, "write it outside of "+v.Field, "%s cannot vary", f.Key.Value)
		}
		values := f.Value.Content
		if f.Value.Kind != yaml.SequenceNode {
			d.wrongType(f.Value, "a list of values, such as [500ms, 8s]")
			continue
		}
		if len(values) == 0 {
			d.Fail(f.Value, "remove it", "%s has no values", f.Key.Value)
			continue
		}
		chosen := values[choose(v.Combination, v.Combinations, len(values))]
		v.Combinations *= len(values)
		if v.Combinations > maxCombinations {
			d.Fail(key, "vary fewer settings", "%s has more than %d combinations", v.Field, maxCombinations)
			v.Combinations = 1
			return rest
		}
		v.record(f.Key.Value, chosen)
		if slot := d.find(f.Key, f.Key.Value); slot != nil {
			*slot = yamlnode.Merged(*slot, chosen)
		}
	}
	return rest
}

// record adds a value to the choice, and a mapping field by field.
func (v *Vary) record(path string, n *yaml.Node) {
	if n.Kind != yaml.MappingNode || len(n.Content) == 0 {
		v.Choice[path] = text(n)
	}
	for key, value := range yamlnode.Fields(n) {
		v.record(path+"."+key.Value, value)
	}
}

// IsSet reports whether one of the assignments replaces the value of a path.
func IsSet(path string, set []string) bool {
	return slices.ContainsFunc(set, func(assignment string) bool {
		replaced, _, _ := strings.Cut(assignment, "=")
		return strings.HasPrefix(path+".", replaced+".")
	})
}

// choose returns which of n values a combination has, if the settings before have this number of
// combinations. The values take turns, so that the first runs already have all of them. Where the
// turns would repeat themselves, they skip one value.
func choose(combination, before, n int) int {
	gcd, rest := before, n
	for rest != 0 {
		gcd, rest = rest, gcd%rest
	}
	turn := combination % (before * n)
	return (turn + turn/(before*n/gcd)) % n
}

// text returns a value on one line.
func text(n *yaml.Node) string {
	var parts []string
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 {
			parts[len(parts)-1] += ": " + text(child)
		} else {
			parts = append(parts, text(child))
		}
	}
	switch n.Kind {
	case yaml.MappingNode:
		return "{" + strings.Join(parts, ", ") + "}"
	case yaml.SequenceNode:
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return n.Value
}
