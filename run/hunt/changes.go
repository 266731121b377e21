package hunt

import (
	"cmp"
	"fmt"
	"iter"
	"math"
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
	s *scenario.Scenario // after it
	Attempt
}

// atOnce begins the words for several edits together.
const atOnce = "at once: "

// changes returns what could make a scenario smaller, apart from fewer faults and features: all at
// once, then in halves. Edits that only save a line are not worth a run each. free says which
// settings may return to their usual values.
func changes(now *small, free func(path string) bool) iter.Seq[change] {
	return apply(now, func(s *scenario.Scenario, doc *yaml.Node) (edits []edit) {
		least, modest := smallerValues(s, doc)
		options := dropFields(doc, func(path string) bool { return within(path, "cluster") && free(path) })
		sizes := slices.Concat(least, plainCuts(doc), shorterTimes(doc), requiredMoments(doc))
		lines := dropFields(doc, func(path string) bool { return !mayCause(path) && free(path) })
		lines = append(lines, earlierStart(doc)...)
		all := slices.Concat(options, sizes, lines)
		for _, some := range slices.Concat([][]edit{all}, halves(options), halves(sizes), [][]edit{lines}) {
			if len(some) > 0 {
				edits = append(edits, together(some))
			}
		}
		return slices.Concat(edits, modest, oneRound(s, doc))
	})
}

func together(edits []edit) edit {
	if len(edits) == 1 {
		return edits[0]
	}
	var all []string
	for _, e := range edits {
		all = append(all, e.what)
	}
	return edit{atOnce + strings.Join(all, "; "), func() {
		for _, e := range edits {
			e.do()
		}
	}}
}

// apply returns the scenario after each edit of a list, unless an earlier one had the same result.
func apply(now *small, list func(*scenario.Scenario, *yaml.Node) []edit) iter.Seq[change] {
	return func(yield func(change) bool) {
		count, seen := make(map[string]int), make(map[string]bool)
		for i := 0; ; i++ {
			doc := now.doc()
			edits := list(now.s, doc)
			if i == len(edits) {
				return
			}
			what := edits[i].what
			count[what]++
			edits[i].do()
			text, err := yaml.Marshal(doc)
			if err != nil || seen[string(text)] {
				continue
			}
			seen[string(text)] = true
			s, err := scenario.Parse("", text)
			if err != nil || !fair(now.s, s) {
				continue
			}
			if !yield(change{s, Attempt{what, count[what], !slices.Equal(faults(s), faults(now.s))}}) {
				return
			}
		}
	}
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

// steps returns all steps of the document.
func steps(doc *yaml.Node) (all []*yaml.Node) {
	for _, sequence := range sequences(doc) {
		all = append(all, stepsIn(sequence)...)
	}
	return all
}

// plainCuts replaces shapes of partitions by two groups.
func plainCuts(doc *yaml.Node) (edits []edit) {
	for _, step := range steps(doc) {
		if cut := field(step, "partition"); cut != nil && cut.Kind == yaml.ScalarNode {
			edits = append(edits, edit{"partition: [minority, rest] in place of " + cut.Value, func() {
				*cut = yaml.Node{Kind: yaml.SequenceNode,
					Content: []*yaml.Node{scalar(string(nemesis.Minority)), scalar(string(nemesis.Rest))}}
			}})
		}
	}
	return edits
}

func scalar(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

// fewestNodes is the size of the smallest cluster that survives the loss of a node.
const fewestNodes = 3

// smallerValues returns changes to the fewest nodes, clients, keys and operations, and modest ones
// in case these go too far. Each node keeps a client that writes. Else a run tests nothing when a
// node without one leads, and no control is always valid.
func smallerValues(s *scenario.Scenario, doc *yaml.Node) (least, modest []edit) {
	clients := len(s.Layout().Serving(s.Nodes()))
	if s.Workload.Watchers {
		clients *= 2
	}
	lower := func(section, name string, now, value int, unit string) []edit {
		if value >= now {
			return nil
		}
		text := strconv.Itoa(value) + unit
		return []edit{{name + ": " + text, func() { put(doc, section, name, text) }}}
	}
	w := s.Workload
	least = slices.Concat(lower("cluster", "nodes", s.Cluster.Nodes, fewestNodes, ""),
		lower("workload", "keys", w.Keys, 1, ""), lower("workload", "rate", int(w.Rate), 50, "/s"),
		lower("workload", "clients", w.Clients, clients, ""))
	if len(least) > 0 && w.Once >= clients && w.Clients > clients { // some clients must still retry
		fewer := &least[len(least)-1]
		*fewer = edit{fewer.what, together(append(lower("workload", "once", w.Once, clients/2, ""), *fewer)).do}
	}
	if spares := len(s.Layout().Spares); !slices.Contains(faults(s), "add") {
		least = append(least, lower("cluster", "spares", spares, 0, "")...)
	}
	modest = slices.Concat(lower("workload", "rate", int(w.Rate), 150, "/s"),
		lower("workload", "clients", w.Clients, max(3*clients, w.Once+1), ""))
	if len(s.Nemesis) == 0 {
		seconds := int(w.Duration.Seconds())
		least = append(least, lower("workload", "duration", seconds, 2, "s")...)
		modest = append(modest, lower("workload", "duration", seconds, max(5, seconds/2), "s")...)
	}
	return least, modest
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

// droppable returns the paths of the settings that have a usual value to return to. The cluster's
// command, the client and the checks say what is tested, and have none. Without a rate, a run has
// no limit.
func droppable(doc *yaml.Node) (paths []string) {
	kept := []string{"name", "clients", "keys", "duration", "rate", "stop"}
	for _, section := range []string{"cluster.options", "workload"} {
		fields := cmp.Or(fieldAt(doc, section), new(yaml.Node)).Content
		for i := 0; i < len(fields); i += 2 {
			if section != "workload" || !slices.Contains(kept, fields[i].Value) {
				paths = append(paths, section+"."+fields[i].Value)
			}
		}
	}
	if field(doc, "seed") != nil {
		paths = append(paths, "seed")
	}
	return paths
}

// free reports whether a setting comes from the hunt, and not from the user.
func (h *hunt) free(path string) bool {
	given, err := h.given()
	return h.chooses(path) || err == nil && !dimension{path: path}.decidedBy(given)
}

// mayCause reports whether a setting may be the cause of an anomaly. The others only change how
// likely the clients are to see one.
func mayCause(path string) bool {
	looks := []string{"mix", "watchers", "timeout", "once", "write-once"}
	return strings.Contains(path, ".") && !slices.Contains(looks, strings.TrimPrefix(path, "workload."))
}

// isFeature reports whether a setting makes clients do something special, such as retries.
func isFeature(path string) bool { return within(path, "workload") && mayCause(path) }

// fieldAt returns the value at a path, or nil.
func fieldAt(n *yaml.Node, path string) *yaml.Node {
	for name := range strings.FieldsFuncSeq(path, func(c rune) bool { return c == '.' }) {
		if n = field(n, name); n == nil {
			break
		}
	}
	return n
}

// dropFields returns settings to their usual values.
func dropFields(doc *yaml.Node, free func(path string) bool) (edits []edit) {
	for _, path := range droppable(doc) {
		if i := strings.LastIndexByte(path, '.') + 1; free(path) {
			edits = append(edits, edit{"without " + path, func() {
				if drop(fieldAt(doc, path[:i]), path[i:]); path == "workload.retry" { // these need it
					drop(field(doc, "workload"), "once")
					drop(field(doc, "workload"), "attempt")
				}
			}})
		}
	}
	return edits
}

// earlierStart removes the waits before the first fault of each sequence.
func earlierStart(doc *yaml.Node) []edit {
	late := slices.DeleteFunc(sequences(doc), func(s *yaml.Node) bool { return !waits(s.Content[0]) })
	if len(late) == 0 {
		return nil
	}
	return []edit{{"without the first waits", func() {
		for _, sequence := range late {
			sequence.Content = sequence.Content[max(0, slices.IndexFunc(sequence.Content, hasFault)):]
		}
	}}}
}

// shorterTimes halves long faults, and all long waits together. Short ones are not worth a run.
func shorterTimes(doc *yaml.Node) (edits []edit) {
	const long = 3 * time.Second
	var waits []edit
	for _, step := range steps(doc) {
		value := cmp.Or(field(step, "for"), field(step, "wait"), new(yaml.Node))
		span, err := time.ParseDuration(value.Value)
		if err != nil || span < long {
			continue
		}
		shorter := (span / 2).Round(100 * time.Millisecond)
		halve := edit{fmt.Sprintf("%s for %v", step.Content[0].Value, shorter), func() { value.Value = shorter.String() }}
		if hasFault(step) {
			edits = append(edits, halve)
		} else {
			waits = append(waits, halve)
		}
	}
	if len(waits) > 0 {
		edits = append(edits, edit{"shorter waits, such as " + waits[0].what, together(waits).do})
	}
	return edits
}
