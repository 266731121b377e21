package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
)

// Exits finds crashed-node: a node that exited by itself, or that never served again after a fault
// had restarted it. Every history gets this check. If the node had a reason that is not a bug, that
// is an incident instead.
type Exits struct {
	Allowed []string // nodes that may exit
}

// Name returns the checker's name in results.
func (Exits) Name() string { return "exits" }

// Check returns at most one anomaly, with all nodes that crashed.
func (c Exits) Check(_ context.Context, h *history.History) checker.Check {
	crashed, _ := c.sort(h)
	if len(crashed) == 0 {
		return checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "No node crashed."}
	}
	var crashes history.Causes
	var events []int64
	for _, x := range crashed {
		crashes.Add(history.Event{Node: x.Node, Error: x.Text})
		events = append(events, x.Event)
	}
	first := crashed[0]
	when := "at " + checker.ShowTime(first.At)
	if len(events) > 1 {
		when = "from " + checker.ShowTime(first.At) + " on"
	}
	if f := lastRestart(h, first); f != nil {
		when += ", after " + checker.FaultText(f)
	}
	proof := "no fault had ordered it, or had damaged its files, broken its disk or changed its clock, and no " +
		"signal came from outside."
	if len(h.Exits) == 0 {
		proof = "it was ready when the run began, and served no client after its restart. All faults were over, and " +
			"it had twice the time that a node may take to start. That counts as a crash, even if its process runs."
	}
	return checker.Check{Name: c.Name(), Verdict: checker.Invalid, Message: "A node crashed.",
		Anomalies: []checker.Anomaly{{
			Name: checker.CrashedNode, Ops: []int64{}, Focus: -1, Events: events, Proof: proof,
			Message: fmt.Sprintf("Crashed node: %s, %s.", when, strings.TrimSuffix(strings.Join(crashes.Strings(), "; "), ".")),
		}}}
}

// Incidents returns what happened to the cluster without an order of the schedule and without a
// proof that the system is to blame.
func (c Exits) Incidents(h *history.History) []string {
	_, excused := c.sort(h)
	_, stalled := notRecovered(h)
	_, listed := wrongLists(h)
	return slices.Concat(h.Incidents, excused.Strings(), stalled.Strings(), listed.Strings())
}

// sort separates the nodes that crashed from those that have an excuse.
func (c Exits) sort(h *history.History) (crashed []history.Exit, excused history.Causes) {
	add := func(x history.Exit, why string) {
		if why == "" {
			crashed = append(crashed, x)
		} else {
			excused.Add(history.Event{Node: x.Node, Error: x.Text + "; " + why})
		}
	}
	for _, x := range h.Exits {
		if !slices.Contains(c.Allowed, x.Node) {
			add(x, excuse(h, x))
		}
	}
	for _, x := range h.NotBack {
		switch {
		case servedAgain(h, x): // it has not crashed at its start, and Recovery judges it
		case slices.Contains(c.Allowed, x.Node): // its state is missing, so the run cannot be valid
			add(x, "the scenario allows it to crash")
		case lastRestart(h, x) == nil:
			add(x, cmp.Or(excuseNoService(h, x), "it was neither killed nor restarted"))
		default:
			add(x, excuseNoService(h, x))
		}
	}
	return crashed, excused
}

// lastRestart returns the last fault that had started the node again by then, or nil.
func lastRestart(h *history.History, x history.Exit) (last *history.FaultLife) {
	for i := range h.Faults {
		f := &h.Faults[i]
		restarted := f.Resolved().Effects.Any(history.Down, history.Restarted, history.Crashed)
		if f.End >= 0 && f.End <= x.At && slices.Contains(restarted, x.Node) && (last == nil || f.End > last.End) {
			last = f
		}
	}
	return last
}

// servedAgain reports whether a node has served a client since its last restart.
func servedAgain(h *history.History, x history.Exit) bool {
	restart := lastRestart(h, x)
	return restart != nil && slices.ContainsFunc(h.Operations, func(o history.Operation) bool {
		return o.Node == x.Node && o.Outcome == history.OK && o.CallTime > restart.End
	})
}

// excuseNoService returns why a node or the cluster may not serve without a bug, or nothing if only
// a bug explains it. A node may wait for the others, so their excuses count too.
func excuseNoService(h *history.History, x history.Exit) string {
	if len(h.Exits)+len(h.Refusals) > 0 {
		return "it may wait for a node that has exited"
	}
	if len(h.Members(x.At).Unsure) > 0 {
		return "a change of the members has no outcome"
	}
	for i := range h.Faults {
		if f := &h.Faults[i]; f.ActiveAt(x.At) {
			return checker.FaultText(f) + " may still be active"
		} else if len(f.Resolved().Effects[history.Commanded]) > 0 && !f.Missed() {
			return checker.FaultText(f) + " may be the cause" // it may have removed the node from the cluster
		}
	}
	for _, x.Node = range append(slices.Clip(h.Header.Nodes), x.Node) {
		if why := excuse(h, x); why != "" {
			return why
		}
	}
	return ""
}

// scarce matches the last words of a process that the machine left without a resource.
var scarce = lazy.Regexp(`(?i)no space left|disk (is )?full|disk fail|quota exceeded|read-only file system|` +
	`(input/output|i/o|disk) error|out of memory|cannot allocate memory|too many open files|` +
	`resource temporarily unavailable|address (already )?in use|EADDRINUSE|transport endpoint is not connected`)

// outside are the signals that other processes and the kernel send to end a process.
var outside = []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP}

// aftermath is how long after a command or another fault a node may still exit because of it.
const aftermath = 10 * time.Second

// excuse returns why a node may have exited without a bug, or nothing if only a bug explains it.
func excuse(h *history.History, x history.Exit) string {
	if x.Excuse != "" {
		return x.Excuse
	}
	if signal := syscall.Signal(x.Signal); signal == syscall.SIGKILL && x.NoMemory {
		return "the machine had run out of memory and killed processes"
	} else if slices.Contains(outside, signal) {
		return "something outside of the node ended it"
	}
	if found := scarce().FindString(x.Words); found != "" {
		return fmt.Sprintf("the machine may be the cause: %q", found)
	}
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Missed() || f.Start > x.At {
			continue
		}
		effects := f.Resolved().Effects
		// What these faults leave behind can show much later.
		harmed := effects.Any(history.Damaged, history.DiskFailed, history.ClockWrong)
		if halfDone(f) { // a node must survive a power loss, but only a whole one
			harmed = append(harmed, effects[history.PowerLost]...)
		}
		recent := f.ActiveBetween(x.At-aftermath, x.At)
		if recent {
			harmed = append(harmed, effects[history.Crashed]...)
		}
		if recent && !startedAfter(h, x, f) {
			harmed = append(harmed, effects[history.DiskSlow]...)
		}
		// A command can end any node: "redis-cli -h n2 shutdown".
		if recent && len(effects[history.Commanded]) > 0 || slices.Contains(harmed, x.Node) {
			return checker.FaultText(f) + " may be the cause"
		}
	}
	return ""
}

// startedAfter reports whether the process that exited had started when a fault was already over.
func startedAfter(h *history.History, x history.Exit, f *history.FaultLife) bool {
	restart := lastRestart(h, x)
	return restart != nil && slices.Contains(restart.Resolved().Effects[history.Down], x.Node) &&
		!f.ActiveBetween(restart.End, x.At)
}

// halfDone reports whether schism failed while it applied a fault. A power loss also fails on a
// disk to which the node has not written, but then it changes nothing and is a plain kill.
func halfDone(f *history.FaultLife) bool {
	return f.Active < 0 && !strings.Contains(strings.Join(f.Proof, " "), "has written nothing to its disk")
}
