package judge

import (
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/history"
)

// Ordered is a fault of the scenario that must have struck.
type Ordered struct {
	Kind string // partition, kill
	Step string // its place in the schedule, as in history.Fault
}

// haveStruck compares the ordered faults with those in the history, by kind: two kills do not
// replace a partition. Another check decides whether a fault had its effect.
func haveStruck(ordered []Ordered, h *history.History) []checker.Worth {
	steps := make(map[string][]string) // by kind
	for _, o := range ordered {
		steps[o.Kind] = append(steps[o.Kind], o.Step)
	}
	var all []checker.Worth
	for _, kind := range slices.Sorted(maps.Keys(steps)) {
		n := struck(kind, steps[kind], h)
		w := checker.Worth{
			What: fmt.Sprintf("every %s of the scenario struck", kind), Holds: n == len(steps[kind]),
			Seen: fmt.Sprintf("%d of %d", n, len(steps[kind])),
		}
		if !w.Holds {
			w.Code = checker.CodeNotAllStruck
		}
		all = append(all, w)
	}
	return all
}

// struck returns how many of the steps struck, according to the history. A step that struck twice
// does not replace another one. Older histories do not record the steps: there each fault counts
// for one step of its kind.
func struck(kind string, steps []string, h *history.History) (n int) {
	seen, unplaced := make(map[string]bool), 0
	for i := range h.Faults {
		if f := &h.Faults[i]; f.F != kind || f.Missed() {
			continue
		} else if step := f.Resolved().Step; step != "" {
			seen[step] = true
		} else {
			unplaced++
		}
	}
	for _, step := range steps {
		if seen[step] {
			n++
		}
	}
	return min(n+unplaced, len(steps))
}
