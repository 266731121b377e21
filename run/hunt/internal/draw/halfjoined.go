package draw

// halfJoined adds a node that is cut off, so a system with learners cannot give it a vote yet. That
// node then reaches only the leader, and later only a follower.
func (e *episode) halfJoined() steps {
	if len(e.members()) != FewestNodes || !e.can("add", "partition") {
		return e.lacks("it needs exactly three members that can be changed and cut off")
	}
	e.propose("cluster.spares", 1)
	c, spares := e.newChanger(), e.base.Layout().Spares
	if len(spares) == 0 {
		return e.lacks("it needs a spare node")
	}
	e.registers()
	e.propose("workload.timeout", e.lessons.shortTimeout()) // clients may hang at a node that forwards
	apart, adding := e.strike("partition: [%s, rest]", spares[0]), e.strike("add: %s", spares[0])
	// If the node has a vote already, no side has a majority. So the cuts cannot wait for a write.
	long := wait(e.beats(2 * failover))
	withLeader := during(e.strike("partition: [[leader, %s], rest]", spares[0]), end(apart), long)
	withFollower := during(e.strike("partition: [[one-follower, %s], rest]", spares[0]), long)
	return join(during(apart, during(adding), withLeader), e.untilWritten(), withFollower, c.completion(adding),
		e.recovery(1))
}
