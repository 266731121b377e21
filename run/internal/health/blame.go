package health

import (
	"context"
	"fmt"
	"strings"

	"schism/clock"
)

// doubtOfBlame says why the pause may explain that a majority takes no write, or returns "". These
// controls come after the long wait, because an election may repair a dead replica. A system that
// does not even serve without a pause has no such excuse.
func (p *prober) doubtOfBlame(ctx context.Context, group, failed []string) string {
	patiently := p.briefly(p.Patience()/4 + p.fewFailovers())
	takesWrite := func(majority []string, await waiter) bool {
		_, wrote, _ := p.writeWithout(ctx, without(group, majority...), majority, await)
		return wrote
	}
	if !p.servesAgain(ctx, patiently) {
		return ""
	}
	// The first control may have succeeded only because the system still avoided the paused nodes.
	if !takesWrite(p.control, patiently) {
		return fmt.Sprintf("now none succeeds with %s paused either, so the system may wait for any paused node longer "+
			"than its client does", strings.Join(without(group, p.control...), ", "))
	}
	// Among three nodes, the blamed one has had only one partner. The paused one may hold a lock.
	if len(p.control) == 2 && p.servesAgain(ctx, patiently) &&
		takesWrite(without(group, p.control[1]), p.briefly(p.fewFailovers())) &&
		p.servesAgain(ctx, patiently) && !takesWrite(failed, patiently) {
		return fmt.Sprintf("one succeeds with it while %[1]s runs, so each write may need %[1]s", p.control[0])
	}
	return ""
}

// servesAgain reports whether all nodes serve after a pause.
func (p *prober) servesAgain(ctx context.Context, await waiter) (serves bool) {
	clear(p.of(reads).now)
	clear(p.of(writes).now)
	await(ctx, "the system to serve again after the pause", clock.Now(ctx), func() []failure {
		failures := p.round(ctx, p.suspects(), failure{})
		serves = len(failures) == 0
		return failures
	})
	return serves
}
