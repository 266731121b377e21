package hunt

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/history"
	"schism/nemesis"
	"schism/scenario"
)

// struck returns the scenario of a run without the faults that had not struck when the run ended.
// They cannot be a cause of what it found. With byName, faults of `one` name the node that they
// struck.
func struck(text []byte, dir history.RunDir, byName bool) ([]byte, error) {
	h, err := history.Load(dir.History())
	if err != nil {
		return nil, err
	}
	places := make(map[string]history.Fault)
	for _, f := range h.Struck() {
		places[f.Resolved().Step] = f.Resolved()
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return nil, err
	}
	schedule := field(doc.Content[0], "nemesis")
	if schedule == nil {
		return text, nil
	}
	left := 0
	for i, entry := range schedule.Content {
		number := 0
		var visit func(steps *yaml.Node)
		visit = func(steps *yaml.Node) {
			steps.Content = slices.DeleteFunc(steps.Content, func(step *yaml.Node) bool {
				number++
				place := fmt.Sprintf("%d.1.%d", i+1, number) // as nemesis.Planned.Place writes it
				if inner := field(step, "meanwhile"); inner != nil {
					if visit(inner); len(inner.Content) == 0 {
						hollow(step)
					}
				}
				fault, ok := places[place]
				if !ok || !hasFault(step) {
					return hasFault(step)
				}
				if left++; byName {
					nameOne(step.Content[1], fault.Targets[string(nemesis.One)], h.Header.Nodes)
				}
				return false
			})
		}
		if steps := field(entry, "sequence"); steps != nil {
			visit(steps)
		}
	}
	if left == 0 {
		withoutFaults(doc.Content[0])
	}
	return scenario.Layout(&doc)
}

// nameOne replaces the selector `one` in a fault by the node that it chose. Else another node is
// struck when the scenario loses a step or its seed, and the shrinking keeps a second fault only as
// a second chance. The nodes that a smaller cluster lacks get no name.
func nameOne(fault *yaml.Node, chosen, nodes []string) {
	if fault.Value == string(nemesis.One) && len(chosen) == 1 && slices.Index(nodes, chosen[0]) < fewestNodes {
		fault.SetString(chosen[0])
	}
	for _, part := range fault.Content {
		nameOne(part, chosen, nodes)
	}
}
