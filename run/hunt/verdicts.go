package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// judged records the result of a run of the search, and how many runs had used its cluster before.
func (h *hunt) judged(n, earlier int, r *checker.Result) {
	var seen *sighting
	if r != nil && len(h.state.news(r)) > 0 {
		seen = h.sight(n, earlier, r)
	} else if r != nil && r.Verdict == checker.Valid {
		h.noteHarmless(n)
	}
	h.update(func() {
		verdict := noVerdict
		if r != nil {
			verdict = r.Verdict.String()
			h.noteBypass(n, r)
			h.notePanics(n, r)
		}
		switch {
		case seen != nil:
			h.state.saw(n, seen)
			h.findings().assign(n)
		case r == nil:
			h.state.Undecided = append(h.state.Undecided, n)
		case r.Verdict == checker.Unknown:
			h.state.Undecided = append(h.state.Undecided, n)
			h.o.Say("run %d is undecided: %s", n, whyUnknown(r))
		case r.Verdict == checker.Vacuous:
			h.state.Vacuous = fmt.Sprintf("run %d, %s", n, whyVacuous(r))
			if outage := noteOf(r, checker.NoteOutage); outage != "" {
				h.state.Vacuous = fmt.Sprintf("run %d, %s Then: %s", n, outage, whyVacuous(r))
			}
			h.o.Say("vacuous: %s", h.state.Vacuous)
		case r.Verdict == checker.Invalid:
			verdict = ignored
		default:
			h.sayNotes(n, r)
		}
		h.state.Verdicts[verdict]++
	})
}

// sayNotes repeats the notes of a valid run that a user must see, each kind once.
func (h *hunt) sayNotes(n int, r *checker.Result) {
	for _, kind := range []string{checker.NoteOutage, checker.NoteNotUnderstood} {
		if text := noteOf(r, kind); text != "" && !slices.Contains(h.noted, kind) {
			h.noted = append(h.noted, kind)
			h.o.Say("run %d is valid, but note: %s", n, text)
		}
	}
}

// whyUnknown leaves out the steps that did not strike afterwards.
func whyUnknown(r *checker.Result) string {
	unmet := func(why string) bool {
		return slices.ContainsFunc(r.Worth, func(w checker.Worth) bool { return w.Unmet() == why })
	}
	return strings.Join(slices.DeleteFunc(slices.Clone(r.Why), unmet), "; ")
}

// whyVacuous returns the first reason. It often causes the others. A count of faults comes last,
// because another reason says why one did not strike.
func whyVacuous(r *checker.Result) string {
	if w := firstUnmet(r); w != nil {
		return w.Unmet()
	}
	return strings.Join(r.Why, "; ")
}

func firstUnmet(r *checker.Result) (first *checker.Worth) {
	for i, w := range r.Worth {
		if !w.Holds && w.Code != checker.CodeNotAllStruck {
			return &r.Worth[i]
		} else if !w.Holds && first == nil {
			first = &r.Worth[i]
		}
	}
	return first
}

func (h *hunt) noteBypass(n int, r *checker.Result) {
	for _, w := range r.Worth {
		if w.Code == history.CodeBypassed && h.state.Bypassed == "" {
			h.state.Bypassed = fmt.Sprintf("run %d: %s", n, w.Bypass)
			h.o.Say("! %s", h.state.Doubt())
		}
	}
}

// news returns the anomalies of an invalid run that are not ignored, each once, the worst first. A
// check may also fail without one.
func (s *State) news(r *checker.Result) (names []string) {
	if r.Verdict != checker.Invalid {
		return nil
	}
	for _, a := range r.Anomalies {
		if !slices.Contains(names, a.Name) && !slices.Contains(s.Ignore, a.Name) {
			names = append(names, a.Name)
		}
	}
	for _, c := range r.Checks {
		if len(r.Anomalies) == 0 && c.Verdict == checker.Invalid {
			names = append(names, c.Name)
		}
	}
	outage, stuck := slices.Index(names, checker.Unavailable), slices.Index(names, checker.NoRecovery)
	if 0 <= outage && outage < stuck { // the outage has never ended, so the finding is a stuck system
		names[outage], names[stuck] = names[stuck], names[outage]
	}
	return names
}

// message describes the first anomaly with a name, and says how many of its kind the run has.
func message(r *checker.Result, name string) string {
	all := slices.DeleteFunc(slices.Clone(r.Anomalies), func(a checker.Anomaly) bool { return a.Name != name })
	switch {
	case len(all) == 0:
		return strings.Join(r.Why, "; ")
	case all[0].Extent != "" && all[0].Extent != checker.OnKeys(1, 1):
		return all[0].Message + " Found " + all[0].Extent + "."
	case len(all) > 1:
		return fmt.Sprintf("%s Found %d times.", all[0].Message, len(all))
	}
	return all[0].Message
}

func (h *hunt) sight(n, earlier int, r *checker.Result) *sighting {
	seen := &sighting{Anomalies: h.state.news(r), Messages: make(map[string]string),
		After: h.spent + time.Since(h.began), Took: took(r), LastWords: causes.LastWords(r)}
	h.locked(func() { seen.Recipe = h.running[n] })
	past, stuck := h.historyOf(n), slices.Contains(seen.Anomalies, checker.NoRecovery)
	for _, name := range seen.Anomalies {
		seen.Messages[name] = message(r, name)
		if causes.IsResend(past, proofOf(r, name)) {
			seen.Resends = append(seen.Resends, name)
		}
		noticed := func(e history.Event) bool { return e.Error == name }
		if past.Halted != nil || slices.ContainsFunc(past.Noticed, noticed) {
			seen.Live = append(seen.Live, name)
		}
	}
	seen.Early, seen.Old = causes.EarlyReads(past, r), causes.OldReads(past, r)
	seen.Lagging = causes.LaggingReads(past, r)
	for before := n - earlier; before < n; before++ {
		seen.Earlier = append(seen.Earlier, before)
	}
	if stuck {
		seen.Repeats, seen.Once = stuckErrors(h.runDir(n), past)
	}
	if seen.Lags = waitedForReplicas(past); stuck || seen.Lags {
		if s, err := h.Parse(); err == nil { // repetitions do not wait for the proof
			h.locked(func() { seen.Took = min(seen.Took, past.LastFault()+h.state.Learned.usualRecovery(s)) })
		}
	}
	h.findings().addTraits(seen, n, r)
	return seen
}

// looksPast returns the anomalies after which a run of the search goes on, because they would hide
// others and cost many recipes their turn. These are the ignored ones, and those of a finding that
// no run can avoid. If a finding needs faults, runs go on after its wrong answers. After a crash,
// an outage or a loss, the system can take minutes to end a run, so only every second run goes on.
// A rare finding waits for a better run, which therefore stops.
func (s *State) looksPast(run *scenario.Scenario) []string {
	all := slices.Clone(s.Ignore)
	for _, f := range s.Findings {
		past := causes.OnlyLoad(f.Has) || f.Stage > shrinkingFaults && (len(f.Needs) == 0 || run.Seed%2 == 0)
		for _, name := range f.Anomalies {
			breaks := name == checker.CrashedNode || name == checker.Unavailable || isLoss(name)
			if name == checker.CrashedNode && len(run.Expect.Exits) > 0 { // the run allows the frequent errors
				continue
			} else if past || !breaks && !f.rare() {
				all = append(all, name)
			}
		}
	}
	return all
}
