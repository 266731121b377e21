package draw

import (
	"cmp"
	"slices"
	"time"

	"schism/nemesis"
)

// usualSlowest is a time-out that many libraries have.
const usualSlowest = 30 * time.Second

func (w *writer) slowest() time.Duration { return cmp.Or(w.base.Timeouts.Slowest, usualSlowest) }

// longOutage outlasts the slowest time-out of the system. The clients wait even longer, so a
// request that a node sends again still counts.
func (e *episode) longOutage() steps {
	kind, ok := e.kind(nemesis.CutsLinks, nemesis.StopsNodes)
	if !ok {
		return nil
	}
	span := (e.slowest() + e.slowest()/10 + e.beats(failover)).Round(100 * time.Millisecond)
	e.prefer("append", "{read: 1, append: 4}") // a list shows each duplicate
	e.propose("workload.rate", "40/s")
	e.patientClients(span + 10*time.Second)
	all := join(lasting(e.fault(formOf(kind), same), span), e.recovery(failover))
	// A node that is down refuses connections at once, so its peers use up their attempts much
	// sooner.
	if e.can("kill") && !slices.Contains(kind.Effects(), "kill") {
		all = join(all, lasting(e.strike("kill: one"), span), e.recovery(failover))
	}
	return all
}
