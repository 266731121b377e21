package hunt

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/history"
	"schism/scenario"
)

// struck returns the scenario of a run without the faults that had not struck when the run ended.
// They cannot be a cause of what it found.
func struck(text []byte, dir history.RunDir) ([]byte, error) {
	h, err := history.Load(dir.History())
	if err != nil {
		return nil, err
	}
	places := make(map[string]bool)
	for _, f := range h.Struck() {
		places[f.Resolved().Step] = true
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
				fault := hasFault(step)
				if fault && places[place] {
					left++
				}
				return fault && !places[place]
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
