// Package yamlnode reads and edits the mappings of a parsed YAML document. Whatever only reads
// treats nil, a list and a scalar as a mapping without fields, so lookups need no checks between
// them.
package yamlnode

import (
	"iter"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"
)

// Scalar returns a node with this text. YAML infers its type.
func Scalar(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

// Fields yields the keys and values of a mapping, in its order.
func Fields(n *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(key, value *yaml.Node) bool) {
		for i := 0; n != nil && n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
			if !yield(n.Content[i], n.Content[i+1]) {
				return
			}
		}
	}
}

// Index returns where a key stands in n.Content, or -1. Its value is the next element.
func Index(n *yaml.Node, key string) int {
	for k := range Fields(n) {
		if k.Value == key {
			return slices.Index(n.Content, k)
		}
	}
	return -1
}

// Field returns the value of a key, or nil.
func Field(n *yaml.Node, key string) *yaml.Node {
	if i := Index(n, key); i >= 0 {
		return n.Content[i+1]
	}
	return nil
}

// At returns the value at a path such as cluster.options, or nil. The empty path is n itself.
func At(n *yaml.Node, path string) *yaml.Node {
	for key := range strings.FieldsFuncSeq(path, func(c rune) bool { return c == '.' }) {
		n = Field(n, key)
	}
	return n
}

// Put sets the value at a path below the mapping n, and adds the mappings that are missing on the
// way. Those that exist must be mappings. An old field keeps its position; a new one comes last.
func Put(n *yaml.Node, path string, value *yaml.Node) {
	key, rest, nested := strings.Cut(path, ".")
	if Index(n, key) < 0 {
		n.Content = append(n.Content, Scalar(key), &yaml.Node{Kind: yaml.MappingNode})
	}
	if nested {
		Put(Field(n, key), rest, value)
	} else {
		n.Content[Index(n, key)+1] = value
	}
}

// Drop removes a field, if there is one.
func Drop(n *yaml.Node, key string) {
	if i := Index(n, key); i >= 0 {
		n.Content = slices.Delete(n.Content, i, i+2)
	}
}

// Without returns a shallow copy of a mapping that lacks these fields.
func Without(n *yaml.Node, keys ...string) *yaml.Node {
	rest := *n
	rest.Content = slices.Clone(n.Content)
	for _, key := range keys {
		Drop(&rest, key)
	}
	return &rest
}

// Merged returns over laid on top of base, and changes neither. It merges two mappings field by
// field; any other value replaces the one below it.
func Merged(base, over *yaml.Node) *yaml.Node {
	if base.Kind != yaml.MappingNode || over.Kind != yaml.MappingNode {
		return over
	}
	all := Without(base)
	for key, value := range Fields(over) {
		if i := Index(all, key.Value); i >= 0 {
			all.Content[i+1] = Merged(all.Content[i+1], value)
		} else {
			all.Content = append(all.Content, key, value)
		}
	}
	return all
}
