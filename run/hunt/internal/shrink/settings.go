package shrink

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
)

// fewestNodes is the size of the smallest cluster that survives the loss of a node.
const fewestNodes = 3

// SmallerSettings returns what could make a scenario smaller, apart from fewer faults and features:
// all at once, then in halves. Edits that only save a line are not worth a run each. free says
// which settings may return to their usual values.
func (c *Candidate) SmallerSettings(free func(path string) bool) iter.Seq[Change] {
	return c.changes(func(d *draft) (edits []edit) {
		least, modest := d.smallerValues()
		options := d.resets(func(path string) bool { return causes.IsOption(path) && free(path) })
		sizes := slices.Concat(least, d.plainCuts(), d.shorterTimes(), d.requiredMoments())
		lines := d.resets(func(path string) bool { return !causes.MayCause(path) && free(path) })
		lines = slices.Concat(lines, d.earlierStart(), d.withoutLimits())
		all := slices.Concat(options, sizes, lines)
		for _, some := range slices.Concat([][]edit{all}, halves(options), halves(sizes), [][]edit{lines}) {
			if len(some) > 0 {
				edits = append(edits, together(some))
			}
		}
		return slices.Concat(d.withoutLoads(), edits, modest, d.oneRound())
	})
}

func (d *draft) set(path, value string) { yamlnode.Put(d.doc, path, yamlnode.Scalar(value)) }

// smallerValues returns changes to the fewest nodes, clients, keys and operations, and modest ones
// in case these go too far. Each node keeps a client that writes. Else a run tests nothing when a
// node without one leads, and no control is always valid.
func (d *draft) smallerValues() (least, modest []edit) {
	s, w := d.before, d.before.Workload
	clients := len(s.Layout().Serving(s.Nodes()))
	if w.Watchers {
		clients *= 2
	}
	lower := func(section, name string, now, value int, unit string) []edit {
		if value >= now {
			return nil
		}
		text := strconv.Itoa(value) + unit
		return []edit{{name + ": " + text, func() { d.set(section+"."+name, text) }}}
	}
	least = slices.Concat(lower("cluster", "nodes", s.Cluster.Nodes, fewestNodes, ""),
		lower("workload", "keys", w.Keys, 1, ""), lower("workload", "rate", int(w.Rate), 50, "/s"),
		lower("workload", "clients", w.Clients, clients, ""))
	if len(least) > 0 && w.Once >= clients && w.Clients > clients { // some clients must still retry
		fewer := &least[len(least)-1]
		*fewer = edit{fewer.what, together(append(lower("workload", "once", w.Once, clients/2, ""), *fewer)).do}
	}
	if !slices.Contains(causes.Faults(s), "add") {
		least = append(least, lower("cluster", "spares", len(s.Layout().Spares), 0, "")...)
	}
	modest = slices.Concat(lower("workload", "rate", int(w.Rate), 150, "/s"),
		lower("workload", "clients", w.Clients, max(3*clients, w.Once+1), ""))
	if len(d.schedule) == 0 {
		seconds := int(w.Duration.Seconds())
		least = append(least, lower("workload", "duration", seconds, 2, "s")...)
		modest = append(modest, lower("workload", "duration", seconds, max(5, seconds/2), "s")...)
	}
	return least, modest
}

// Unusual returns the paths of the settings that have a usual value, and differ from it.
func (c *Candidate) Unusual() []string { return unusual(fields(c.Text)) }

// unusual leaves out the cluster's command, the client and the checks. They say what is tested, and
// have no usual value. Neither has the rate: without one, a run has no limit.
func unusual(doc *yaml.Node) (paths []string) {
	kept := []string{"name", "clients", "keys", "duration", "rate", "stop"}
	for _, section := range []string{"cluster.options", "workload"} {
		for key := range yamlnode.Fields(yamlnode.At(doc, section)) {
			if section != "workload" || !slices.Contains(kept, key.Value) {
				paths = append(paths, section+"."+key.Value)
			}
		}
	}
	if yamlnode.Field(doc, "seed") != nil {
		paths = append(paths, "seed")
	}
	return paths
}

// resets returns settings to their usual values.
func (d *draft) resets(free func(path string) bool) (edits []edit) {
	for _, path := range unusual(d.doc) {
		if !free(path) {
			continue
		}
		edits = append(edits, edit{"without " + path, func() {
			i := strings.LastIndexByte(path, '.') + 1
			section := yamlnode.At(d.doc, path[:i])
			yamlnode.Drop(section, path[i:])
			if path == "workload.retry" { // these need it
				yamlnode.Drop(section, "once")
				yamlnode.Drop(section, "attempt")
			}
		}})
	}
	return edits
}

// plainCuts replaces shapes of partitions by two groups.
func (d *draft) plainCuts() (edits []edit) {
	plain := &nemesis.Partition{Groups: []nemesis.Group{{nemesis.Minority}, {nemesis.Rest}}}
	d.schedule.Each(func(step *nemesis.Step) {
		if shaped, ok := step.Fault.(*nemesis.ShapedPartition); ok {
			edits = append(edits, edit{fmt.Sprintf("%v in place of %s", plain, shaped.Shape), func() { step.Fault = plain }})
		}
	})
	return edits
}

// requiredMoments returns edits after which a run is vacuous if a moment does not come.
func (d *draft) requiredMoments() (edits []edit) {
	d.schedule.Each(func(step *nemesis.Step) {
		if moment := step.Until.Moment(); isMoment(*step) && moment.Optional {
			edits = append(edits, edit{"without optional in until: " + step.Until.String(), func() { moment.Optional = false }})
		}
	})
	return edits
}

// withoutLimits lets faults last as long as the steps inside them.
func (d *draft) withoutLimits() (edits []edit) {
	d.schedule.Each(func(step *nemesis.Step) {
		if step.AtMost > 0 {
			edits = append(edits, edit{"without at-most in " + step.Fault.Kind(), func() { step.AtMost = 0 }})
		}
	})
	return edits
}

// earlierStart removes the waits before the first fault of each sequence.
func (d *draft) earlierStart() []edit {
	late := func(e nemesis.Entry) bool { return isWait(e.Steps[0]) }
	if !slices.ContainsFunc(d.schedule, late) {
		return nil
	}
	return []edit{{"without the first waits", func() {
		for i, e := range d.schedule {
			if late(e) {
				d.schedule[i].Steps = e.Steps[max(0, slices.IndexFunc(e.Steps, hasFault)):]
			}
		}
	}}}
}

// shorterTimes halves long faults, and all long waits together. Short ones are not worth a run.
func (d *draft) shorterTimes() (edits []edit) {
	const long = 3 * time.Second
	var waits []edit
	d.schedule.Each(func(step *nemesis.Step) {
		if step.For < long || step.Until != (nemesis.Condition{}) {
			return
		}
		shorter := (step.For / 2).Round(100 * time.Millisecond)
		halve := func() { step.For = shorter }
		if step.Fault != nil {
			edits = append(edits, edit{fmt.Sprintf("%s for %v", step.Fault.Kind(), shorter), halve})
		} else {
			waits = append(waits, edit{fmt.Sprintf("wait for %v", shorter), halve})
		}
	})
	if len(waits) > 0 {
		edits = append(edits, edit{"shorter waits, such as " + waits[0].what, together(waits).do})
	}
	return edits
}
