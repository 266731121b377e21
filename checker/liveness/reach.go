package liveness

import (
	"slices"
	"time"

	"schism/history"
)

// reach says which nodes could reach a majority, epoch by epoch. A fault counts from its start
// until it is proved to be gone. In between, its links and nodes may still be broken.
type reach struct {
	nodes  []string
	epochs []epoch // in order, from 0 to the end
}

// epoch is a time in which the connections did not change.
type epoch struct {
	interval
	cut         map[[2]string]bool // from → to
	down        map[string]bool    // killed, paused, with a disk that failed, or no member
	hasMajority map[string]bool    // nodes that reach a majority both ways, counting themselves
}

func newReach(h *history.History) reach {
	r := reach{nodes: nodesOf(h)}
	edges := []time.Duration{0, h.End + 1}
	for i := range h.Faults {
		if f := &h.Faults[i]; f.ActiveAt(f.Start) {
			edges = append(edges, f.Start, healedAt(f, h.End)+1) // the fault includes both ends
		}
	}
	for _, refusal := range h.Refusals {
		edges = append(edges, refusal.At)
	}
	for _, m := range h.MemberChanges {
		edges = append(edges, m.Since)
	}
	for _, i := range between(edges) {
		r.epochs = append(r.epochs, r.epoch(h, i))
	}
	return r
}

func nodesOf(h *history.History) []string {
	nodes := slices.Clone(h.Header.Nodes)
	if len(nodes) == 0 {
		for _, e := range h.Roles {
			nodes = append(nodes, e.Node)
		}
		slices.Sort(nodes)
		nodes = slices.Compact(nodes)
	}
	return nodes
}

func healedAt(f *history.FaultLife, end time.Duration) time.Duration {
	if f.Healed < 0 {
		return end
	}
	return f.Healed
}

func (r reach) epoch(h *history.History, i interval) epoch {
	e := epoch{interval: i, cut: make(map[[2]string]bool), down: make(map[string]bool),
		hasMajority: make(map[string]bool)}
	for k := range h.Faults {
		f := &h.Faults[k]
		if !f.ActiveAt(i.from) {
			continue
		}
		all := f.Resolved()
		for _, l := range all.Cut {
			e.cut[l] = true
		}
		for _, node := range all.Effects.Any(history.Down, history.Paused, history.DiskFailed, history.DiskError) {
			e.down[node] = true
		}
	}
	for _, refusal := range h.Refusals {
		if refusal.At <= i.from {
			e.down[refusal.Node] = true // until the end: a damaged disk stays damaged
		}
	}
	members := h.Members(i.from).Or(r.nodes)
	for _, node := range r.nodes {
		if !members.MayHave(node) {
			e.down[node] = true
		}
	}
	for _, node := range r.nodes {
		e.hasMajority[node] = !e.down[node] && members.Reaches(node, e.linked)
	}
	return e
}

func (e epoch) apart(a, b string) bool { return e.cut[[2]string{a, b}] || e.cut[[2]string{b, a}] }

func (e epoch) linked(a, b string) bool { return !e.down[b] && !e.apart(a, b) }

// anyMajority says whether some node reaches a majority.
func (e epoch) anyMajority() bool {
	for _, ok := range e.hasMajority {
		if ok {
			return true
		}
	}
	return false
}

// at returns the epoch at time t.
func (r reach) at(t time.Duration) epoch { return r.epochs[r.index(t)] }

func (r reach) index(t time.Duration) int {
	i, found := slices.BinarySearchFunc(r.epochs, t, func(e epoch, t time.Duration) int {
		switch {
		case e.to <= t:
			return -1
		case e.from > t:
			return 1
		}
		return 0
	})
	if !found {
		i = len(r.epochs) - 1 // past the end
	}
	return i
}

// in returns the epochs that overlap i.
func (r reach) in(i interval) []epoch {
	var out []epoch
	for _, e := range r.epochs {
		if e.from <= i.to && e.to > i.from {
			out = append(out, e)
		}
	}
	return out
}

// servedUntil returns the time until which a node reaches a majority from t on, or t if it does
// not.
func (r reach) servedUntil(node string, t time.Duration) time.Duration {
	until := t
	for i := r.index(t); i < len(r.epochs) && r.epochs[i].hasMajority[node]; i++ {
		until = r.epochs[i].to
	}
	if until >= r.epochs[len(r.epochs)-1].to {
		return forever // the epochs end with the history
	}
	return until
}

// withMajority returns the times in which a node reached a majority. Without a name, any node
// counts.
func (r reach) withMajority(node string) []interval {
	var out []interval
	for _, e := range r.epochs {
		switch n := len(out); {
		case node == "" && !e.anyMajority(), node != "" && !e.hasMajority[node]:
		case n > 0 && out[n-1].to == e.from:
			out[n-1].to = e.to
		default:
			out = append(out, e.interval)
		}
	}
	return out
}
