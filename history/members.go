package history

import (
	"encoding/json"
	"slices"
	"time"
)

// MembersChanged is the F of a Nemesis event with Members: all that schism knows from then on. Its
// Node is the one that is being added or removed.
const MembersChanged = "members"

// Upgraded is the F of a Nemesis event with a Tested: what its Node runs from then on.
const Upgraded = "upgraded"

// WrongMembers is the value of an Incident at the end of a run: the list of members that the node
// has is wrong, although it has had every chance to catch up.
const WrongMembers = "wrong-members"

// StuckChange is the value of an Incident: a system that serves its clients keeps refusing a change
// of its members, although it has made such a change before.
const StuckChange = "stuck-change"

// Members says which nodes belong to the cluster at one time.
type Members struct {
	Nodes []string `json:"nodes"` // that certainly belong to it
	// Unsure are being added or removed. Each of them may belong to it or not.
	Unsure []string `json:"unsure,omitempty"`
	// Removed have belonged to it. They still have their data, and may run.
	Removed []string `json:"removed,omitempty"`

	Layout Layout        `json:"-"`
	Since  time.Duration `json:"-"`
}

// Members returns the members at a time.
func (h *History) Members(at time.Duration) Members {
	m := h.Header.Layout.Founders(h.Header.Nodes)
	for _, next := range h.MemberChanges {
		if next.Since <= at {
			m = next
		}
	}
	return m
}

// Founders returns the members with which a cluster of these nodes starts.
func (l Layout) Founders(nodes []string) Members {
	spare := func(n string) bool { return slices.Contains(l.Spares, n) }
	return Members{Nodes: slices.DeleteFunc(slices.Clone(nodes), spare), Layout: l}
}

// Or returns these nodes as the members if none are known: an imported history does not list them.
func (m Members) Or(nodes []string) Members {
	if len(m.Nodes)+len(m.Unsure) == 0 {
		m.Nodes = nodes
	}
	return m
}

// Has reports whether a node certainly belongs to the cluster.
func (m Members) Has(node string) bool { return slices.Contains(m.Nodes, node) }

// MayHave reports whether a node belongs to the cluster, or is being added or removed.
func (m Members) MayHave(node string) bool { return m.Has(node) || slices.Contains(m.Unsure, node) }

// Holding returns the members that hold data.
func (m Members) Holding() []string { return m.Layout.Holding(m.Nodes) }

// worst returns the possible set of members in which the fewest count.
func (m Members) worst(counts func(node string) bool) []string {
	return slices.Concat(m.Nodes, slices.DeleteFunc(slices.Clone(m.Unsure), counts))
}

// Majority reports whether the nodes that count are a majority, whichever set is in force.
func (m Members) Majority(counts func(node string) bool) bool {
	return m.Layout.Majority(m.worst(counts), counts)
}

// Reaches is Layout.Reaches for a member, whichever set is in force.
func (m Members) Reaches(node string, linked func(a, b string) bool) bool {
	return m.Has(node) && m.Layout.Reaches(m.worst(func(b string) bool { return linked(node, b) }), node, linked)
}

// RemovedAt returns when the removal of a node was proved, if it is removed at a time.
func (h *History) RemovedAt(node string, at time.Duration) (since time.Duration, removed bool) {
	for _, m := range h.MemberChanges {
		if now := slices.Contains(m.Removed, node); m.Since <= at && now != removed {
			since, removed = m.Since, now
		}
	}
	return since, removed
}

// Tested returns all that the nodes ran: at their start, and after upgrades.
func (h *History) Tested() []Tested {
	all := slices.Clone(h.Header.Tested)
	for _, t := range h.Upgrades {
		i := slices.IndexFunc(all, func(o Tested) bool { return o.Upgrade == t.Upgrade && o.Digest == t.Digest })
		if i < 0 {
			all = append(all, t)
		} else {
			all[i].Nodes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(all[i].Nodes, t.Nodes))))
		}
	}
	return all
}

// change adds an event about members or versions.
func (c *collector) change(e Event) error {
	if e.F == Upgraded {
		var t Tested
		err := json.Unmarshal(e.Value, &t)
		c.h.Upgrades = append(c.h.Upgrades, t)
		return err
	}
	m := Members{Layout: c.h.Header.Layout, Since: e.At()}
	err := json.Unmarshal(e.Value, &m)
	c.h.MemberChanges = append(c.h.MemberChanges, m)
	return err
}
