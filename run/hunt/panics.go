package hunt

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
)

// A panic that a node survives, or that comes while its disk fails, breaks no promise. So it is no
// finding, but it often shows a bug long before a client does.

// panicKind is one kind of such panics.
type panicKind struct {
	Kind string `json:"kind"`
	Runs int    `json:"runs"`
	// Example is the first of the runs, whose directory stays. Text is its note.
	Example int    `json:"example"`
	Text    string `json:"text"`
}

const mostPanics = 10 // kinds

// notePanics counts the panics of a run, and says which are new.
func (h *hunt) notePanics(n int, r *checker.Result) {
	for _, note := range r.Notes {
		if note.Kind == checker.NotePanic && h.state.addPanic(panicKind{note.Panic, 1, n, note.Text}) {
			h.o.Say("run %d: %s", n, note.Text)
		}
	}
}

func (s *State) addPanic(p panicKind) (isNew bool) {
	i := slices.IndexFunc(s.Panics, func(known panicKind) bool { return known.Kind == p.Kind })
	if i >= 0 {
		s.Panics[i].Runs += p.Runs
	} else if isNew = len(s.Panics) < mostPanics; isNew {
		s.Panics = append(s.Panics, p)
	}
	return isNew
}

// doubtOfPanics names a run for each kind.
func (s *State) doubtOfPanics() string {
	var all []string
	for _, p := range s.Panics {
		all = append(all, fmt.Sprintf("run %d (%s in all)", p.Example, checker.ShowCount(p.Runs, "run")))
	}
	if all == nil {
		return ""
	}
	return fmt.Sprintf("Nodes had panics that may be bugs. The report of each run quotes one kind: %s.",
		strings.Join(all, ", "))
}
