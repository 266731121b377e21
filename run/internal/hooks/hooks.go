// Package hooks has the options of a run that only the hunt sets.
package hooks

import (
	"errors"
	"time"
)

// ErrStart begins the error of a run whose nodes have not all started, or have stopped serving
// since the run before.
var ErrStart = errors.New("start the cluster")

// ErrLeftOut begins the error of a run that Hunt.Joined has ended.
var ErrLeftOut = errors.New("a node has not joined the cluster")

// Hunt changes how a run is checked and how it ends. The zero value changes nothing.
type Hunt struct {
	// Hurry limits the last reads of a run that has nothing more to prove: it has ended at its
	// anomaly, has proved an outage with large values, or no write has ever succeeded. A run with a
	// node that has exited and stays down gets twice as long.
	Hurry time.Duration
	// Known has the anomalies at which Options.StopOnAnomaly does not stop.
	Known []string
	// Guess lets the time for which the system has not been back count against Options.GiveUp. The
	// caller only wants to know whether the system seems stuck.
	Guess bool
	// Lag shortens the wait for replicas that lack writes at the end. A correct system may then be
	// invalid, so the caller must keep neither the verdict nor the directory.
	Lag time.Duration
	// Pausing is called before the check recovery pauses nodes, and done after that test. The check
	// pauses none if done is nil. Pausing may be nil.
	Pausing func() (done func())
	// Recovered is called whenever `until: recovered` holds, with the time since the last fault.
	Recovered func(took time.Duration)
	// Startup is how long the last new cluster needed until it served. The run waits a multiple of it.
	Startup time.Duration
	// Formed reports whether an earlier cluster like this one has become ready. Two leaders at the
	// start are then no mistake in the scenario, so the run goes on. It may be nil.
	Formed func() bool
	// Answered is true if such a cluster has also given the right answers to these requests. The
	// run then tries only one. Wrong answers at the start are the system's, so it goes on.
	Answered bool
	// Strays hears the warning that a node writes outside its data folder. It may be nil.
	Strays func(warning string)
	// Joined is called before the clients begin. all is false if a node still knows no leader, and
	// the run then ends unless goOn is true. It may be nil.
	Joined func(all bool) (goOn bool)
	// Clients is how many clients the system is known to take. The last reads may use as many.
	Clients int
	// Played is called when the clients and faults are over, and the history's file has their events.
	// The end of the run may take minutes.
	Played func()
	// Sparing leaves room for other runs. The checks during the run take less processor time, and
	// find anomalies later. A command for the leader runs less often. The run ends if a node takes
	// much of the machine's memory.
	Sparing bool
	// Unreported leaves out the result and the report, for a caller that judges the files again.
	Unreported bool
}
