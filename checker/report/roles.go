package report

import (
	"cmp"
	"slices"
	"time"

	"schism/history"
)

// stretch is a time in which one node had one role, as seen by the controller.
type stretch struct {
	from, to time.Duration
	role     string // leader, candidate, pre-candidate, follower, down, paused; "" if unknown
	term     uint64
	alone    bool // a leader that could not reach a majority
}

// strip has all roles of one node.
type strip struct {
	node      string
	stretches []stretch // in order, from 0 to the end of the history
}

// strips combines the roles that the nodes reported with the faults that kept them from reporting.
// Without the faults, a killed node would be down only from the next poll on.
func strips(h *history.History, n network) []strip {
	said := make(map[string][]stretch)
	for _, s := range h.Sightings() {
		said[s.Node] = append(said[s.Node], stretch{from: s.At, role: s.Role.Role, term: s.Term})
	}
	edges := n.edges()
	all := make([]strip, 0, len(n.nodes))
	for _, node := range n.nodes {
		s := chain(said[node], h.End)
		all = append(all, strip{node, refine(node, s, edges, n)})
	}
	return all
}

// chain sets the end of each stretch to the start of the next one.
func chain(s []stretch, end time.Duration) []stretch {
	if len(s) == 0 || s[0].from > 0 {
		s = slices.Insert(s, 0, stretch{})
	}
	for i := range s {
		s[i].to = end
		if i+1 < len(s) {
			s[i].to = s[i+1].from
		}
	}
	return s
}

// refine splits the stretches at the start and the end of each fault. So a node is down for a whole
// piece or not at all, and a leader has a majority for a whole piece or not at all. Then it joins
// equal neighbours.
func refine(node string, s []stretch, edges []time.Duration, n network) []stretch {
	var out []stretch
	for _, whole := range s {
		for from := whole.from; from < whole.to; {
			piece := whole
			piece.from = from
			if i, _ := slices.BinarySearch(edges, from+1); i < len(edges) && edges[i] < piece.to {
				piece.to = edges[i]
			}
			from = piece.to
			out = extend(out, n.judge(node, piece))
		}
	}
	return out
}

func (n network) judge(node string, s stretch) stretch {
	for _, o := range n.outages {
		if o.contains(s.from) && slices.Contains(o.nodes, node) {
			s.role, s.term = o.kind, 0
		}
	}
	s.alone = s.role == roleLeader && !n.majority(node, s.from)
	return s
}

func extend(out []stretch, s stretch) []stretch {
	if k := len(out) - 1; k >= 0 {
		last := out[k]
		last.from, last.to = s.from, s.to
		if last == s || s.role == roleFollower && out[k].role == s.role {
			out[k].to, out[k].term = s.to, s.term
			return out
		}
	}
	return append(out, s)
}

// The roles of a node.
const (
	roleLeader       = "leader"
	roleCandidate    = "candidate"
	rolePreCandidate = "pre-candidate"
	roleFollower     = "follower"
	roleDown         = "down"
	rolePaused       = "paused"
)

// at is the role of the node at t.
func (s strip) at(t time.Duration) stretch {
	for _, x := range s.stretches {
		if t >= x.from && t < x.to {
			return x
		}
	}
	if k := len(s.stretches); k > 0 && t >= s.stretches[k-1].to {
		return s.stretches[k-1]
	}
	return stretch{}
}

// roleOf is the role of a node at t, and the zero stretch for an unknown node.
func roleOf(all []strip, node string, t time.Duration) stretch {
	for _, s := range all {
		if s.node == node {
			return s.at(t)
		}
	}
	return stretch{}
}

// leaderships returns those that the strips show. Unlike the polls alone, the strips interrupt a
// leadership for each fault that stopped its node, however short.
func leaderships(all []strip) []history.Leadership {
	var seen history.Sightings
	for _, s := range all {
		for i, x := range s.stretches {
			if i == 1 && s.stretches[0].role == "" && x.from < time.Second { // the first poll shows no change
				x.from = 0
			}
			if x.role == rolePaused {
				x.role = roleDown
			}
			seen = append(seen, history.Sighting{Role: history.Role{Role: x.role, Term: x.term}, Node: s.node, At: x.from})
		}
	}
	slices.SortStableFunc(seen, func(a, b history.Sighting) int { return cmp.Compare(a.At, b.At) })
	return seen.Leaderships()
}
