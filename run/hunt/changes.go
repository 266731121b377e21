package hunt

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/nemesis"
	"schism/scenario"
)

// change makes a scenario a bit smaller.
type change struct {
	*small // the scenario after it
	Attempt
}

// changes returns what could make a scenario smaller, the boldest changes first. free says which
// settings may return to their usual values.
func changes(now *small, free func(path string) bool) iter.Seq[change] {
	smaller := func(doc *yaml.Node) []edit {
		return slices.Concat(shorterRun(now.s, doc), dropFields(doc, free), smallerValues(now.s, doc), shorterTimes(doc))
	}
	ofSteps := func(doc *yaml.Node) []edit {
		return slices.Concat(oneEpisode(doc), dropSteps(doc), bareSteps(doc), plainNodes(doc))
	}
	return func(yield func(change) bool) {
		count := make(map[string]int)
		for k, list := range []func(doc *yaml.Node) []edit{ofSteps, smaller} {
			for i := 0; ; i++ {
				what, text := edited(now.text, list, i)
				if what == "" {
					break
				}
				count[what]++
				s, err := scenario.Parse("", text)
				if err == nil && fair(now.s, s) && !yield(change{&small{s, text}, Attempt{what, count[what], k == 0}}) {
					return
				}
			}
		}
	}
}

// edited returns a text after the ith edit of a list. what is empty if there are fewer.
func edited(text []byte, list func(doc *yaml.Node) []edit, i int) (what string, changed []byte) {
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return "", nil
	}
	edits := list(doc.Content[0])
	if i >= len(edits) {
		return "", nil
	}
	edits[i].do()
	changed, _ = scenario.Layout(&doc) // an empty text is no scenario
	return edits[i].what, changed
}

// fair reports whether a changed scenario tests the same system, with faults that it must survive.
func fair(before, s *scenario.Scenario) bool {
	ok := s.Cluster.Name() == before.Cluster.Name()
	s.Nemesis.Each(func(step *nemesis.Step) {
		if clock, is := step.Fault.(*nemesis.Clock); is && math.Abs(clock.Rate-1) > drift(s)+1e-9 {
			ok = false
		}
	})
	return ok
}

// edit is a change of a document that is not made yet.
type edit struct {
	what string
	do   func()
}

// field returns the value of a field, or nil.
func field(n *yaml.Node, name string) *yaml.Node {
	for i := 0; i+1 < len(n.Content) && n.Kind == yaml.MappingNode; i += 2 {
		if n.Content[i].Value == name {
			return n.Content[i+1]
		}
	}
	return nil
}

func drop(n *yaml.Node, name string) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			n.Content = slices.Delete(n.Content, i, i+2)
			return
		}
	}
}

// lists returns all lists of steps, each before those inside its steps.
func lists(doc *yaml.Node) (all []*yaml.Node) {
	schedule := field(doc, "nemesis")
	if schedule == nil {
		return nil
	}
	var visit func(steps *yaml.Node)
	visit = func(steps *yaml.Node) {
		for _, step := range steps.Content {
			for _, name := range []string{"sequence", "meanwhile"} {
				if inner := field(step, name); inner != nil {
					all = append(all, inner)
					visit(inner)
				}
			}
		}
	}
	visit(schedule)
	return append([]*yaml.Node{schedule}, all...)
}

// oneEpisode removes all faults, or keeps a single episode. The last one comes first, because a run
// ends at its first anomaly.
func oneEpisode(doc *yaml.Node) []edit {
	schedule := field(doc, "nemesis")
	if schedule == nil {
		return nil
	}
	edits := []edit{{"without faults", func() { withoutFaults(doc) }}}
	for _, entry := range schedule.Content {
		steps := field(entry, "sequence")
		if steps == nil || len(steps.Content) == 1 {
			continue
		}
		for _, step := range slices.Backward(steps.Content) {
			if hasFault(step) {
				edits = append(edits, edit{"only " + words([]*yaml.Node{step}), func() {
					schedule.Content, steps.Content = []*yaml.Node{entry}, []*yaml.Node{step}
				}})
			}
		}
	}
	return edits
}

// dropSteps removes halves of a list of steps, then single steps.
func dropSteps(doc *yaml.Node) []edit {
	var edits []edit
	for _, list := range lists(doc) {
		for size := (len(list.Content) + 1) / 2; size > 0; size /= 2 {
			for i := 0; i < len(list.Content) && len(list.Content) > size; i += size {
				end := min(i+size, len(list.Content))
				edits = append(edits, edit{"without " + words(list.Content[i:end]),
					func() { list.Content = slices.Delete(list.Content, i, end) }})
			}
		}
	}
	return edits
}

func withoutFaults(doc *yaml.Node) {
	drop(doc, "nemesis")
	put(doc, "workload", "duration", "5s")
	drop(field(doc, "workload"), "stop")
}

// bareSteps removes a fault around others, or the others inside it.
func bareSteps(doc *yaml.Node) []edit {
	var edits []edit
	for _, list := range lists(doc) {
		for i, step := range list.Content {
			inner := field(step, "meanwhile")
			if inner == nil {
				continue
			}
			edits = append(edits, edit{"without " + words([]*yaml.Node{step}) + " around its steps", func() {
				list.Content = slices.Replace(list.Content, i, i+1, inner.Content...)
			}}, edit{"without the steps inside " + words([]*yaml.Node{step}), func() { hollow(step) }})
		}
	}
	return edits
}

// hollow lets a fault last for a time instead of the steps inside it.
func hollow(step *yaml.Node) {
	drop(step, "meanwhile")
	step.Content = append(step.Content, scalar("for"), scalar("1s"))
}

var nodesOf = regexp.MustCompile(`nodes of \w+`)

// plainNodes replaces the nodes of an earlier step by other ones, so that this step is not needed,
// and shapes of partitions by two groups.
func plainNodes(doc *yaml.Node) []edit {
	var edits []edit
	var visit func(n *yaml.Node)
	visit = func(n *yaml.Node) {
		if cut := field(n, "partition"); cut != nil && cut.Kind == yaml.ScalarNode {
			edits = append(edits, edit{"partition: [minority, rest] in place of " + cut.Value, func() {
				*cut = yaml.Node{Kind: yaml.SequenceNode,
					Content: []*yaml.Node{scalar(string(nemesis.Minority)), scalar(string(nemesis.Rest))}}
			}})
		}
		if again := nodesOf.FindString(n.Value); again != "" {
			for _, selector := range []nemesis.Selector{nemesis.Leader, nemesis.One, nemesis.All} {
				edits = append(edits, edit{fmt.Sprintf("%s in place of the %s", selector, again),
					func() { n.Value = strings.ReplaceAll(n.Value, again, string(selector)) }})
			}
		}
		for _, child := range n.Content {
			visit(child)
		}
	}
	visit(doc)
	return edits
}

// words names some steps. Of several, it names only the faults.
func words(steps []*yaml.Node) string {
	var names []string
	for _, step := range steps {
		if len(steps) == 1 || hasFault(step) {
			value, _ := yaml.Marshal(step.Content[1])
			names = append(names, step.Content[0].Value+": "+strings.TrimSpace(string(value)))
		}
	}
	return cmp.Or(strings.Join(slices.Compact(names), ", "), "some pauses")
}

// hasFault reports whether a step has a fault, which schism writes first.
func hasFault(step *yaml.Node) bool {
	return slices.Contains(nemesis.KindNames(), step.Content[0].Value)
}

func scalar(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

// shorterRun returns changes of the length of a run without faults.
func shorterRun(s *scenario.Scenario, doc *yaml.Node) []edit {
	var edits []edit
	for _, length := range []time.Duration{time.Second, 3 * time.Second} {
		if len(s.Nemesis) == 0 && length < s.Workload.Duration {
			edits = append(edits, edit{fmt.Sprintf("duration: %v", length),
				func() { put(doc, "workload", "duration", length.String()) }})
		}
	}
	return edits
}

// fewestNodes is the size of the smallest cluster that survives the loss of a node.
const fewestNodes = 3

// smallerValues returns changes to fewer nodes, clients and keys. Each node keeps a client that
// writes. Else a run tests nothing when a node without one leads, and no control is always valid.
func smallerValues(s *scenario.Scenario, doc *yaml.Node) []edit {
	clients := len(s.Layout().Serving(s.Nodes()))
	if s.Workload.Watchers {
		clients *= 2
	}
	var edits []edit
	for _, v := range []struct {
		section, name string
		now           int
		values        []int
	}{
		{"cluster", "nodes", s.Cluster.Nodes, []int{fewestNodes}},
		{"workload", "clients", s.Workload.Clients, []int{clients, 3 * clients}},
		{"workload", "keys", s.Workload.Keys, []int{1}},
	} {
		for _, value := range v.values {
			if value < v.now {
				edits = append(edits, edit{fmt.Sprintf("%s: %d", v.name, value),
					func() { put(doc, v.section, v.name, strconv.Itoa(value)) }})
			}
		}
	}
	return edits
}

// put writes a value into a section of the document.
func put(doc *yaml.Node, section, name, value string) {
	outer := field(doc, section)
	if outer == nil {
		outer = &yaml.Node{Kind: yaml.MappingNode}
		doc.Content = append(doc.Content, scalar(section), outer)
	}
	drop(outer, name)
	outer.Content = append(outer.Content, scalar(name), scalar(value))
}

// kept are fields that say what is tested, or how large a run is. Without a rate, it has no limit.
func kept() []string {
	return []string{"name", "nemesis", "cluster.nodes", "cluster.runtime", "workload.clients", "workload.keys",
		"workload.duration", "workload.rate", "workload.stop"}
}

// dropFields returns settings to their usual values.
func dropFields(doc *yaml.Node, free func(path string) bool) []edit {
	var edits []edit
	var visit func(n *yaml.Node, above string)
	visit = func(n *yaml.Node, above string) {
		for i := 0; i+1 < len(n.Content); i += 2 {
			key, value := n.Content[i].Value, n.Content[i+1]
			path := above + key
			if free(path) && !slices.ContainsFunc(kept(), func(k string) bool { return within(k, path) }) {
				edits = append(edits, edit{"without " + path, func() { drop(n, key) }})
			}
			if value.Kind == yaml.MappingNode {
				visit(value, path+".")
			}
		}
	}
	visit(doc, "")
	return edits
}

// shorterTimes halves how long faults and pauses last.
func shorterTimes(doc *yaml.Node) []edit {
	const least = 200 * time.Millisecond
	var edits []edit
	for _, list := range lists(doc) {
		for _, step := range list.Content {
			for _, name := range []string{"for", "wait"} {
				value := field(step, name)
				if value == nil {
					continue
				}
				span, err := time.ParseDuration(value.Value)
				if shorter := (span / 2).Round(least / 2); err == nil && span >= least {
					edits = append(edits, edit{fmt.Sprintf("%s: %v in place of %v", name, shorter, span),
						func() { value.Value = shorter.String() }})
				}
			}
		}
	}
	return edits
}
