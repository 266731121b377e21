package draw

// loneAdditions asks a leader without followers for two new members at once. With both, it would
// have a majority of five, and its two followers one of three.
func (e *episode) loneAdditions() steps {
	if len(e.members()) != FewestNodes || !e.can("add", "partition") {
		return e.lacks("it needs exactly three members that can be changed and cut off")
	}
	e.propose("cluster.spares", 2)
	e.newChanger()
	spares := e.base.Layout().Spares
	if len(spares) < 2 {
		return e.lacks("it needs two spare nodes")
	}
	// The followers must not elect yet, or their leader would get the requests too.
	apart, silent := e.strike("partition: [followers, rest]"), e.strike("partition: [one-follower, rest]")
	apart.AtOnce, silent.AtOnce = true, true
	both := during(e.strike("add: %s", spares[0]), during(e.strike("add: %s", spares[1])))
	return join(during(apart, during(silent, both), e.untilWritten()), e.recovery(1))
}
