package nodes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/history"
)

// State is the state that one node reported at the end.
type State struct {
	Op      *history.Operation // the final read
	Node    string
	Applied uint64
	State   map[string]history.Value
}

// FinalStates returns the answers to a history's final reads, in the order of the calls. A node may
// appear several times: two nodes can only be compared at the same applied index, so a run repeats
// the reads until they can. It returns an error if an answer is not a history.FinalState.
func FinalStates(h *history.History) ([]State, error) {
	var states []State
	for i := range h.FinalReads {
		op := &h.FinalReads[i]
		if op.Outcome != history.OK {
			continue
		}
		var s history.FinalState
		if err := json.Unmarshal(op.Output, &s); err != nil {
			return nil, fmt.Errorf("the final read of %s (event %d): %w", op.Node, op.Call, err)
		}
		states = append(states, State{Op: op, Node: op.Node, Applied: s.Applied, State: s.State})
	}
	return states, nil
}

// LastStates returns the last state of each node, sorted by the names of the nodes.
func LastStates(states []State) []State {
	last := make(map[string]State)
	for _, s := range states {
		last[s.Node] = s
	}
	return slices.SortedFunc(maps.Values(last), func(a, b State) int { return strings.Compare(a.Node, b.Node) })
}

// End is what the nodes held at the end, after all had caught up. It never counts as a read. It
// shows which values are lost for good, and which cannot be there.
type End struct {
	States   []State // the last state of each node that answered
	Majority bool    // a majority of the nodes answered, so the others hold nothing else
}

// EndOf returns the end of a history. It is empty if a state cannot be parsed: FinalReads reports
// the error.
func EndOf(h *history.History) End {
	states, err := FinalStates(h)
	if err != nil {
		return End{}
	}
	last := LastStates(states)
	return End{last, isMajority(h, last)}
}

// FirstRead returns the first of the reads that fetched the states, or nil.
func (e End) FirstRead() *history.Operation {
	if len(e.States) == 0 {
		return nil
	}
	return slices.MinFunc(e.States, func(a, b State) int { return cmp.Compare(a.Op.Call, b.Op.Call) }).Op
}

// keysOf returns the sorted keys of some states.
func keysOf(states ...State) []string {
	var keys []string
	for _, s := range states {
		keys = slices.AppendSeq(keys, maps.Keys(s.State))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
