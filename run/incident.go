package run

import (
	"slices"
	"strings"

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
	// expectedCrash comes last, because it waits: the fault of the disk could be over by then.
	if r.expectedExit(i) || r.badDisk(i) || r.expectedRefusal(i) || r.expectedCrash(i) {
		return
	}
	e := history.Event{
		Process: history.Nemesis, Kind: history.Info, F: history.Incident, Node: i.Node,
		Value: history.Encode(i.Kind), Error: strings.TrimSpace(i.Node + " " + i.What),
	}
	if i.Kind == cluster.Exited && !slices.Contains(r.s.Layout().Services, i.Node) { // a service is not under test
		e.F, e.Value = history.Exited, history.Encode(history.Exit{
			Status: i.Exit.Status, Signal: i.Exit.Signal, Words: strictyaml.Mask(i.Exit.Words),
			NoMemory: machine.MemoryKills() > r.killsBefore, Excuse: i.Exit.Excuse,
		})
	}
	if i.LastLine != "" {
		e.Error += history.LastLine + i.LastLine
	}
	e.Error = strictyaml.Mask(e.Error)
	rec := r.recorder.Load()
	if rec == nil { // if this matters, the set-up fails, or restore finds the node down
		r.log.Printf("! %s", e.Error)
		return
	}
	if env := r.env.Load(); env != nil && i.Kind == cluster.Exited {
		env.NoteExit(i.Node)
	}
	if r.exited.add(i, e) {
		r.log.Printf("! %s", e.Error)
	} else {
		r.log.Quiet("! %s", e.Error) // the result has their number
	}
	if _, err := rec.Record(e); err != nil {
		r.log.Printf("! cannot record this incident: %v", err)
	}
}
