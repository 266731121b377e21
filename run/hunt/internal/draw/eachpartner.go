package draw

import "slices"

// eachPartner cuts the leader off together with each node in turn. If a scenario fixes more than
// three nodes, some may have another role, such as a learner or a witness.
func (e *episode) eachPartner() (all steps) {
	nodes := e.members()
	if len(nodes) <= FewestNodes || e.Chooses("cluster.nodes") {
		return e.lacks("it needs a scenario that sets more than three nodes")
	} else if !e.can("partition") {
		return nil
	}
	const most = 7 // such nodes mostly come last
	for _, node := range slices.Backward(nodes[max(0, len(nodes)-most):]) {
		cut := e.strike("partition: [[%s, rest], followers]", node) // the node itself may lead
		all = join(all, lasting(cut, e.beats(failover)), e.recovery(1))
	}
	return all
}
