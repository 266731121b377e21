package hunt

import (
	"slices"

	"gopkg.in/yaml.v3"

	"schism/nemesis"
)

// isMoment reports whether a step waits for a line or a call.
func isMoment(step *yaml.Node) bool {
	return step.Content[0].Value == "until" && step.Content[1].Kind == yaml.MappingNode
}

// withoutMoments returns edits after which a fault strikes at any time, and at any node.
func withoutMoments(doc *yaml.Node) (edits []edit) {
	for _, step := range steps(doc) {
		if isMoment(step) {
			edits = append(edits, edit{"without " + words(step), func() { forgetMoment(doc, step) }})
		}
	}
	return edits
}

// requiredMoments returns edits after which a run is vacuous if a moment does not come.
func requiredMoments(doc *yaml.Node) (edits []edit) {
	for _, step := range steps(doc) {
		if isMoment(step) && field(step.Content[1], "optional") != nil {
			edits = append(edits, edit{"without optional in " + words(step), func() { drop(step.Content[1], "optional") }})
		}
	}
	return edits
}

// dropIdleMoments removes the waits for moments at which no fault strikes any more.
func dropIdleMoments(doc *yaml.Node) {
	for _, list := range stepLists(doc) {
		for i, step := range slices.Backward(list.Content) {
			if isMoment(step) && (i+1 == len(list.Content) || !hasFault(list.Content[i+1])) {
				forgetMoment(doc, step)
			}
		}
	}
}

// forgetMoment removes the wait for a moment. If it ends a fault, or is the only step inside one, a
// simpler step takes its place.
func forgetMoment(doc, step *yaml.Node) {
	if name := field(step, "name"); name != nil {
		for _, other := range steps(doc) {
			rename(other.Content[1], "nodes of "+name.Value, string(nemesis.One))
		}
	}
	for _, list := range stepLists(doc) {
		switch i, end := slices.Index(list.Content, step), field(step, "end"); {
		case i < 0:
		case end != nil:
			step.Content = []*yaml.Node{scalar("end"), end}
		case len(list.Content) == 1:
			step.Content = []*yaml.Node{scalar("wait"), scalar("1s")}
		default:
			list.Content = slices.Concat(list.Content[:i], list.Content[i+1:])
		}
	}
}

// stepLists returns the sequences, and the lists of steps inside faults.
func stepLists(doc *yaml.Node) []*yaml.Node {
	lists := sequences(doc)
	for _, step := range steps(doc) {
		if inner := field(step, "meanwhile"); inner != nil {
			lists = append(lists, inner)
		}
	}
	return lists
}
