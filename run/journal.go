package run

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
)

// journal owns the history of a run, and records in it what the schedule did not order: incidents,
// an early end, an interrupt. The runtime reports incidents from goroutines of its own, at any
// time.
type journal struct {
	*base
	recorder atomic.Pointer[history.Recorder] // nil until the history begins
	env      atomic.Pointer[nemesis.Env]      // set before the first fault
	board    atomic.Pointer[nemesis.Board]    // set while the control ports are in use
	logs     atomic.Pointer[cluster.Logs]     // set when the cluster has started
	paused   atomic.Pointer[[]string]         // by the check recovery, which the history does not show

	exited      exitedNodes
	killsBefore int64       // how many processes the kernel had killed for lack of memory at the start
	halted      atomic.Bool // schism ended the run early
	hopeless    atomic.Bool // a supervised node exits again after each start
	interrupted bool        // the history has an interrupt; only the goroutine of Run uses this
}

// logFile returns where a node logs now. A run that shares its cluster gets a copy only at its end.
func (j *journal) logFile(node string) string {
	if logs := j.logs.Load(); logs != nil {
		return (*logs).LogFile(node)
	}
	return j.dir.NodeLog(node)
}

// createHistory creates the history, with the nodes that have exited before it.
func (j *journal) createHistory(tested []history.Tested) (*history.Recorder, error) {
	rec, err := history.Create(j.dir.History(), history.Header{
		Scenario: j.s.Name, Nodes: j.s.Nodes(), Layout: j.s.Layout(), Model: j.kind().Model, Tested: tested,
	})
	if err != nil {
		return nil, err
	}
	j.recorder.Store(rec)
	for _, e := range j.exited.takeEarly() {
		j.noteIncident(cluster.Incident{Node: e.Node, Kind: cluster.Exited}, e)
		j.recordIncident(rec, e)
	}
	return rec, nil
}

// recordEarlyCrash takes the error that has ended a run. If a node crashed before the history
// began, that is no mistake of the scenario: the run gets a history with the crash, and so a
// verdict.
func (j *journal) recordEarlyCrash(failure error) error {
	if failure == nil || j.recorder.Load() != nil || !j.exited.crashedEarly() {
		return failure
	}
	j.log.Printf("%v", failure)
	rec, err := j.createHistory(nil)
	if err != nil {
		return errors.Join(failure, err)
	}
	j.recordHalt("because a node crashed while the cluster started")
	return rec.Close()
}

// halt records that the clients and the faults end early, and why. The caller stops them.
func (j *journal) halt(why string) {
	if j.halted.Swap(true) {
		return
	}
	j.log.Event("the run ends early, %s; next: heal, final reads, check", why)
	j.recordHalt(why)
}

func (j *journal) recordHalt(why string) {
	if err := j.note(history.Halted, j.elapsed()+", "+why); err != nil {
		j.log.Printf("! cannot record that the run ended early: %v", err)
	}
}

// recordFailure records that the run failed, so that a later check does not judge it valid.
func (j *journal) recordFailure(why error) {
	if err := j.note(history.Incident, strictyaml.Mask(runFailed+": "+why.Error())); err != nil {
		j.log.Printf("! cannot record that the run failed: %v", err)
	}
}

// recordInterrupt records that an interrupt ended the run early, unless it is recorded already.
func (j *journal) recordInterrupt(when string) error {
	if j.interrupted {
		return nil
	}
	j.interrupted = true
	return j.note(history.Interrupted, when)
}

// note records an event that has only a text.
func (j *journal) note(f, text string) error {
	_, err := j.recorder.Load().Record(history.Event{
		Process: history.Nemesis, Kind: history.Info, F: f, Value: history.Nil, Error: text,
	})
	return err
}

// elapsed says how far the run has come: "after 2.3s of 10s".
func (j *journal) elapsed() string {
	return fmt.Sprintf("after %v of %v", j.recorder.Load().Now().Round(100*time.Millisecond), j.s.Workload.Duration)
}

// hang returns how long the disk of the run directory has been busy with one write.
func (j *journal) hang() time.Duration {
	if rec := j.recorder.Load(); rec != nil {
		return max(rec.Hang(), j.log.spool.Hang())
	}
	return j.log.spool.Hang()
}
