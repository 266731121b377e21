package liveness

import (
	"fmt"
	"strings"

	"schism/checker"
)

// disruption finds more changes of leader than allowed. A change right after a stall of the machine
// does not count against the system, unless a fault explains it: followers that hear nothing must
// elect a new leader.
func disruption(k *timeline) (*checker.Anomaly, string) {
	changes := k.changes()
	if k.limits.LeaderChanges == nil || len(changes) <= *k.limits.LeaderChanges {
		return nil, k.noLeaderSeen(k.limits.LeaderChanges)
	}
	limit, doubtful := *k.limits.LeaderChanges, k.doubtful()
	if len(changes)-doubtful <= limit {
		return nil, fmt.Sprintf("Seen: %s; allowed: %s. But no fault explains %d of them, and the machine, its disk or "+
			"a node had stood still for %s or longer right before, so the system may not be the cause.",
			times(len(changes), "change of leader", "changes of leader"), allowed(limit), doubtful,
			checker.ShowSpan(k.limits.Stall))
	}
	first := changes[0]
	a := &checker.Anomaly{
		Name: checker.Disruption, Ops: []int64{}, Focus: -1,
		Faults: k.faultsIn(interval{first.before.At, first.after.At}),
		Message: fmt.Sprintf("Disruption: %s, although the scenario allows %s.", k.changeWords(changes),
			times(limit, "change of leader", "changes of leader")),
		Proof: "the nodes reported these leaders and terms, and the scenario states the limit.",
	}
	for _, c := range changes {
		a.Events = append(a.Events, c.after.Event)
	}
	return a, ""
}

func allowed(limit int) string {
	if limit == 0 {
		return "none"
	}
	return fmt.Sprint(limit)
}

// changeWords is "n3 took over from n1 at 20.4 s in term 72".
func (k *timeline) changeWords(all []change) string {
	const most = 3
	var words []string
	for i, c := range all {
		if i == most {
			words = append(words, fmt.Sprintf("%d more changes followed", len(all)-i))
			break
		}
		did := fmt.Sprintf("%s took over from %s", c.after.Node, c.before.Node)
		if c.after.Node == c.before.Node {
			did = c.after.Node + " was elected again"
		}
		words = append(words, fmt.Sprintf("%s at %s in term %d, after term %d", did, checker.ShowTime(c.after.At),
			c.after.Term, c.before.Term))
	}
	return strings.Join(words, "; ") + k.couldHaveStayed(all[0])
}

// couldHaveStayed says that the old leader could have gone on, if it could.
func (k *timeline) couldHaveStayed(c change) string {
	if e := k.reach.at(c.after.At); len(e.cut)+len(e.down) == 0 {
		return "; all nodes could talk to each other when " + c.after.Node + " took over"
	} else if e.hasMajority[c.before.Node] {
		return "; " + c.before.Node + " reached a majority when " + c.after.Node + " took over"
	}
	return ""
}

// noLeaderSeen says why limits on leaders and terms cannot be checked if the observer saw no
// leader.
func (k *timeline) noLeaderSeen(limit *int) string {
	if limit != nil && len(k.elections) == 0 {
		return "No leader with a term was seen, so limits on leaders and terms cannot be checked."
	}
	return ""
}
