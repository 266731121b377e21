package run

import (
	"cmp"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/logline"
	"schism/run/internal/machine"
)

// incident records something that happened to the cluster and that the schedule did not order.
func (j *journal) incident(i cluster.Incident) {
	e := history.Event{
		Process: history.Nemesis, Kind: history.Info, F: history.Incident, Node: i.Node,
		Value: history.Encode(i.Kind), Error: strings.TrimSpace(i.Node + " " + i.What),
	}
	words, earlier, _ := strings.Cut(strictyaml.Mask(i.Exit.Words), logline.After)
	exit := history.Exit{Status: i.Exit.Status, Signal: i.Exit.Signal, Words: words, Earlier: earlier,
		NoMemory: machine.MemoryKills() > j.killsBefore, Excuse: i.Exit.Excuse}
	if i.Kind == cluster.Exited && !slices.Contains(j.s.Layout().Services, i.Node) { // a service is not under test
		exit.Expected = cmp.Or(j.badDisk(i, exit), j.noMember(i.Node, exit))
		// expectedCrash comes last, because it waits: the fault of the disk could be over by then.
		if exit.Expected == "" && (j.expectedRefusal(i) || j.expectedCrash(i)) {
			return // the history has the refusal, or the failpoint
		}
		exit.StandsOut = exit.Signal == 0 && j.standsOut(i.Node, words)
		e.F, e.Value = history.Exited, history.Encode(exit)
	}
	if exit.Signal != 0 && exit.Crashed() && strings.HasPrefix(exit.Status, "exit status") { // as containers say it
		e.Error += " (" + syscall.Signal(exit.Signal).String() + ")"
	}
	if exit.Expected != "" {
		e.Error = strings.Replace(e.Error, " unexpectedly,", " while "+exit.Expected+",", 1)
	} else if paused := j.paused.Load(); paused != nil && len(*paused) > 0 {
		e.Error = strings.Replace(e.Error, " unexpectedly,",
			" unexpectedly while the check recovery paused "+strings.Join(*paused, " ")+",", 1)
	}
	if i.LastLine != "" {
		e.Error += history.LastLine + i.LastLine
	}
	e.Error = strictyaml.Mask(e.Error)
	switch {
	case exit.Expected != "":
		j.log.Printf("%s", e.Error)
	case j.recorder.Load() == nil && j.exited.keepEarly(e, exit):
		j.log.Printf("! %s", e.Error)
		return
	case j.noteIncident(i, e):
		j.log.Printf("! %s", e.Error)
	default:
		j.log.Quiet("! %s", e.Error) // the result has their number
	}
	if rec := j.recorder.Load(); rec != nil {
		j.recordIncident(rec, e)
	}
}

// standsOut compares the last line of a node with the logs of the others.
func (j *journal) standsOut(node, line string) bool {
	var others []string
	for _, other := range j.s.Nodes() {
		if other != node {
			others = append(others, j.logFile(other))
		}
	}
	return logline.StandsOut(line, j.logFile(node), others)
}

// noteIncident reports whether an incident is the first one with its cause.
func (j *journal) noteIncident(i cluster.Incident, e history.Event) (first bool) {
	if env := j.env.Load(); env != nil && i.Kind == cluster.Exited {
		env.NoteExit(i.Node)
	}
	return j.exited.add(i, e)
}

func (j *journal) recordIncident(rec *history.Recorder, e history.Event) {
	if _, err := rec.Record(e); err != nil {
		j.log.Printf("! cannot record this incident: %v", err)
	}
}

// expectedRefusal reports whether the node exited as it should, because the schedule had damaged
// its log.
func (j *journal) expectedRefusal(i cluster.Incident) bool {
	env := j.env.Load()
	return env != nil && env.Refuses(i.Node, i.What)
}

// badDisk returns why a node may exit if a fault has filled or broken its disk, and else "". The
// fault starts the node again only when its disk works.
func (j *journal) badDisk(i cluster.Incident, exit history.Exit) string {
	if env := j.env.Load(); env != nil && env.BadDisk(i.Node) && !i.Exit.AtStart && !exit.Segfault() {
		return "its disk failed"
	}
	return ""
}

// absent reports whether a node has refused to start. The run no longer waits for it.
func (j *journal) absent(node string) bool {
	env := j.env.Load()
	return env != nil && env.Refused(node)
}

// noMember returns why a node may exit if it is not certainly a member, and else "". Many systems
// end such a node, but none must crash.
func (j *journal) noMember(node string, exit history.Exit) string {
	if j.roster.MayExit(node) && !exit.Crashed() {
		return "it may have been no member"
	}
	return ""
}

// announceWait is how long to wait for an announcement that a node sent before it exited.
const announceWait = time.Second

// expectedCrash reports whether a failpoint made the node exit, as the scenario wanted.
func (j *journal) expectedCrash(i cluster.Incident) bool {
	board := j.board.Load()
	return board != nil && board.Crashed(i.Node, announceWait)
}
