package nemesis

import (
	"context"
	"time"
)

// Connector is an optional ability of an Asker. A client program may need a second to start, and a
// node that is cut off may open no session. So the asks that must follow a fault at once connect
// before it strikes.
type Connector interface {
	// Connect returns an Asker for one question to a node. If that never comes, the caller hangs up.
	Connect(ctx context.Context, node string) (_ Asker, hangUp func())
}

type connection struct {
	Asker
	node   string
	hangUp func()
}

// connectAhead connects the asks with which some steps begin, also those after short waits. Later
// ones may need a connection that the fault has not broken. first is the number of the first step.
func (r *round) connectAhead(ctx context.Context, steps []Step, first int) {
	const limit = 5 * time.Second // another fault may have frozen the node
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	connector, can := r.n.Env.Asker.(Connector)
	r.hangUp()
	var waited time.Duration
	for i := 0; can && i < len(steps) && waited < time.Second; i++ {
		if s := steps[i]; s.Fault != nil || s.End != "" || s.Until != (Condition{}) {
			return
		} else if s.Ask == nil || s.Ask.Connection != "" {
			waited += s.For
			continue
		}
		chosen, err := r.n.picker(&steps[i], r.random(first+i)).Groups(ctx, []Group{{steps[i].Ask.At}})
		if err != nil { // the step itself tries again
			return
		}
		asker, hangUp := connector.Connect(ctx, chosen[0][0])
		if ctx.Err() != nil {
			hangUp()
			return
		}
		r.ahead[first+i] = connection{asker, chosen[0][0], hangUp}
	}
}

// askerOf returns the connection of a step, if it has one to the node that it has chosen now.
func (r *round) askerOf(number int, node string) Asker {
	if c := r.ahead[number]; c.node == node {
		delete(r.ahead, number)
		return c
	}
	return r.n.Env.Asker
}

// hangUp closes the connections that no step has used.
func (r *round) hangUp() {
	for _, c := range r.ahead {
		c.hangUp()
	}
	r.ahead = make(map[int]connection)
}
