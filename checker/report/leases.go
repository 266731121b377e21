package report

import (
	"fmt"
	"time"

	"schism/history"
)

// regionLease is a time in which one node believed that it held the region lease of one epoch.
type regionLease struct {
	node     string
	from, to time.Duration
	epoch    uint64
}

// regionLeases returns all region leases in order. A system without regions has none.
func regionLeases(h *history.History) []regionLease {
	var all []regionLease
	newest := make(map[string]int) // by node: index of its newest lease
	for _, s := range h.Sightings() {
		i, known := newest[s.Node]
		if known && all[i].to == h.End {
			if s.Region.Holds && s.Region.Epoch == all[i].epoch {
				continue
			}
			all[i].to = s.At
		}
		if s.Region.Holds {
			newest[s.Node] = len(all)
			all = append(all, regionLease{node: s.Node, from: s.At, to: h.End, epoch: s.Region.Epoch})
		}
	}
	return all
}

// leaseSteps are the new region leaders in the window, with the nodes that still believed they held
// the lease.
func (c timeline) leaseSteps(s story) []step {
	var all []step
	for _, t := range c.regionLeases {
		if t.from == 0 || !s.window.contains(t.from) {
			continue
		}
		text := []fragment{{fmt.Sprintf("%s holds the region lease of epoch %d.", name(t.node), t.epoch), "strong"}}
		for _, o := range c.regionLeases {
			if o.node != t.node && o.from <= t.from && t.from < o.to {
				text = append(text, fragment{fmt.Sprintf(" %s still believes it holds the lease of epoch %d.", name(o.node),
					o.epoch), ""})
			}
		}
		all = append(all, step{at: t.from, text: text, rank: 2, about: true})
	}
	return all
}
