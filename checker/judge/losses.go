package judge

import (
	"fmt"
	"math"
	"slices"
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
	{history.Down, "was killed", "were killed", true},
	{history.Restarted, "was restarted", "were restarted", true},
	{history.Crashed, "crashed", "crashed", true},
	{history.DiskFailed, "had a disk that failed", "had disks that failed", true},
	{history.Paused, "was paused", "were paused", false},
	{history.DiskSlow, "had a slow disk", "had slow disks", false},
	{history.ClockWrong, "had a wrong clock", "had wrong clocks", false},
	{history.Commanded, "ran a command", "ran a command", false},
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
		effects := f.Resolved().Effects
		for _, s := range nodeEffects {
			if s.forgets && len(effects[s.effect]) > 0 {
				found = append(found, f)
				break
			}
		}
	}
	return found
}

const unseenSync = "schism's disk cannot see sync(2) and syncfs(2). If the system relies on them instead of " +
	"fsync, the power loss discarded data that a real disk would have kept."

// explainLosses adds to each lost write what happened to the nodes between its acknowledgement and
// the operation that misses it. Such a fault is long over when the loss shows. Lost data can show
// as any anomaly, so each one that follows a power loss gets the disk's caveat.
func explainLosses(h *history.History, checks []checker.Check) {
	for i := range checks {
		for k := range checks[i].Anomalies {
			a := &checks[i].Anomalies[k]
			if followsPowerLoss(h, a) {
				a.Caveat = unseenSync
			}
			if a.Name != checker.LostWrite || a.Focus < 0 {
				continue
			}
			if from, to, ok := lossSpan(h, a); ok {
				a.Message += showLossFaults(ForgetfulFaults(h, from, to))
			}
		}
	}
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

func showLossFaults(faults []*history.FaultLife) string {
	var words []string
	for _, f := range faults {
		words = append(words, fmt.Sprintf("%s at %s", ShowStruck(f.Resolved()), checker.ShowTime(f.Active)))
	}
	const most = 3
	if n := len(words); n > most {
		words = append(words[:most-1:most-1], fmt.Sprintf("%d more such faults struck", n-most+1))
	}
	if len(words) == 0 {
		return ""
	}
	return " In between, " + checker.ShowList(words) + "."
}

// lossSpan returns the time between the lost write and the operation that misses it. The lost write
// is the last one in the proof that had returned by then: a later one would have replaced it.
func lossSpan(h *history.History, a *checker.Anomaly) (from, to time.Duration, ok bool) {
	focus := h.Operation(a.Focus)
	if focus == nil {
		return 0, 0, false
	}
	for _, call := range a.Ops {
		w := h.Operation(call)
		if w == nil || w == focus || isRead(w.F) || w.Outcome == history.Fail || w.Call > focus.Call {
			continue
		}
		at := w.CallTime
		if w.Outcome == history.OK && w.Return < focus.Call {
			at = w.ReturnTime
		}
		from, ok = max(from, at), true
	}
	return from, focus.CallTime, ok
}

func isRead(f string) bool {
	return slices.Contains([]string{history.Read, history.Get, history.Dequeue, history.FinalRead}, f)
}
