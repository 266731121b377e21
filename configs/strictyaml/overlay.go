package strictyaml

import (
	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
)

// Overlays are alternatives that a file has under one of its fields: each a name and what it puts
// over the rest of the file. A mapping is laid over a mapping field by field; whatever else there
// is takes the place of what stood there.
type Overlays struct {
	// Field holds the alternatives. It is no field of the value that is read.
	Field string
	// Choice is the one that is laid over the file; empty: none is.
	Choice string
	names  []string
}

// Names are the alternatives of the file that was read, in its order.
func (o *Overlays) Names() []string { return o.names }

// lay takes the alternatives out of the document and puts the chosen one over the rest.
func (o *Overlays) lay(d *Document) {
	if o == nil || d.root.Kind != yaml.MappingNode {
		return
	}
	key, all := d.take(o.Field)
	if key == nil {
		if o.Choice != "" {
			d.Fail(d.root, "", "cannot select %s: the file has no %s", o.Choice, o.Field)
		}
		return
	}
	var chosen *yaml.Node
	for _, f := range d.Fields(all) {
		o.names = append(o.names, f.Key.Value)
		if f.Key.Value == o.Choice {
			chosen = f.Value
		}
	}
	switch {
	case o.Choice == "":
	case chosen == nil:
		d.Fail(all, DidYouMean(o.Choice, o.names), "unknown variant %q", o.Choice)
	case chosen.Kind == yaml.MappingNode:
		d.root = yamlnode.Merged(d.root, chosen)
	case chosen.Tag != "!!null":
		d.wrongType(chosen, "fields, each as `name: value`")
	}
}

// take removes a field from the document and returns its key and value, or nil if there is none.
// It reports a field that is empty.
func (d *Document) take(field string) (key, value *yaml.Node) {
	at := yamlnode.Index(d.root, field)
	if at < 0 {
		return nil, nil
	}
	key, value = d.root.Content[at], d.root.Content[at+1]
	yamlnode.Drop(d.root, field)
	if value.Kind == yaml.MappingNode && len(value.Content) == 0 {
		d.Fail(key, "remove the field", "%s is empty", field)
	}
	return key, value
}
