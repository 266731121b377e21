package draw

// evenHalves splits a cluster of four in the middle. No other run has an even number of nodes,
// unless its members change.
func (e *episode) evenHalves() (all steps) {
	e.propose("cluster.nodes", FewestNodes+1)
	if n := len(e.members()); n != FewestNodes+1 || !e.can("partition") {
		return e.lacks("it needs exactly four nodes that can be cut off")
	}
	e.listsOrRegisters()
	e.writeOnce(30)
	e.propose("workload.timeout", e.lessons.shortTimeout()) // clients may hang at a node that forwards
	for range 2 {
		all = join(all, lasting(e.strike("partition: [[leader, one], rest]"), e.beats(2*failover)), e.recovery(1))
	}
	return all
}
