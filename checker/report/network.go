package report

import (
	"slices"
	"time"

	"schism/history"
)

// network says which nodes could communicate, according to the recorded faults.
type network struct {
	nodes   []string
	history *history.History
	cuts    []cut
	outages []outage
}

// cut is a partition, from the time when all its links were cut.
type cut struct {
	interval
	links map[[2]string]bool // from → to
}

// outage is the time during which a fault kept nodes from running.
type outage struct {
	interval
	kind  string // roleDown or rolePaused
	nodes []string
}

func newNetwork(h *history.History, nodes []string) network {
	n := network{nodes: nodes, history: h}
	for _, f := range h.Faults {
		if refuted(f) {
			continue // it had no effect: the links were open
		}
		from, to := inPlace(f, h.End)
		all := f.Resolved()
		if links := cutLinks(all); len(links) > 0 {
			n.cuts = append(n.cuts, cut{interval{from, to}, links})
		}
		if down := all.Effects[history.Down]; len(down) > 0 {
			n.outages = append(n.outages, outage{interval{from, to}, roleDown, down})
		}
		if paused := all.Effects[history.Paused]; len(paused) > 0 {
			n.outages = append(n.outages, outage{interval{from, to}, rolePaused, paused})
		}
	}
	return n
}

// refuted says whether measurements proved that the fault had no effect.
func refuted(f history.FaultLife) bool { return f.Bit != nil && !*f.Bit }

// inPlace is the time in which the fault was complete. Before and after it, the links change one by
// one. A fault that was never complete counts from its start.
func inPlace(f history.FaultLife, end time.Duration) (from, to time.Duration) {
	from, to = f.Active, f.End
	if from < 0 {
		from = f.Start
	}
	if to < 0 {
		to = f.Healed
	}
	if to < 0 {
		to = end
	}
	return from, to
}

func cutLinks(f history.Fault) map[[2]string]bool {
	links := make(map[[2]string]bool)
	for _, l := range f.Cut {
		links[l] = true
	}
	if len(f.Cut) > 0 {
		return links
	}
	for i, a := range f.Groups {
		for j, b := range f.Groups {
			if i != j {
				join(links, a, b)
			}
		}
	}
	return links
}

func join(links map[[2]string]bool, from, to []string) {
	for _, a := range from {
		for _, b := range to {
			links[[2]string{a, b}] = true
		}
	}
}

// cut says whether messages from one node to another were blocked at t.
func (n network) cut(from, to string, t time.Duration) bool {
	return slices.ContainsFunc(n.cuts, func(c cut) bool { return c.contains(t) && c.links[[2]string{from, to}] })
}

// anyCut says whether a partition was in place at t.
func (n network) anyCut(t time.Duration) bool {
	return slices.ContainsFunc(n.cuts, func(c cut) bool { return c.contains(t) })
}

// stopped says whether a fault kept the node from running at t.
func (n network) stopped(node string, t time.Duration) bool {
	return slices.ContainsFunc(n.outages, func(o outage) bool { return o.contains(t) && slices.Contains(o.nodes, node) })
}

// majority says whether node can exchange messages with more than half of the members with data,
// counting itself.
func (n network) majority(node string, t time.Duration) bool {
	return n.history.Members(t).Or(n.nodes).Majority(func(other string) bool {
		return other == node || !n.stopped(other, t) && !n.cut(node, other, t) && !n.cut(other, node, t)
	})
}

// edges are all times at which the answers of n may change.
func (n network) edges() []time.Duration {
	var at []time.Duration
	for _, c := range n.cuts {
		at = append(at, c.from, c.to+1) // the cut includes both ends
	}
	for _, m := range n.history.MemberChanges {
		at = append(at, m.Since)
	}
	for _, o := range n.outages {
		at = append(at, o.from, o.to+1)
	}
	return sortedSet(at)
}

// sides groups the nodes that could communicate in both directions at t, directly or through
// others. Both the groups and their nodes are in the order of the nodes.
func (n network) sides(t time.Duration) [][]string {
	group := make(map[string]int)
	var sides [][]string
	for _, start := range n.nodes {
		if _, seen := group[start]; seen {
			continue
		}
		id := len(sides)
		group[start] = id
		for queue := []string{start}; len(queue) > 0; queue = queue[1:] {
			for _, b := range n.nodes {
				if _, seen := group[b]; !seen && !n.cut(queue[0], b, t) && !n.cut(b, queue[0], t) {
					group[b] = id
					queue = append(queue, b)
				}
			}
		}
		sides = append(sides, nil)
	}
	for _, node := range n.nodes {
		sides[group[node]] = append(sides[group[node]], node)
	}
	return sides
}
