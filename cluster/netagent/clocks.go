package netagent

import (
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
)

// setClocks makes the wall clocks of the node wrong or right.
func (a *agent) setClocks(s cluster.ClockShift) error {
	wrong := s != cluster.ClockShift{}
	if wrong && a.clockPoll == nil {
		a.clockPoll = time.Tick(wallclock.Poll)
	}
	err := a.clocks.Set(s)
	if !wrong && err == nil {
		a.clockPoll = nil
	}
	return err
}

// keepClocks also changes the clocks of processes that start later.
func (a *agent) keepClocks() {
	_ = a.clocks.Keep() // the next one tries again, and ReadClock shows what is missing
	if a.clocks.Lapsed() {
		a.say(Message{Event: DeadMan, Undone: &Undone{Why: wallclock.WasRight, Clock: true}})
	}
}
