package run

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"syscall"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/run/internal/machine"
)

// clientIncident ends the run before it begins, or becomes a part of its history.
func (r *run) clientIncident(i cluster.Incident) {
	if r.recorder.Load() == nil {
		r.unfit.Store(&i)
		return
	}
	r.incident(i)
}

// incident records something that happened to the cluster and that the schedule did not order.
func (r *run) incident(i cluster.Incident) {
	e := history.Event{
		Process: history.Nemesis, Kind: history.Info, F: history.Incident, Node: i.Node,
		Value: history.Encode(i.Kind), Error: strings.TrimSpace(i.Node + " " + i.What),
	}
	exit := history.Exit{Status: i.Exit.Status, Signal: i.Exit.Signal, Words: strictyaml.Mask(i.Exit.Words),
		NoMemory: machine.MemoryKills() > r.killsBefore, Excuse: i.Exit.Excuse}
	if i.Kind == cluster.Exited && !slices.Contains(r.s.Layout().Services, i.Node) { // a service is not under test
		exit.Expected = cmp.Or(r.badDisk(i), r.noMember(i.Node, exit))
		// expectedCrash comes last, because it waits: the fault of the disk could be over by then.
		if exit.Expected == "" && (r.expectedRefusal(i) || r.expectedCrash(i)) {
			return // the history has the refusal, or the failpoint
		}
		e.F, e.Value = history.Exited, history.Encode(exit)
	}
	if exit.Signal != 0 && exit.Crashed() && strings.HasPrefix(exit.Status, "exit status") { // as containers say it
		e.Error += " (" + syscall.Signal(exit.Signal).String() + ")"
	}
	if exit.Expected != "" {
		e.Error = strings.Replace(e.Error, " unexpectedly,", " while "+exit.Expected+",", 1)
	}
	if i.LastLine != "" {
		e.Error += history.LastLine + i.LastLine
	}
	e.Error = strictyaml.Mask(e.Error)
	switch {
	case exit.Expected != "":
		r.log.Printf("%s", e.Error)
	case r.recorder.Load() == nil && r.exited.keepEarly(e, exit):
		r.log.Printf("! %s", e.Error)
		return
	case r.noteIncident(i, e):
		r.log.Printf("! %s", e.Error)
	default:
		r.log.Quiet("! %s", e.Error) // the result has their number
	}
	if rec := r.recorder.Load(); rec != nil {
		r.recordIncident(rec, e)
	}
}

// noteIncident reports whether an incident is the first one with its cause.
func (r *run) noteIncident(i cluster.Incident, e history.Event) (first bool) {
	if env := r.env.Load(); env != nil && i.Kind == cluster.Exited {
		env.NoteExit(i.Node)
	}
	return r.exited.add(i, e)
}

func (r *run) recordIncident(rec *history.Recorder, e history.Event) {
	if _, err := rec.Record(e); err != nil {
		r.log.Printf("! cannot record this incident: %v", err)
	}
}

// createHistory creates the history, with the nodes that have exited before it.
func (r *run) createHistory(tested []history.Tested) (*history.Recorder, error) {
	rec, err := history.Create(r.dir.History(), history.Header{
		Scenario: r.s.Name, Nodes: r.s.Nodes(), Layout: r.s.Layout(), Model: r.kind().Model, Tested: tested,
	})
	if err != nil {
		return nil, err
	}
	r.recorder.Store(rec)
	for _, e := range r.exited.takeEarly() {
		r.noteIncident(cluster.Incident{Node: e.Node, Kind: cluster.Exited}, e)
		r.recordIncident(rec, e)
	}
	return rec, nil
}

// recordEarlyCrash takes the error that has ended a run. If a node crashed before the history
// began, that is no mistake of the scenario: the run gets a history with the crash, and so a
// verdict.
func (r *run) recordEarlyCrash(failure error) error {
	if failure == nil || r.recorder.Load() != nil || !r.exited.crashedEarly() {
		return failure
	}
	r.log.Printf("%v", failure)
	rec, err := r.createHistory(nil)
	if err != nil {
		return errors.Join(failure, err)
	}
	r.recordHalt(rec, "because a node crashed while the cluster started")
	return rec.Close()
}
