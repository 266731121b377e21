package nodes

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/checker"
	"schism/history"
)

// Exits finds crashed-node: a node that exited by itself. Every history gets this check. An exit
// for which the node had a reason that is not a bug is an incident instead.
type Exits struct {
	Allowed []string // nodes that may exit
}

// Name returns the checker's name in results.
func (Exits) Name() string { return "exits" }

// Check returns at most one anomaly, with all nodes that crashed.
func (c Exits) Check(_ context.Context, h *history.History) checker.Check {
	var crashes history.Causes
	var events []int64
	var first time.Duration
	for _, x := range h.Exits {
		if !slices.Contains(c.Allowed, x.Node) && excuse(h, x) == "" {
			crashes.Add(history.Event{Node: x.Node, Error: x.Text})
			if len(events) == 0 {
				first = x.At
			}
			events = append(events, x.Event)
		}
	}
	if len(events) == 0 {
		return checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "No node crashed."}
	}
	when := "at " + checker.ShowTime(first)
	if len(events) > 1 {
		when = "from " + checker.ShowTime(first) + " on"
	}
	return checker.Check{Name: c.Name(), Verdict: checker.Invalid, Message: "A node crashed.",
		Anomalies: []checker.Anomaly{{
			Name: checker.CrashedNode, Ops: []int64{}, Focus: -1, Events: events,
			Message: fmt.Sprintf("Crashed node: %s, %s.", when, strings.Join(crashes.Strings(), "; ")),
			Proof:   "no fault had ordered it or touched the disk or clock of the node, and no signal came from outside.",
		}}}
}

// Incidents returns what happened to the cluster without an order of the schedule and without a
// proof that the system is to blame.
func (c Exits) Incidents(h *history.History) []string {
	var excused history.Causes
	for _, x := range h.Exits {
		if why := excuse(h, x); why != "" && !slices.Contains(c.Allowed, x.Node) {
			excused.Add(history.Event{Node: x.Node, Error: x.Text + "; " + why})
		}
	}
	return slices.Concat(h.Incidents, excused.Strings())
}

// scarce matches the last words of a process that the machine left without a resource.
var scarce = regexp.MustCompile(`(?i)no space left|disk (is )?full|disk fail|quota exceeded|read-only file system|` +
	`(input/output|i/o|disk) error|out of memory|cannot allocate memory|too many open files|` +
	`resource temporarily unavailable`)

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
	if found := scarce.FindString(x.Words); found != "" {
		return fmt.Sprintf("the machine may be the cause: %q", found)
	}
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Missed() || f.Start > x.At {
			continue
		}
		effects := f.Resolved().Effects
		// What a power loss or a damaged file leaves behind can show much later.
		harmed := effects.Any(history.PowerLost, history.Damaged, history.DiskFailed, history.ClockWrong)
		recent := f.ActiveBetween(x.At-aftermath, x.At)
		if recent {
			harmed = append(harmed, effects.Any(history.DiskSlow, history.Crashed)...)
		}
		// A command can end any node: "redis-cli -h n2 shutdown".
		if recent && len(effects[history.Commanded]) > 0 || slices.Contains(harmed, x.Node) {
			return checker.FaultText(f) + " may be the cause"
		}
	}
	return ""
}
