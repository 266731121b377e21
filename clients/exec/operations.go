package exec

import (
	"maps"
	"slices"

	"schism/clients"
	"schism/configs/strictyaml"
	"schism/workload"
)

// Operations are those of each workload that Supports and Workloads allow.
func (d *Driver) Operations() clients.Operations {
	var models []string
	for _, name := range d.Workloads {
		kind, _ := workload.Find(name) // Check reports an unknown one
		models = append(models, kind.Model)
	}
	switch {
	case d.Supports == nil && d.Workloads == nil:
		return clients.Of(clients.Models()...)
	case d.Supports == nil:
		return clients.Of(models...)
	}
	all := clients.Only(d.Supports)
	maps.DeleteFunc(all, func(model string, _ []string) bool { return models != nil && !slices.Contains(models, model) })
	return all
}

// Choices returns the values of fields, for the schema.
func (*Driver) Choices() map[string][]string {
	var all []string
	for _, kind := range workload.Kinds() {
		all = slices.AppendSeq(all, maps.Keys(kind.Mix))
	}
	slices.Sort(all)
	return map[string][]string{"operations": slices.Compact(all), "workloads": workload.Names()}
}

// Check reports operations and workloads that do not exist, or that do not fit together.
func (d *Driver) Check(doc *strictyaml.Document) {
	known := d.Choices()["operations"]
	for i, f := range d.Supports {
		if !slices.Contains(known, f) {
			doc.Errorf(strictyaml.DidYouMean(f, known), []any{&d.Supports[i], d}, "unknown operation %q", f)
			return
		}
	}
	for i, name := range d.Workloads {
		at := []any{&d.Workloads[i], d}
		if kind, ok := workload.Find(name); !ok {
			doc.Errorf(strictyaml.DidYouMean(name, workload.Names()), at, "unknown workload %q", name)
		} else if d.Operations()[kind.Model] == nil {
			doc.Errorf("add them, or remove the workload", at, "operations lacks some that the workload %s needs", name)
		}
	}
	if len(d.Workloads) == 0 && len(d.Operations()) == 0 {
		doc.Errorf("write operations: [read, write], for example", []any{&d.Supports, d},
			"no workload can do with these operations")
	}
}
