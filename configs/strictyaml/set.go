package strictyaml

import (
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
)

// set puts a value into the document before it is read, so that what is wrong with it is found and
// told as if it stood in the file: "workload.rate=500/s". A number in the path is a place in a
// list, from 0 on.
func (d *Document) set(assignment string) {
	path, text, ok := strings.Cut(assignment, "=")
	source := "--set " + path
	key := &yaml.Node{Line: 1, Column: 1}
	d.from(source, key)
	if !ok || path == "" {
		d.Fail(key, "write path=value, such as workload.rate=500/s", "this is not an assignment")
		return
	}
	var err error
	doc := recentValues.parse(text, func() (*yaml.Node, bool) {
		doc := new(yaml.Node)
		err = yaml.Unmarshal([]byte(text), doc)
		return doc, err == nil
	})
	if err != nil {
		d.Fail(key, "check the brackets and quotes", "invalid YAML: %s", strings.TrimPrefix(err.Error(), "yaml: "))
		return
	}
	value := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Line: 1, Column: 1}
	if len(doc.Content) > 0 {
		value = doc.Content[0]
	}
	d.from(source, value)
	if !d.refuseAliases(value) {
		return
	}
	if slot := d.find(key, path); slot != nil {
		*slot = value
	}
}

// from remembers that a node does not stand in the file.
func (d *Document) from(source string, n *yaml.Node) {
	d.sources[n] = source
	for _, child := range n.Content {
		d.from(source, child)
	}
}

// find returns where the value of a path stands, or will stand: fields that are missing are made.
// It returns nil if there is no such place. Errors are reported at key, where the path is written.
func (d *Document) find(key *yaml.Node, path string) **yaml.Node {
	names := strings.Split(path, ".")
	slot := &d.root
	for i, name := range names {
		if (*slot).Tag == "!!null" { // an empty field
			*slot = d.made(key, &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map"})
		}
		slot = d.slot(key, *slot, names[:i], name)
		if slot == nil {
			return nil
		}
	}
	return slot
}

// slot is where the value of a name stands in at, or will stand. It is nil if there is no such
// place.
func (d *Document) slot(key, at *yaml.Node, above []string, name string) **yaml.Node {
	where := strings.Join(above, ".")
	switch at.Kind {
	case yaml.MappingNode:
		if i := yamlnode.Index(at, name); i >= 0 {
			return &at.Content[i+1]
		}
		at.Content = append(at.Content,
			d.made(key, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: name}),
			d.made(key, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}))
		return &at.Content[len(at.Content)-1]
	case yaml.SequenceNode:
		i, err := strconv.Atoi(name)
		if err == nil && i >= 0 && i < len(at.Content) {
			return &at.Content[i]
		}
		d.Fail(key, "", "%s is a list of %d, so it has no index %q", where, len(at.Content), name)
	default:
		d.Fail(key, "", "%s is a single value and has no field %q", where, name)
	}
	return nil
}

// made gives a new node the place of key.
func (d *Document) made(key, n *yaml.Node) *yaml.Node {
	n.Line, n.Column = key.Line, key.Column
	if source, ok := d.sources[key]; ok {
		d.sources[n] = source
	}
	return n
}
