package engine

import (
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// belief describes the node that answered: its partition and the role that it believed to have, if
// the history records them. Example: " n1 was cut off from the majority. At about that time it
// still believed it was leader of term 2." Only polls show a role, so its time is not exact. This
// is no evidence. It only helps readers to understand what the clients saw.
func belief(h *history.History, o *history.Operation) string {
	if o.Node == "" || o.F == history.FinalRead {
		return ""
	}
	x := observed{h, h.Sightings()}
	return x.roleBelief(o) + x.leaseBelief(o)
}

// observed is what the observer recorded about the nodes.
type observed struct {
	h    *history.History
	seen history.Sightings
}

func (x observed) roleBelief(o *history.Operation) string {
	role, known := x.role(o.Node, o.CallTime)
	cut := x.cutOff(o.Node, o.CallTime)
	ofTerm, inTerm := fmt.Sprintf(" of term %d", role.Term), fmt.Sprintf(" in term %d", role.Term)
	if role.Term == 0 { // a system without terms
		ofTerm, inTerm = "", ""
	}
	text, node := "", o.Node
	if cut != "" {
		text, node = fmt.Sprintf(" %s was cut off from %s.", o.Node, cut), "it"
	}
	switch {
	case role.Leads() && cut != "":
		return fmt.Sprintf("%s At about that time it still believed it was leader%s.", text, ofTerm)
	case role.Leads():
		return fmt.Sprintf(" At about that time %s was leader%s.", node, ofTerm)
	case known && !role.Silent():
		return fmt.Sprintf("%s At about that time %s was a %s%s%s.", text, node, role.Role, inTerm, x.nextLead(o))
	}
	return text
}

// slowestPoll is the longest time between two polls of a node that answers.
const slowestPoll = time.Second

// nextLead names a later poll that shows the node as leader, if it may have led already.
func (x observed) nextLead(o *history.Operation) string {
	for _, s := range x.seen {
		if later := s.At - o.CallTime; s.Node == o.Node && s.Leads() && later > 0 && later <= slowestPoll {
			return ", but a poll " + checker.ShowGap(later, "later") + " showed it as leader"
		}
	}
	return ""
}

// leaseBelief describes the region lease, in systems that have one. The node that holds it serves
// clients in any role.
func (x observed) leaseBelief(o *history.Operation) string {
	own, _ := x.role(o.Node, o.CallTime)
	switch r := own.Region; {
	case r.Holds:
		return fmt.Sprintf(" It believed it held the region lease of epoch %d%s.", r.Epoch, x.otherHolders(o))
	case r.Holder == o.Node:
		return fmt.Sprintf(" Its region lease of epoch %d had run out%s.", r.Epoch, x.otherHolders(o))
	case r.Holder != "":
		return fmt.Sprintf(" It took %s for the region leader, of epoch %d.", r.Holder, r.Epoch)
	}
	return ""
}

// otherHolders names the other nodes that believed they held the region lease: ", and n4 believed
// it held that of epoch 2".
func (x observed) otherHolders(o *history.Operation) string {
	var others []string
	for _, node := range x.h.Header.Nodes {
		if r, _ := x.role(node, o.CallTime); r.Region.Holds && node != o.Node {
			others = append(others, fmt.Sprintf("%s believed it held that of epoch %d", node, r.Region.Epoch))
		}
	}
	if len(others) == 0 {
		return ""
	}
	return ", and " + checker.ShowList(others)
}

// role returns the last role that a node reported before a time.
func (x observed) role(node string, at time.Duration) (role history.Role, known bool) {
	for _, s := range slices.Backward(x.seen) {
		if s.Node == node && s.At <= at {
			return s.Role, true
		}
	}
	return role, false
}

// cutOff returns what an active partition separated the node from: a service, "the majority", or
// the names of the other half of the nodes. It is empty if the node was in a majority.
func (x observed) cutOff(node string, at time.Duration) string {
	for i := range x.h.Faults {
		f := &x.h.Faults[i]
		if f.Active < 0 || at < f.Active || f.End >= 0 && at > f.End || f.Bit != nil && !*f.Bit {
			continue
		}
		r := f.Resolved()
		all := x.h.Members(at).Or(slices.Concat(r.Groups...)).Nodes
		for _, service := range x.h.Header.Layout.Services {
			if slices.Contains(r.Cut, [2]string{node, service}) || slices.Contains(r.Cut, [2]string{service, node}) {
				return service
			}
		}
		own := slices.IndexFunc(r.Groups, func(side []string) bool { return slices.Contains(side, node) })
		if own < 0 {
			continue
		}
		beyond := slices.Concat(slices.Delete(slices.Clone(r.Groups), own, own+1)...)
		for _, group := range x.h.Header.Layout.Groups(all) {
			switch lost := slices.DeleteFunc(slices.Clone(group), func(n string) bool { return !slices.Contains(beyond, n) }); {
			case 2*len(lost) < len(group):
			case 2*len(lost) == len(group), len(group) == 1:
				return checker.ShowList(lost)
			case len(group) < len(all):
				return "the majority of " + checker.ShowList(group)
			default:
				return "the majority"
			}
		}
	}
	return ""
}
