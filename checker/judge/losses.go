package judge

import (
	"math"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// nodeEffects describes effects on nodes: "n1 was killed". Of several effects, the first one in
// this list says most about the data.
var nodeEffects = []struct {
	effect    history.Effect
	one, many string
	forgets   bool // a node can lose acknowledged writes by it
}{
	{history.PowerLost, "lost power", "lost power", true},
	{history.Damaged, "got damaged files", "got damaged files", true},
	{history.ShutDown, "was shut down", "were shut down", true},
	{history.Down, "was killed", "were killed", true},
	{history.Restarted, "was restarted", "were restarted", true},
	{history.Crashed, "crashed", "crashed", true},
	{history.DiskFailed, "had a disk that failed", "had disks that failed", true},
	{history.DiskError, "was exposed to a disk error", "were exposed to disk errors", true},
	{history.Paused, "was paused", "were paused", false},
	{history.DiskSlow, "had a slow disk", "had slow disks", false},
	{history.ClockWrong, "had a wrong clock", "had wrong clocks", false},
	{history.Commanded, "ran a command", "ran a command", false},
	{history.Maintained, "was asked for maintenance", "were asked for maintenance", false},
}

// ShowStruck describes what a fault did to its nodes: "n1 and n2 lost power". It is empty for
// faults of links.
func ShowStruck(f history.Fault) string {
	for _, s := range nodeEffects {
		switch nodes := f.Effects[s.effect]; len(nodes) {
		case 0:
		case 1:
			return nodes[0] + " " + s.one
		default:
			return checker.ShowList(nodes) + " " + s.many
		}
	}
	return ""
}

// ForgetfulFaults returns the faults between two times after which a node may have lost
// acknowledged writes.
func ForgetfulFaults(h *history.History, from, to time.Duration) []*history.FaultLife {
	var found []*history.FaultLife
	for i := range h.Faults {
		f := &h.Faults[i]
		refuted := f.Bit != nil && !*f.Bit
		if refuted || f.Active < from || f.Start > to { // it struck between Start and Active
			continue
		}
		if forgets(f.Resolved()) {
			found = append(found, f)
		}
	}
	return found
}

func forgets(f history.Fault) bool {
	for _, s := range nodeEffects {
		if s.forgets && len(f.Effects[s.effect]) > 0 {
			return true
		}
	}
	return false
}

const unseenSync = "schism's disk cannot see sync(2) and syncfs(2). If the system relies on them instead of " +
	"fsync, the power loss discarded data that a real disk would have kept."

// explain adds to each anomaly what came before it. Lost data can show as any anomaly, so each one
// that follows a power loss gets the disk's caveat.
func explain(h *history.History, checks []checker.Check) {
	for i := range checks {
		for k := range checks[i].Anomalies {
			a := &checks[i].Anomalies[k]
			if followsPowerLoss(h, a) {
				a.Caveat = unseenSync
			}
			nameReturn(h, a)
			a.Message += showRemoved(h, *a) + showCauses(h, *a)
		}
	}
}

// nameReturn renames a stale read or a lost write if the write is a delete. To the checkers of
// registers, a delete is a write of nil.
func nameReturn(h *history.History, a *checker.Anomaly) {
	focus := h.Operation(a.Focus)
	if a.Name != checker.StaleRead && a.Name != checker.LostWrite || focus == nil || history.IsNil(focus.Output) ||
		focus.F == history.Watch || lastWrite(h, *a, focus).F != history.Delete {
		return
	}
	a.Message = strings.Replace(a.Message, checker.KindOf(a.Name).Title, checker.KindOf(checker.Resurrected).Title, 1)
	a.Name = checker.Resurrected
}

// followsPowerLoss reports whether a power loss struck before the anomaly showed. The proof of a
// lost write may have only the write, and other proofs have no operations: then any one counts.
func followsPowerLoss(h *history.History, a *checker.Anomaly) bool {
	showed := time.Duration(math.MaxInt64)
	if a.Name != checker.LostWrite && len(a.Ops) > 0 {
		showed = 0
		for _, call := range a.Ops {
			if o := h.Operation(call); o != nil {
				showed = max(showed, o.CallTime, o.ReturnTime)
			}
		}
	}
	return slices.ContainsFunc(ForgetfulFaults(h, 0, showed), func(f *history.FaultLife) bool {
		return len(f.Resolved().Effects[history.PowerLost]) > 0
	})
}
