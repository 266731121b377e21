package draw

import "time"

// steadyLeader lets a follower fall far behind, and loses what the leader sends to bring it back.
//
// A leader keeps state for each follower: a window of requests, a probe, a snapshot in transit. Any
// election resets that state, and a follower that was cut off or frozen may cause one. A cut also
// loses little, because TCP sends the data again. So the follower is only ever killed.
func (e *episode) steadyLeader() steps {
	if !e.can("kill") {
		return nil
	}
	e.listsOrRegisters()
	e.writeOnce(10)
	e.victims = e.follower()
	all := join(during(e.fault(isolating("kill"), same), e.fallingBehind()), e.recovery(1))
	if !e.can("delay") {
		return join(all, e.rely())
	}
	slow := e.slowInput(e.lag(unnoticed))
	lives := join(during(e.fault(isolating("kill"), same), e.fallingBehind()), e.shortLives())
	return join(all, during(slow, lives), e.relyOnReturn())
}

// slowInput delays what the victim gets, so some message is always on its way to it.
func (e *episode) slowInput(by time.Duration) step {
	return e.fault(form("delay: {by: "+by.String()+", links: rest->$nodes}"), same)
}

// shortLives kills the victim again and again. Each of its lives is longer than the one before, so
// each step of an exchange on slow links gets lost in turn.
func (e *episode) shortLives() (all steps) {
	for _, halves := range []time.Duration{1, 2, 3, 4, 5, 6, 8, 10, 13, 16} {
		all = join(all, wait(halves*e.lag(unnoticed)/2), lasting(e.fault(isolating("kill"), same), crashTime))
	}
	return all
}
