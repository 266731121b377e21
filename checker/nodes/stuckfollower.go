package nodes

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// A node that has not caught up at the end may be slow or broken. It is broken if it had every
// chance: for StuckFor without a fault, it followed the leader, exchanged messages with it and
// answered StuckAnswers times, but applied no entry, while a majority applied more. A correct
// leader resends within a heartbeat interval. A slow node applies some entries, and a node without
// processor time does not answer this often.
const (
	StuckFor     = 20 * time.Second
	StuckAnswers = 100
)

// laggards finds the nodes that never caught up. It returns an anomaly if some are certainly
// broken, and a sentence for each of the others. At the end, a node that answered a final read has
// caught up, even if it was late. While clients run, a doubt says nothing: the node may only be cut
// off.
func (f *finalReads) laggards() (stuck []checker.Anomaly, doubts []string) {
	var events []int64
	var words, nodes []string
	for i := range f.h.Behind {
		e := &f.h.Behind[i]
		var lag history.Lag
		err := json.Unmarshal(e.Value, &lag)
		during := lag.Ahead > 0
		if slices.Contains(nodes, e.Node) || !during && hasState(f.last, e.Node) || during && f.excuse(e, lag) != "" {
			continue
		}
		if err != nil {
			doubts = append(doubts, fmt.Sprintf("%s had not caught up at the end.", e.Node))
			continue
		}
		if doubt := f.excuse(e, lag); doubt != "" {
			doubts = append(doubts, fmt.Sprintf("%s had not caught up at the end: %v. It may be correct: %s.", e.Node, lag,
				doubt))
			continue
		}
		events, nodes = append(events, e.Index), append(nodes, e.Node)
		when := "after the last fault"
		if during {
			when = "without any fault, until " + checker.ShowTime(e.At()) + ","
		}
		words = append(words, fmt.Sprintf("%s applied nothing for %s %s and stayed at log entry %d, although it followed "+
			"%s, which had committed entry %d", e.Node, checker.ShowSpan(lag.Still), when, lag.Applied, lag.Leader,
			lag.Committed))
	}
	if len(nodes) == 0 {
		return nil, doubts
	}
	return []checker.Anomaly{{
		Name: checker.StuckFollower, Ops: []int64{}, Focus: -1, Events: events,
		Message: "Stuck follower: " + strings.Join(words, "; ") + ".",
		Proof: fmt.Sprintf("no fault was active, messages between %s and the leader arrived both ways, and a majority of "+
			"the nodes had applied more.", checker.ShowList(nodes)),
	}}, doubts
}

// excuse returns why a node that is behind may be correct, or nothing if it cannot be.
func (f *finalReads) excuse(e *history.Event, lag history.Lag) string {
	for i := range f.h.Faults {
		if fault := &f.h.Faults[i]; fault.ActiveBetween(e.At()-lag.Still, e.At()) &&
			fault.Resolved().Load == "" {
			return checker.FaultText(fault) + " may still have been active"
		}
	}
	switch members := membersAt(f.h, e.At()); {
	case len(f.h.Incidents)+len(f.h.UnexpectedExits()) > 0:
		return "the run had an incident"
	case len(members.Unsure) > 0:
		return "a change of the members had no outcome yet"
	case !lag.Follows:
		return "it did not follow the leader"
	case !lag.Reached:
		return "no message got through between it and the leader"
	case lag.Still < StuckFor:
		return fmt.Sprintf("it had applied nothing for only %s", checker.ShowSpan(lag.Still))
	case lag.Answers < StuckAnswers:
		return fmt.Sprintf("it answered only %d times in %s, so the machine may be too slow", lag.Answers,
			checker.ShowSpan(lag.Still))
	case lag.Ahead == 0 && !isMajority(f.h, f.last), lag.Ahead > 0 && 2*lag.Ahead <= len(members.Holding()):
		return "no majority of the nodes had caught up either"
	}
	return ""
}

// hasState reports whether one of the states is that of the node.
func hasState(states []State, node string) bool {
	return slices.ContainsFunc(states, func(s State) bool { return s.Node == node })
}
