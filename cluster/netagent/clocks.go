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
		a.clockPoll = time.NewTicker(wallclock.Poll)
	}
	err := a.clocks.Set(s)
	if !wrong && a.clockPoll != nil && err == nil {
		a.clockPoll.Stop()
		a.clockPoll = nil
	}
	return err
}

// clockDue returns a channel that says when to call keepClocks.
func (a *agent) clockDue() <-chan time.Time {
	if a.clockPoll == nil {
		return nil
	}
	return a.clockPoll.C
}

// keepClocks also changes the clocks of processes that start later.
func (a *agent) keepClocks() {
	_ = a.clocks.Keep() // the next one tries again, and ReadClock shows what is missing
	if a.clocks.Lapsed() {
		a.say(Message{Event: DeadMan, Undone: &Undone{Why: wallclock.WasRight, Clock: true}})
	}
}
