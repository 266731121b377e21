package draw

// strangers replaces one of three members while a second one is down. That one returns when the
// third fails, so it can form a majority only with a node of which it has never heard.
func (e *episode) strangers() steps {
	nodes := e.members()
	if len(nodes) != FewestNodes || !e.can("add", "remove", "kill", "cut") {
		return e.lacks("it needs exactly three members that can be changed, killed and cut off")
	}
	e.propose("cluster.spares", 1)
	e.newChanger()
	spares, written := e.base.Layout().Spares, e.demandWrite()
	if len(spares) == 0 || written == nil {
		return e.lacks("it needs a spare node, and a failover whose time is known")
	}
	e.random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	asleep := e.strike("kill: %s", nodes[0])
	changes := join(during(e.strike("add: %s", spares[0])), during(e.strike("remove: %s", nodes[1])))
	// The removed node may campaign, and disturb even a correct node that does not know of the
	// removal. The cut ends by itself, because the system may have refused the changes.
	undisturbed := during(e.strike("cut: %s<->%s", nodes[0], nodes[1]), end(asleep),
		wait(e.beats(2*failover)+e.lessons.Startup))
	waking := during(e.strike("kill: %s", nodes[2]), wait(e.beats(failover)), undisturbed, written)
	return join(during(asleep, e.untilWritten(), changes, e.untilWritten(), waking), e.recovery(1))
}
