package draw

import (
	"cmp"
	"time"

	"schism/run/internal/census"
)

// inMaintenance crashes a node at one disk call of its maintenance after the other.
func (e *episode) inMaintenance() steps {
	e.allowAll()
	var calls []Moment
	for _, m := range e.moments(true) {
		if m.Causes = filter(m.Causes, census.Cause.IsMaintenance); len(m.Causes) > 0 && !m.Repeats() {
			calls = append(calls, m)
		}
	}
	return e.atEachCall(calls, e.strikeAt)
}

// atEachCall strikes at as many calls as fit into a run, in a random order. After its first run, a
// recipe also strikes at the second and third call of a kind.
func (e *episode) atEachCall(calls []Moment, strike striker) (all steps) {
	const most = 12
	e.beat = cmp.Or(e.election, min(e.beat, time.Second)) // no time-out matters here
	e.listsOrRegisters()
	e.writeOnce(30)
	calls = filter(calls, func(m Moment) bool { return m.Missed <= m.Struck })
	e.random.Shuffle(len(calls), func(i, j int) { calls[i], calls[j] = calls[j], calls[i] })
	for _, m := range calls[:min(len(calls), most)] {
		m.hit = 1
		if e.lessons.Turns[e.recipe].Due >= firstRound {
			m.hit = pick(e.random, 1, 1, 1, 1, 2, 3)
		}
		if one := e.atMoment(m, strike); one != nil && (all == nil || e.estimate(join(all, one)) < 3*enoughTime) {
			all = join(all, one, e.recovery(unnoticed))
		}
	}
	if all == nil {
		return e.lacks("no run has shown a disk call for it yet")
	}
	return all
}
