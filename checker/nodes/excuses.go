package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
)

// An excuse turns a finding into an undecided run, so each one can hide a bug. It holds only while
// its cause can act:
//
//	cause          excuses an exit                      excuses a system that does not serve
//	damaged files  until the node gets an empty disk    the same
//	failing disk   while it fails: see Exit.Expected    never: the nodes restart on working disks
//	disk error     the same, and for the aftermath      until the node restarts
//	wrong clock    for the aftermath, or if the node    until the system has served a write
//	               blames the time
//	slow disk      for the aftermath, unless the node   never
//	               crashes for another reason
//	command        for the aftermath                    until it has served one after the aftermath
//
// A disk that fails or is slow never excuses a segmentation fault. A wrong clock does, because
// schism changes the process for it, but it excuses no runtime error of Go. A disk error excuses no
// outage of a majority that does not need its node: see Lingering.

// aftermath is how long after a fault a node may still exit because of it.
const aftermath = 10 * time.Second

var (
	// scarce matches the last words of a process that the machine left without a resource.
	scarce = lazy.Regexp(`(?i)no space left|disk (is )?full|disk fail|quota exceeded|read-only file system|` +
		`(input/output|i/o|disk) error|out of memory|cannot allocate memory|too many open files|` +
		`resource temporarily unavailable|address (already )?in use|EADDRINUSE|transport endpoint is not connected`)
	// unreadable matches those of them that a fault of a disk causes.
	unreadable = lazy.Regexp(`(?i)disk fail|(input/output|i/o|disk) error`)
	// exhausted matches the refusals of a system that the workload has filled.
	exhausted = lazy.Regexp(`(?i)\b(full|quota|oom|maxmemory|no ?space|space exceeded|too (large|big|long))\b`)
	// untimely matches the complaints about a time that a wrong clock has left in the data.
	untimely = lazy.Regexp(`(?i)\b(clock|skew|in the future|time (went|moved|jump)\w*|not yet valid)\b`)
	// impatient matches the last words of a node that gives up because something takes too long.
	impatient = lazy.Regexp(`(?i)slow|(\b|_)(stall|h[au]ng|lease)|stuck|time.?.?out|deadline|expire|too long|` +
		`exceed|watchdog|heartbeat|latency|wait|disk|sync|i/o`)
)

// outside are the signals that other processes and the kernel send to end a process.
var outside = []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP}

// excuseExit returns why a node may have exited without a bug, or "" if only a bug explains it.
func excuseExit(h *history.History, x history.Exit) string {
	switch signal, lacking := syscall.Signal(x.Signal), scarce().FindString(x.Words); {
	case x.Excuse != "":
		return x.Excuse
	case signal == syscall.SIGKILL && x.NoMemory:
		return "the machine had run out of memory and killed processes"
	case slices.Contains(outside, signal):
		return "something outside of the node ended it"
	case lacking != "" && !(x.Segfault() && diskFailed(h)):
		repeats := func(f *history.FaultLife, effects history.Effects) bool { // a store may keep its first error
			return unreadable().MatchString(lacking) && slices.Contains(effects[history.DiskError], x.Node) &&
				outlived(h, f, x.Node, x.At)
		}
		return cmp.Or(firstCause(h, x, repeats), fmt.Sprintf("the machine may be the cause: %q", lacking))
	}
	return firstCause(h, x, func(f *history.FaultLife, effects history.Effects) bool {
		recent, harmed := f.ActiveBetween(x.At-aftermath, x.At), damaged(h, f, x.At)
		if recent {
			harmed = append(harmed, effects[history.Crashed]...)
		}
		if recent && !startedAfter(h, x, f) && !exitedAgain(h, x, f) {
			if !x.RuntimeError() {
				harmed = append(harmed, effects[history.ClockWrong]...)
			}
			if mayBeImpatient(x) {
				harmed = append(harmed, effects[history.DiskSlow]...)
			}
		}
		if recent && outlived(h, f, x.Node, x.At) && !x.Segfault() {
			harmed = append(harmed, effects[history.DiskError]...)
		}
		if untimely().MatchString(x.Words) {
			harmed = append(harmed, effects[history.ClockWrong]...)
		}
		// A command can end any node: "redis-cli -h n2 shutdown".
		return recent && len(effects[history.Commanded]) > 0 || slices.Contains(harmed, x.Node)
	})
}

// mayBeImpatient reports whether a node may have ended on purpose, because its disk was too slow.
// A panic or a failed assertion about something else is a bug, as it would be after a pause.
func mayBeImpatient(x history.Exit) bool {
	silent := x.Reason() == "" || strings.HasPrefix(x.Words, "SIGABRT")
	return !x.Segfault() && (!x.Crashed() || silent || impatient().MatchString(x.Words))
}

// Exhausted returns the words in the answers of a system that blame the workload or the machine, or
// "". After a fault of a disk, an I/O error blames neither.
func Exhausted(h *history.History, answers string) string {
	if diskFailed(h) {
		answers = unreadable().ReplaceAllString(answers, "")
	}
	return cmp.Or(exhausted().FindString(answers), scarce().FindString(answers))
}

// excuseNoService returns why a node or the cluster may not serve without a bug, or "" if only a
// bug explains it. A node may wait for the others, so their excuses count too.
func excuseNoService(h *history.History, x history.Exit) string {
	answers, _, _ := strings.Cut(x.Text, history.LastLine)
	lacking := Exhausted(h, answers)
	if !diskFailed(h) {
		lacking = cmp.Or(lacking, scarce().FindString(x.Words))
	}
	switch {
	case lacking != "":
		return fmt.Sprintf("the workload or the machine may be the cause: %q", lacking)
	case len(h.Members(x.At).Unsure) > 0:
		return "a change of the members has no outcome"
	}
	return excuseAtEnd(h, x)
}

// diskFailed reports whether a fault has made a disk fail. A log may then end with the errors of
// that fault, which say nothing about the machine.
func diskFailed(h *history.History) bool { return hadFault(h, history.DiskFailed, history.DiskError) }

func hadFault(h *history.History, effects ...history.Effect) bool {
	return slices.ContainsFunc(h.Faults, func(f history.FaultLife) bool {
		return len(f.Resolved().Effects.Any(effects...)) > 0
	})
}

// excuseAtEnd returns what may still act on a system at the end of a run, or "".
func excuseAtEnd(h *history.History, x history.Exit) string {
	for i := range h.Faults {
		if f := &h.Faults[i]; f.ActiveAt(x.At) {
			return checker.FaultText(f) + " may still be active"
		}
	}
	return excuseAfterFaults(h, x)
}

// excuseAfterFaults returns what may still act on a system although no fault is active, or "".
func excuseAfterFaults(h *history.History, x history.Exit) string {
	if len(h.UnexpectedExits())+len(h.Refusals) > 0 {
		return "it may wait for a node that has exited"
	}
	return firstCause(h, x, lingers(h, x, ""))
}

// lingers returns the test for a fault that is over, but may have left the cause of a failure. A
// disk error of the spared node does not count.
func lingers(h *history.History, x history.Exit, spared string) func(*history.FaultLife, history.Effects) bool {
	return func(f *history.FaultLife, effects history.Effects) bool {
		// A monotonic clock that has its rate again has left nothing behind, unlike a wall clock.
		if len(effects[history.ClockWrong]) > 0 && f.F != "clock" {
			return untimely().MatchString(x.Text) || !wroteBetween(h, x.Node, f.Healed, x.At)
		}
		if len(effects[history.Commanded]) > 0 { // it may have removed the node from the cluster
			return !wroteBetween(h, x.Node, f.Healed+aftermath, x.At)
		}
		if nodes := effects[history.DiskError]; len(nodes) > 0 { // a node may stop writing until its restart
			return slices.ContainsFunc(nodes, func(node string) bool {
				return node != spared && outlived(h, f, node, x.At)
			})
		}
		return len(damaged(h, f, x.At)) > 0
	}
}

// outlived reports whether the process that a node had when a fault began still runs at a time.
func outlived(h *history.History, f *history.FaultLife, node string, at time.Duration) bool {
	restart := lastRestart(h, history.Exit{Node: node, At: at})
	return (restart == nil || restart.End < f.Start) && !slices.ContainsFunc(h.Exits, func(x history.Exit) bool {
		return x.Node == node && f.Start <= x.At && x.At < at
	})
}

// Lingering names a fault that is over, but may still keep the cluster from serving at a time. It
// returns "" if there is none. The cluster must serve without any one of the spare nodes, so such a
// node may stop writing after a disk error, but must not stop the others.
func Lingering(h *history.History, at time.Duration, spare []string) string {
	x := history.Exit{At: at}
	cause := func(spared string) string { return firstCause(h, x, lingers(h, x, spared)) }
	if slices.ContainsFunc(spare, func(node string) bool { return cause(node) == "" }) {
		return ""
	}
	return cause("")
}

// firstCause names the first fault before a failure that may be its cause, or returns "".
func firstCause(h *history.History, x history.Exit, mayCause func(*history.FaultLife, history.Effects) bool) string {
	for i := range h.Faults {
		if f := &h.Faults[i]; !f.Missed() && f.Start <= x.At && mayCause(f, f.Resolved().Effects) {
			return checker.FaultText(f) + " may be the cause"
		}
	}
	return ""
}

// damaged returns the nodes that still have, at a time, the files that a fault has damaged.
func damaged(h *history.History, f *history.FaultLife, at time.Duration) []string {
	effects := f.Resolved().Effects
	nodes := effects.Any(history.Damaged)
	if halfDone(f) { // a node must survive a power loss, but only a whole one
		nodes = append(nodes, effects[history.PowerLost]...)
	}
	return slices.DeleteFunc(nodes, func(node string) bool {
		wiped := slices.IndexFunc(h.MemberChanges, func(m history.Members) bool {
			return m.Since > f.Start && m.Since < at && !m.MayHave(node) && !slices.Contains(m.Removed, node)
		})
		return wiped >= 0 // it became a spare, and a spare starts with an empty disk
	})
}

// halfDone reports whether schism failed while it applied a fault. A power loss also fails on a
// disk to which the node has not written, but then it changes nothing and is a plain kill.
func halfDone(f *history.FaultLife) bool {
	return f.Active < 0 && !strings.Contains(strings.Join(f.Proof, " "), "has written nothing to its disk")
}

// wroteBetween reports whether a write succeeded that was sent to a node between two times. Without
// a name, any node counts.
func wroteBetween(h *history.History, node string, from, to time.Duration) bool {
	return slices.ContainsFunc(h.Operations, func(o history.Operation) bool {
		return from < o.CallTime && o.CallTime <= to && o.Outcome == history.OK && history.Changes(o.F, o.Input) &&
			(node == "" || o.Asked() == node)
	})
}

// lastRestart returns the last fault that had started the node again by then, or nil.
func lastRestart(h *history.History, x history.Exit) (last *history.FaultLife) {
	for i := range h.Faults {
		f := &h.Faults[i]
		restarted := f.Resolved().Effects.Any(history.Down, history.Restarted, history.Crashed, history.DiskFailed)
		if f.End >= 0 && f.End <= x.At && slices.Contains(restarted, x.Node) && (last == nil || f.End > last.End) {
			last = f
		}
	}
	return last
}

// startedAfter reports whether the process that exited had started when a fault was already over.
func startedAfter(h *history.History, x history.Exit, f *history.FaultLife) bool {
	restart := lastRestart(h, x)
	return restart != nil && slices.Contains(restart.Resolved().Effects[history.Down], x.Node) &&
		!f.ActiveBetween(restart.End, x.At)
}

// exitedAgain reports whether a node exits after a fault although it had already exited. No fault
// has started it in between, so the end of the run has, when all faults were over.
func exitedAgain(h *history.History, x history.Exit, f *history.FaultLife) bool {
	restart := lastRestart(h, x)
	return !f.ActiveAt(x.At) && slices.ContainsFunc(h.UnexpectedExits(), func(first history.Exit) bool {
		return first.Node == x.Node && first.At < x.At && (restart == nil || restart.End < first.At)
	})
}
