package hunt

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/internal/lazy"
	"schism/nemesis"
	"schism/scenario"
)

// fewerFaults returns edits that remove faults, the boldest first: all of them, all episodes but
// the last, halves of the episodes, and then single faults. A scenario ends where its anomaly
// showed, so the last episode is the most likely cause.
func fewerFaults(s *scenario.Scenario, doc *yaml.Node) []edit {
	edits, all := append(withoutAll(s, doc), onlyLast(s, doc)...), episodes(doc)
	if len(all) > 1 {
		for _, some := range halves(all)[1:] {
			edits = append(edits, without(doc, slices.Concat(some...)))
		}
	}
	edits = slices.Concat(edits, withoutEach(doc), withoutMoments(doc))
	for _, step := range slices.Concat(all...) {
		kind := step.Content[0]
		if milder := milderKinds[kind.Value]; milder != "" {
			edits = append(edits, edit{milder + " in place of " + words(step), func() { kind.Value = milder }})
		}
	}
	return edits
}

// milderKinds have a part of the effects of other kinds, and the same form.
var milderKinds = map[string]string{
	"torn-power-loss": "power-loss", "power-loss": "kill", "full-disk": "kill", "broken-disk": "kill",
}

// onlyLast removes all episodes but the last.
func onlyLast(_ *scenario.Scenario, doc *yaml.Node) []edit {
	all := episodes(doc)
	if len(all) < 2 {
		return nil
	}
	return []edit{without(doc, slices.Concat(all[:len(all)-1]...))}
}

// halves returns a list, its halves, their halves, and so on, down to the single elements.
func halves[T any](all []T) [][]T {
	parts := [][]T{all}
	for i := 0; i < len(parts); i++ {
		if part := parts[i]; len(part) > 1 {
			parts = append(parts, part[:len(part)/2], part[len(part)/2:])
		}
	}
	return parts
}

func withoutAll(s *scenario.Scenario, doc *yaml.Node) []edit {
	if len(s.Nemesis) == 0 {
		return nil
	}
	return []edit{{"without faults", func() { withoutFaults(doc, s.Shortest()) }}}
}

// withoutFaults lets the clients work for at least as long as they did with the faults.
func withoutFaults(doc *yaml.Node, length time.Duration) {
	drop(doc, "nemesis")
	put(doc, "workload", "duration", max(5*time.Second, length.Truncate(time.Second)+time.Second).String())
	drop(field(doc, "workload"), "stop")
}

// withoutEach removes one of several faults.
func withoutEach(doc *yaml.Node) (edits []edit) {
	if all := slices.Concat(episodes(doc)...); len(all) > 1 {
		for _, step := range all {
			edits = append(edits, without(doc, []*yaml.Node{step}))
		}
	}
	return edits
}

func without(doc *yaml.Node, faults []*yaml.Node) edit {
	return edit{"without " + words(faults...), func() { remove(doc, faults) }}
}

// episodes returns the steps with faults, each together with those inside it.
func episodes(doc *yaml.Node) (all [][]*yaml.Node) {
	for _, sequence := range sequences(doc) {
		for _, step := range sequence.Content {
			inside := append([]*yaml.Node{step}, stepsIn(field(step, "meanwhile"))...)
			if inside = slices.DeleteFunc(inside, func(n *yaml.Node) bool { return !hasFault(n) }); len(inside) > 0 {
				all = append(all, inside)
			}
		}
	}
	return all
}

func sequences(doc *yaml.Node) (all []*yaml.Node) {
	for _, entry := range cmp.Or(field(doc, "nemesis"), new(yaml.Node)).Content {
		if sequence := field(entry, "sequence"); sequence != nil {
			all = append(all, sequence)
		}
	}
	return all
}

// stepsIn returns the steps of a list, which may be nil, each before those inside it.
func stepsIn(list *yaml.Node) (all []*yaml.Node) {
	for _, step := range cmp.Or(list, new(yaml.Node)).Content {
		all = append(append(all, step), stepsIn(field(step, "meanwhile"))...)
	}
	return all
}

// remove removes faults, with the waits that belong to them. The faults inside them stay.
func remove(doc *yaml.Node, faults []*yaml.Node) {
	gone := slices.Clone(faults)
	for _, fault := range faults {
		name := field(fault, "name")
		if name == nil {
			continue
		}
		nodes := cmp.Or(selectorIn(fault.Content[1]), string(nemesis.One))
		for _, step := range steps(doc) {
			switch end := field(step, "end"); {
			case end == nil || end.Value != name.Value:
			case isMoment(step):
				drop(step, "end")
			default:
				gone = append(gone, step)
			}
			rename(step.Content[1], "nodes of "+name.Value, nodes)
		}
	}
	for _, sequence := range sequences(doc) {
		begin, left := firstWaits(sequence.Content), remaining(sequence.Content, gone)
		if len(begin) > 0 { // the cluster has nothing to recover from before the first fault
			left = slices.Concat(begin, left[len(firstWaits(left)):])
		}
		sequence.Content = left
	}
	dropIdleMoments(doc)
	dropIdleSteps(doc)
	schedule := field(doc, "nemesis")
	schedule.Content = slices.DeleteFunc(schedule.Content, func(entry *yaml.Node) bool {
		sequence := field(entry, "sequence")
		return sequence != nil && !slices.ContainsFunc(sequence.Content, hasFault)
	})
}

// dropIdleSteps removes what is left of faults that are gone: a recovery right after another one,
// and the early end of a fault that is over anyway.
func dropIdleSteps(doc *yaml.Node) {
	recovered := func(step *yaml.Node) bool { return step.Content[1].Value == "recovered" }
	for _, list := range sequences(doc) {
		var left, since []*yaml.Node // since the last fault or recovery
		back := false
		for _, step := range list.Content {
			if since = append(since, step); back && recovered(step) {
				since = nil
			} else if recovered(step) || !waits(step) || isMoment(step) {
				left, since, back = append(left, since...), nil, recovered(step)
			}
		}
		list.Content = append(left, since...)
	}
	for _, step := range steps(doc) {
		if inner, name := field(step, "meanwhile"), field(step, "name"); inner != nil && name != nil {
			last := len(inner.Content) - 1
			if end := inner.Content[last].Content; last > 0 && end[0].Value == "end" && end[1].Value == name.Value {
				inner.Content = inner.Content[:last]
			}
		}
	}
}

// remaining returns the steps of a list that are not gone. Of the waits on both sides of a fault
// that is gone, the later ones stay, so a sequence keeps its end.
func remaining(steps, gone []*yaml.Node) (left []*yaml.Node) {
	for i, step := range steps {
		var inside []*yaml.Node
		if inner := field(step, "meanwhile"); inner != nil {
			inside = remaining(inner.Content, gone)
			if inner.Content = inside; len(inside) == 0 {
				hollow(step)
			}
		}
		switch first := slices.IndexFunc(inside, func(n *yaml.Node) bool { return hasFault(n) || isMoment(n) }); {
		case !slices.Contains(gone, step):
			left = append(left, step)
		case first >= 0: // earlier steps wait for an effect of the fault that is gone
			left = append(left, inside[first:]...)
		case hasFault(step) && i+1 < len(steps) && waits(steps[i+1]) && !isMoment(steps[i+1]):
			for len(left) > 0 && waits(left[len(left)-1]) {
				left = left[:len(left)-1]
			}
		}
	}
	return left
}

// firstWaits returns the steps at the beginning of a list that wait for the cluster.
func firstWaits(steps []*yaml.Node) []*yaml.Node {
	return steps[:max(0, slices.IndexFunc(steps, func(step *yaml.Node) bool { return !waits(step) || isMoment(step) }))]
}

func waits(step *yaml.Node) bool {
	return step.Content[0].Value == "wait" || step.Content[0].Value == "until"
}

// hollow lets a fault last for a time instead of the steps inside it, unless it ends by itself.
func hollow(step *yaml.Node) {
	drop(step, "meanwhile")
	ends := func(k nemesis.Kind) bool { return k.Name == step.Content[0].Value && stays(k) }
	if !slices.ContainsFunc(nemesis.Kinds(), ends) {
		step.Content = append(step.Content, scalar("for"), scalar("1s"))
	}
}

var selector = lazy.Regexp(
	`\b(nodes of \w+|(\w+-)?leader\b|followers\b|one(-follower)?\b|minority\b|majority\b|all\b|random\(\d+\)|` +
		`n\d+\b)`)

// selectorIn returns the first selector of a fault, or "".
func selectorIn(n *yaml.Node) string {
	found := selector().FindString(n.Value)
	for _, child := range n.Content {
		found = cmp.Or(found, selectorIn(child))
	}
	return found
}

func rename(n *yaml.Node, from, to string) {
	n.Value = strings.ReplaceAll(n.Value, from, to)
	for _, child := range n.Content {
		rename(child, from, to)
	}
}

// words names some faults.
func words(steps ...*yaml.Node) string {
	var names []string
	for _, step := range steps {
		value := *step.Content[1]
		if len(value.Content) > 0 {
			value.Style = yaml.FlowStyle
		}
		text, _ := yaml.Marshal(&value) // it was read from YAML
		names = append(names, step.Content[0].Value+": "+strings.TrimSpace(string(text)))
	}
	return strings.Join(names, ", ")
}

// hasFault reports whether a step has a fault, which schism writes first.
func hasFault(step *yaml.Node) bool {
	return slices.Contains(nemesis.KindNames(), step.Content[0].Value)
}

func faults(s *scenario.Scenario) []string {
	var kinds []string
	for _, p := range s.Nemesis.Faults(s.Workload.Duration) {
		kinds = append(kinds, p.What.Fault.Kind())
	}
	return kinds
}
