package exec

import (
	"maps"
	"slices"

	"schism/clients"
	"schism/configs/strictyaml"
	"schism/workload"
)

// Operations are those of each workload that Supports allows.
func (d *Driver) Operations() clients.Operations {
	if d.Supports == nil {
		return clients.Of(clients.Models()...)
	}
	return clients.Only(d.Supports)
}

// Choices returns the values of fields, for the schema.
func (*Driver) Choices() map[string][]string {
	var all []string
	for _, kind := range workload.Kinds() {
		all = slices.AppendSeq(all, maps.Keys(kind.Mix))
	}
	slices.Sort(all)
	return map[string][]string{"operations": slices.Compact(all)}
}

// Check reports operations that do not exist, or that are not enough for any workload.
func (d *Driver) Check(doc *strictyaml.Document) {
	known := d.Choices()["operations"]
	for i, f := range d.Supports {
		if !slices.Contains(known, f) {
			doc.Errorf(strictyaml.DidYouMean(f, known), []any{&d.Supports[i], d}, "unknown operation %q", f)
			return
		}
	}
	if len(d.Operations()) == 0 {
		doc.Errorf("write operations: [read, write], for example", []any{&d.Supports, d},
			"no workload can do with these operations")
	}
}
