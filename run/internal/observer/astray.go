package observer

import "fmt"

// Astray describes a node that does not follow the leader, although a majority does. It returns ""
// for all other nodes.
func (o *Observer) Astray(node string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	fresh := o.fresh()
	s, answers := fresh[node]
	if !answers || len(o.Layout.DataAt) > 1 { // each group may have a leader of its own
		return ""
	}
	for _, leader := range o.holding() {
		follows := func(n string) bool { return n == leader || fresh[n].status.Leader == leader }
		if fresh[leader].status.Role.Role != leads || follows(node) || !o.Members().Majority(follows) {
			continue
		}
		what := "it follows " + s.status.Leader
		switch s.status.Leader {
		case "":
			what = "it follows no leader"
		case node:
			what = "it claims to lead"
		}
		return fmt.Sprintf("%s, although a majority follows %s", what, leader)
	}
	return ""
}

// EverNamedLeader reports whether a node has named a leader at any time of the run.
func (o *Observer) EverNamedLeader(node string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.seen[node].named
}
