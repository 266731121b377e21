package draw

import (
	"time"

	"schism/nemesis"
)

// Most systems answer from the state of their leader alone. What a follower has lost or garbled
// shows only once it leads, and a later restart or snapshot may repair it before that.

// promote returns steps that make the victim the leader, or give it the chance.
func (e *episode) promote() steps {
	if !e.elects {
		return nil
	}
	back := e.recovery(unnoticed)
	if e.can("transfer") {
		return join(back, during(e.fault("transfer: $nodes", same)))
	}
	kind, ok := e.deposing()
	if !ok {
		return nil
	}
	if !e.Leads || !e.canRely() || !e.can("kill") {
		return join(back, during(e.fault(isolating(kind), nemesis.Leader), e.untilReplaced()))
	}
	// The other follower misses the last writes, so it cannot win.
	apart := e.fault(otherFollower, same)
	kill := during(e.strike("kill: leader"), end(apart), e.untilReplaced(), wait(e.beats(unnoticed)))
	return join(back, during(apart, e.untilWritten(), kill))
}

// inspect makes the victim the leader, and reads all keys there.
func (e *episode) inspect() steps {
	promotion := e.promote()
	if promotion == nil || !e.readsEverywhere() {
		return nil
	}
	return join(promotion, e.untilWritten(), e.readAllAtRest(nemesis.Leader), e.recovery(unnoticed))
}

// readAllAtRest reads all keys at a node while the clients rest. Otherwise new keys may come faster
// than a slow system reads them.
func (e *episode) readAllAtRest(node nemesis.Selector) steps {
	read := readAll(node, max(e.beats(2*failover), 3*time.Second)+e.lessons.Startup)
	if !e.can("load") {
		return read
	}
	return e.atRate(0, read)
}
