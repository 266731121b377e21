// Package nodes judges what nodes say of themselves: their states at the end of a run, the terms
// that they led, and how they exited. The other checkers read only what clients saw.
package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// FinalReads judges the states that the nodes report after a run (history.FinalRead):
//
//   - fractured: two nodes, or one node at two times, held different states at the same applied
//     index
//   - lost-write: every node holds a value that is older than a write that was acknowledged or seen
//   - dirty-read: a node holds a value that was never written, or whose write was refused
//   - stuck-follower: a node never caught up with the others, although nothing prevented it
//
// Lost writes and dirty reads are only checked for registers. For lists, counters and sets the
// checkers of their models find the same and more.
//
// It never judges linearizability, because final reads are local and may be old. If a final read is
// ok, the node had caught up with the cluster. If the node could not catch up, the read must be a
// fail.
//
// The checker of registers also finds lost writes, if a client read the older value. Both use the
// same name and key, so that the result reports the loss once.
type FinalReads struct{}

// Name returns the checker's name in results.
func (FinalReads) Name() string { return "final-reads" }

// Check is vacuous if the history has no final reads. It is unknown if no majority of the nodes
// answered, or if a node that answered could not be compared with another one.
func (c FinalReads) Check(_ context.Context, h *history.History) checker.Check {
	check := checker.Check{Name: c.Name()}
	if len(h.FinalReads) == 0 {
		check.Verdict, check.Message = checker.Vacuous, "The history has no final reads of the nodes' own states."
		return check
	}
	states, err := FinalStates(h)
	if err != nil {
		check.Message = "A final read cannot be parsed: " + err.Error() + "."
		return check
	}
	f := finalReads{h: h, states: states, last: LastStates(states), nodes: holding(h), registers: registersOf(h)}
	check.Figures = map[string]float64{"nodes": float64(len(f.nodes)), "nodes_read": float64(len(f.last)),
		"keys": float64(len(keysOf(states...)))}
	stuck, doubts := f.laggards()
	check.Anomalies = f.fractures()
	if KeepsKeys(h.Header.Model) {
		check.Anomalies = slices.Concat(check.Anomalies, f.dirty(), f.losses())
	}
	check.Anomalies = append(check.Anomalies, stuck...)
	check.Verdict, check.Message = f.judge(check.Anomalies, doubts)
	return check
}

type finalReads struct {
	h      *history.History
	states []State  // all answers
	last   []State  // the last state of each node
	nodes  []string // all nodes with data

	registers map[string]*register // by key, for every key that an operation touched
}

// Of returns the nodes of the cluster. If the header does not list them, it returns the nodes
// that were read.
func Of(h *history.History) []string {
	nodes := slices.Clone(h.Header.Nodes)
	if len(nodes) == 0 {
		for i := range h.FinalReads {
			nodes = append(nodes, h.FinalReads[i].Node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// holding returns the members that hold data at the end.
func holding(h *history.History) []string {
	return slices.Sorted(slices.Values(membersAt(h, h.End).Holding()))
}

func membersAt(h *history.History, at time.Duration) history.Members { return h.Members(at).Or(Of(h)) }

// isMajority reports whether these are the states of a majority of the members at the end.
func isMajority(h *history.History, states []State) bool {
	return membersAt(h, h.End).Majority(func(node string) bool { return hasState(states, node) })
}

func (f *finalReads) judge(found []checker.Anomaly, doubts []string) (checker.Verdict, string) {
	alone := f.incomparable()
	switch {
	case len(found) > 0 && found[0].Name == checker.StuckFollower:
		return checker.Invalid, "A node never caught up with the others."
	case len(found) > 0:
		return checker.Invalid, fmt.Sprintf("The final states of the nodes break a promise: %s of key %s.", found[0].Name,
			checker.ShowKey(found[0].Key))
	case len(f.last) == 0:
		return checker.Unknown, fmt.Sprintf("No node answered a final read: %s.", f.whySilent())
	case !isMajority(f.h, f.last):
		return checker.Unknown, fmt.Sprintf("Only %d of %d nodes answered a final read, which is not a majority: %s.",
			len(f.last),
			len(f.nodes), f.whySilent())
	case len(alone) > 0:
		return checker.Unknown, fmt.Sprintf("%s never had the same applied index as another node, so its state "+
			"cannot be compared.", checker.ShowList(alone))
	case len(doubts) > 0:
		return checker.Unknown, strings.Join(doubts, " ")
	}
	text := fmt.Sprintf("%d of %d nodes held the same at the end", len(f.last), len(f.nodes))
	if len(f.last) < len(f.nodes) {
		text += "; the others did not answer: " + f.whySilent()
	}
	return checker.Valid, text + "."
}

// incomparable returns the nodes that answered, but never at the same applied index as another
// node.
func (f *finalReads) incomparable() []string {
	if len(f.nodes) < 2 {
		return nil
	}
	var alone []string
	for _, node := range f.last {
		comparable := slices.ContainsFunc(f.states, func(a State) bool {
			return a.Node == node.Node && slices.ContainsFunc(f.states, func(b State) bool {
				return b.Node != a.Node && b.Applied == a.Applied
			})
		})
		if !comparable {
			alone = append(alone, node.Node)
		}
	}
	return alone
}

// whySilent returns the reasons why some nodes did not answer.
func (f *finalReads) whySilent() string {
	why := make(map[string]string)
	for i := range f.h.FinalReads {
		if op := &f.h.FinalReads[i]; op.Outcome != history.OK {
			why[op.Node] = op.Error
		}
	}
	for _, r := range f.h.Refusals {
		why[r.Node] = "it refused to start from its damaged disk"
		if r.Upgrade != "" {
			why[r.Node] = "it refused the upgrade " + r.Upgrade
		}
	}
	var reasons []string
	nodes := make(map[string][]string) // by reason
	for _, node := range f.nodes {
		if hasState(f.last, node) {
			continue
		}
		reason := cmp.Or(why[node], "not asked")
		if nodes[reason] == nil {
			reasons = append(reasons, reason)
		}
		nodes[reason] = append(nodes[reason], node)
	}
	for i, reason := range reasons {
		reasons[i] = strings.Join(nodes[reason], ", ") + ": " + reason
	}
	return strings.Join(reasons, "; ")
}

// fractures finds, for each key, the first two states that differ at the same applied index.
func (f *finalReads) fractures() []checker.Anomaly {
	first := make(map[uint64]State)
	seen := make(map[string]bool)
	var found []checker.Anomaly
	for _, b := range f.states {
		a, known := first[b.Applied]
		if !known {
			first[b.Applied] = b
			continue
		}
		for _, key := range keysOf(a, b) {
			if !seen[key] && history.Text(a.State[key]) != history.Text(b.State[key]) {
				seen[key] = true
				found = append(found, f.fracture(key, a, b))
			}
		}
	}
	return found
}

func (f *finalReads) fracture(key string, a, b State) checker.Anomaly {
	there, here := checker.ShowApart(a.State[key], b.State[key])
	return checker.Anomaly{
		Name: checker.Fractured, Key: key, Ops: []int64{a.Op.Call, b.Op.Call}, Focus: b.Op.Call,
		Faults: checker.FaultsAt(f.h, b.Op),
		Message: fmt.Sprintf("Fractured: at the end %s held %s = %s, although %s held %s at the same applied index %d.",
			b.Node, checker.ShowKey(key), here, a.Node, there, a.Applied),
		Proof: "nodes that have applied the same log up to the same index hold the same state, whatever the clients did.",
	}
}
