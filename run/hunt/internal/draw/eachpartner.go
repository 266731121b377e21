package draw

import "slices"

// eachPartner cuts the leader off together with each node in turn. If a scenario fixes more than
// three nodes, some may have another role, such as a learner or a witness.
func (e *episode) eachPartner() (all steps) {
	most := 7 // such nodes mostly come last
	if e.Chooses("cluster.nodes") {
		e.propose("cluster.nodes", 5)
		most = 2 // one of them may lead
	}
	nodes := e.members()
	if len(nodes) <= FewestNodes {
		return e.lacks("it needs more than three nodes")
	} else if !e.can("partition") {
		return nil
	}
	e.registers()
	e.propose("workload.timeout", e.lessons.shortTimeout()) // clients may hang at a node that forwards
	for _, node := range slices.Backward(nodes[max(0, len(nodes)-most):]) {
		cut := e.strike("partition: [[%s, rest], followers]", node)
		// No side may have a majority, so the cut cannot wait for a write.
		all = join(all, lasting(cut, e.beats(2*failover)), e.recovery(1))
	}
	return all
}

func rarerIfNodesAreEqual(w *writer) float64 {
	if w.Chooses("cluster.nodes") {
		return 1.0 / 6
	}
	return 1
}
