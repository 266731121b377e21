package nemesis

import (
	"context"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
)

// Bypassed is part of the proof of a fault of links that the nodes go around.
const Bypassed = "but the nodes do not use these links"

// onLinks is a strike that acts on links.
type onLinks interface{ struckLinks() []cluster.Link }

func (c *cutLinks) struckLinks() []cluster.Link    { return c.links }
func (s *impairLinks) struckLinks() []cluster.Link { return s.links }

// bypass is what the first proof of a fault of links leaves for the second.
type bypass struct {
	found bool
	way   string // the route that the traffic took instead
	begun int    // how many operations the clients had begun at the first proof
}

// proveLinksUsed is the second proof without a second measurement. It records only a failure.
func (l *life) proveLinksUsed(ctx context.Context) error {
	if l.bypass.found {
		return nil
	}
	bites, seen := l.verifyLinksUsed(ctx, "the fault was in place", true)
	if bites {
		return nil
	}
	l.say("▌ %s has no effect: %s", l.kind, seen)
	return l.record(history.Info, history.FaultProof, &bites, "at its end: "+seen, nil)
}

// verifyLinksUsed completes the proof of a fault of links. The probes have shown what schism did to
// the links, but not that the nodes use them.
func (l *life) verifyLinksUsed(ctx context.Context, probes string, atEnd bool) (bites bool, seen string) {
	strike, links := l.strike.(onLinks)
	c, proxies := l.n.Env.Cluster.(cluster.Bypassable)
	if !links || !proxies || len(strike.struckLinks()) == 0 {
		return true, probes
	}
	if l.bypass.found {
		return false, "the nodes still go around them"
	}
	// If the system works while its proxies carry nothing, the nodes must go around them. lasted is
	// how long it has worked under the fault. It stays 0 for a system that hangs and for a single
	// member, because these send nothing either.
	var lasted time.Duration
	quiet := l.n.Env.Stalled != nil && l.n.Env.Stalled() || len(l.n.Env.roster().Members().Nodes) < 2
	if clients := l.n.Env.Clients; clients != nil && !atEnd {
		l.bypass.begun = clients.Begun()
	} else if clients != nil && clients.Begun() > l.bypass.begun && !quiet {
		lasted = clock.Since(ctx, l.active)
	}
	l.bypass.found, seen = c.Bypass(strike.struckLinks(), lasted)
	switch {
	case l.bypass.found:
		l.code, l.bypass.way = history.CodeBypassed, seen
		return false, probes + ", " + Bypassed + ": " + seen + ". If the nodes have proxies, write " +
			"`network: namespaces` under cluster (Linux). Else use `runtime: docker`"
	case seen != "" && !atEnd:
		return true, probes + "; " + seen
	}
	return true, probes
}
