package scenario

import (
	"fmt"
	"slices"
	"strings"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
)

// Readers are the nodes at which clients read.
func (s *Scenario) Readers() []string { return s.named(s.Workload.ReadsAt) }

// Writers are the nodes at which clients do everything else.
func (s *Scenario) Writers() []string { return s.named(s.Workload.WritesAt) }

// Connections is how many connections the clients have. One through a proxy counts three times.
func (s *Scenario) Connections() int {
	n := s.Workload.Clients
	if !slices.Equal(s.Readers(), s.Writers()) {
		n *= 2
	}
	if s.StrikesClients() {
		n *= 3
	}
	return n
}

func (s *Scenario) named(g nemesis.Group) []string {
	if len(g) == 0 {
		return s.serving()
	}
	return names(g)
}

// checkPlaces reports places that clients cannot have, and what a run requires of nodes without
// such clients.
func checkPlaces(s *Scenario, d *strictyaml.Document) {
	nodes, w := s.Nodes(), &s.Workload
	for _, g := range []*nemesis.Group{&w.ReadsAt, &w.WritesAt} {
		for i := range *g {
			switch name := &(*g)[i]; {
			case !slices.Contains(nodes, string(*name)):
				d.Errorf("the nodes are "+strings.Join(nodes, ", "), []any{name, g, w}, "there is no node %q, and clients stay "+
					"at their nodes", *name)
			case !s.Layout().Serves(string(*name)):
				d.Errorf("add it to cluster.clients-at", []any{name, g, w}, "%s serves no clients", *name)
			case slices.Contains((*g)[:i], *name):
				d.Errorf("write it once", []any{name, g, w}, "%s is named twice", *name)
			}
		}
		if len(*g) > w.Clients {
			d.Errorf(fmt.Sprintf("write clients: %d, or more", len(*g)), []any{g, w}, "%d clients cannot be at %d nodes",
				w.Clients, len(*g))
		}
	}
	for i := range s.Require.During {
		r := &s.Require.During[i]
		if r.Asked+r.OK == 0 || !slices.Contains(nodes, r.At) {
			continue
		}
		reads, writes := slices.Contains(s.Readers(), r.At), slices.Contains(s.Writers(), r.At)
		if r.F != "" && r.F != history.Txn { // transactions may do both
			reads = reads && !history.Changes(r.F, nil)
			writes = writes && history.Changes(r.F, nil)
		}
		if !reads && !writes {
			d.Errorf("change reads-at or writes-at of the workload", []any{&r.At, r}, "no client sends %s to %s",
				strings.TrimSpace(r.F+" operations"), r.At)
		}
	}
}
