package draw

import (
	"time"

	"schism/nemesis"
)

func (e *episode) kills() steps {
	return e.crashes(func() string { return "kill" })
}

func (e *episode) powerLosses() steps { return e.crashes(e.powerLoss) }

// crashRounds is how many crashes such a run has.
const crashRounds = 8

// crashes writes faults after which the nodes start again at once. They look for bugs of the
// recovery from disk, which depend on the moment of the crash, and on no time-out.
func (e *episode) crashes(kind func() string) (all steps) {
	if !e.can(kind()) {
		return nil
	}
	e.writeOnce(100)
	for round := range crashRounds {
		var crash steps
		if round%2 == 0 {
			crash = lasting(e.strike("%s: %s", kind(), pick(e.random, nemesis.One, nemesis.All)), 100*time.Millisecond)
		} else {
			crash = e.inBurst(e.strike("%s: all", kind()))
		}
		seconds := pick(e.random, 0.2, 0.5, 1.5) // of writes until the next crash
		if !e.writesEverywhere() {               // nothing shows when they begin
			seconds = 3
		}
		all = join(all, crash, e.recovery(seconds/e.beat.Seconds()))
	}
	return all
}

// inBurst crashes nodes while they work as fast as they can. At the usual rate they mostly wait,
// so a crash seldom falls between two steps of a write.
func (e *episode) inBurst(crash step) steps {
	if !e.canRaiseLoad() {
		return lasting(crash, crashTime)
	}
	burst := e.strike("load: 3000/s") // whatever the system takes, since it is so short
	return during(burst, wait(300*time.Millisecond), during(crash, end(burst)))
}
