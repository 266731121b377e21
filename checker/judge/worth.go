package judge

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// faultsBit checks for each fault of a history whether it had its effect, and whether it is gone. A
// missing measurement counts as a failure, because a run measures every fault and undoes it.
func faultsBit(h *history.History) []checker.Worth {
	var all, missed []checker.Worth
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Missed() {
			missed = append(missed, ofFault(f, " had its effect", f.Bit, history.FaultProof))
			continue
		}
		if !stillToCome(h, f) {
			all = append(all, ofFault(f, " had its effect", f.Bit, history.FaultProof))
		}
		if f.End >= 0 || f.Active >= 0 {
			ended := " was undone"
			if slices.Contains([]string{"add", "remove", "replace", "upgrade"}, f.F) { // these stay
				ended = " came to an end"
			}
			all = append(all, ofFault(f, ended, f.Gone, history.FaultHealed))
		}
	}
	return append(all, mergeEqual(missed)...)
}

// ofFault returns the condition that the measurements of a fault in one phase say yes.
func ofFault(f *history.FaultLife, what string, bit *bool, phase history.Phase) checker.Worth {
	w := checker.Worth{What: checker.FaultText(f) + what, Holds: bit != nil && *bit, Seen: measured(bit, phase, f)}
	if w.Holds {
		return w
	}
	w.Fault = f.F
	for _, e := range f.Events {
		if e.Phase == phase && w.Code == "" {
			w.Code, w.Bypass = e.Code, e.Bypass
		}
	}
	return w
}

// stillToCome reports whether a fault that was active, such as a failpoint, had not had its effect
// when the run was halted.
func stillToCome(h *history.History, f *history.FaultLife) bool {
	return h.Halted != nil && f.Bit != nil && !*f.Bit && f.Measured >= h.Halted.At()
}

// mergeEqual merges equal entries. If a run ends early, many faults may be missing for the same
// reason.
func mergeEqual(all []checker.Worth) []checker.Worth {
	times := make(map[checker.Worth]int)
	var merged []checker.Worth
	for _, w := range all {
		times[w]++
		if times[w] == 1 {
			merged = append(merged, w)
		}
	}
	for i, w := range merged {
		if n := times[w]; n > 1 {
			merged[i].Seen = fmt.Sprintf("%d times: %s", n, w.Seen)
		}
	}
	return merged
}

// measured returns the measurements of a fault in one phase.
func measured(bit *bool, phase history.Phase, f *history.FaultLife) string {
	var words []string
	for _, e := range f.Events {
		if e.Phase == phase && e.Proof != "" {
			words = append(words, e.Proof)
		}
	}
	switch {
	case len(words) > 0:
		return strings.Join(words, "; ")
	case bit == nil:
		return "not measured"
	case *bit:
		return "measured"
	}
	return "the measurement says no"
}

// kindsSucceeded checks whether at least one operation of each kind (its f) succeeded. Otherwise a
// promise was never tested.
func kindsSucceeded(h *history.History, kinds []string) []checker.Worth {
	sums := statsOf(h).ByF
	all := make([]checker.Worth, 0, len(kinds))
	for _, f := range kinds {
		s := sums[f]
		w := checker.Worth{
			What: fmt.Sprintf("at least one %s succeeded", f), Holds: s.OK > 0,
			Seen: fmt.Sprintf("%d of %d", s.OK, s.OK+s.Fail+s.Info),
		}
		if !w.Holds {
			w.Code = checker.CodeNoSuccess
			w.Seen += failures(h, func(o *history.Operation) bool { return o.F == f })
		}
		all = append(all, w)
	}
	return all
}

// wereAborted requires that the system aborted a transaction because the workload asked for it.
func wereAborted(h *history.History) []checker.Worth {
	n := 0
	for i := range h.Operations {
		if h.Operations[i].Error == history.Aborted {
			n++
		}
	}
	return []checker.Worth{{What: "at least one transaction was aborted on purpose", Holds: n > 0, Seen: fmt.Sprint(n)}}
}

// statsOf counts the operations of clients. Final reads do not count.
func statsOf(h *history.History) checker.Stats {
	byF := make(map[string]*checker.Sum)
	for i := range h.Operations {
		o := &h.Operations[i]
		s := byF[o.F]
		if s == nil {
			s = new(checker.Sum)
			byF[o.F] = s
		}
		switch o.Outcome {
		case history.OK:
			s.OK++
		case history.Fail:
			s.Fail++
		default:
			s.Info++
		}
	}
	all := checker.Stats{Operations: len(h.Operations), ByF: make(map[string]checker.Sum, len(byF)),
		Seconds: h.End.Seconds()}
	for f, s := range byF {
		all.ByF[f] = *s
		all.OK, all.Fail, all.Info = all.OK+s.OK, all.Fail+s.Fail, all.Info+s.Info
	}
	return all
}
