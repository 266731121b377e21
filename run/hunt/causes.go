package hunt

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// size orders runs by how much there is to shrink. A hunt of an earlier version has no sightings.
func (s *sighting) size() []int64 {
	if s == nil {
		return nil
	}
	return []int64{int64(len(causes.OfFaults(s.Has)) + len(s.Anomalies) + min(len(s.Earlier), 1)), int64(s.Took)}
}

func (s *State) saw(n int, seen *sighting) {
	if s.Seen == nil {
		s.Seen = make(map[int]*sighting)
	}
	s.Seen[n] = seen
}

// ignored counts the runs that have only anomalies which the user knows.
const ignored = "ignored"

// judged records the result of a run of the search, and how many runs had used its cluster before.
func (h *hunt) judged(n, earlier int, r *checker.Result) {
	var seen *sighting
	if r != nil && len(h.state.news(r)) > 0 {
		seen = h.sight(n, earlier, r)
	}
	h.update(func() {
		verdict := noVerdict
		if r != nil {
			verdict = r.Verdict.String()
			h.noteBypass(n, r)
		}
		switch {
		case seen != nil:
			h.state.saw(n, seen)
			h.assign(n)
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
	for _, name := range seen.Anomalies {
		seen.Messages[name] = message(r, name)
	}
	for before := n - earlier; before < n; before++ {
		seen.Earlier = append(seen.Earlier, before)
	}
	if s, err := h.scenarioOf(n, ""); err == nil { // else no finding with needs explains it
		seen.Has = h.traits(s)
	}
	return seen
}

// looksPast reports whether a run of the search goes on after its first anomaly. That may be a
// known one, which would hide others. But a broken system can take minutes to end a run, so half of
// the runs stop, if later ones can avoid what is known.
func (s *State) looksPast(run *scenario.Scenario) bool {
	return len(s.Ignore) > 0 || slices.ContainsFunc(s.Findings, func(f *Finding) bool {
		return f.Stage > shrinkingFaults && (len(f.Needs) == 0 || run.Seed%2 == 0)
	})
}

// assign adds a run to the findings that explain its anomalies. The worst anomaly that none
// explains makes a new finding.
func (h *hunt) assign(n int) {
	seen := h.state.Seen[n]
	for _, name := range seen.Anomalies {
		switch f := h.state.cause(name, seen); {
		case f == nil:
			f = &Finding{Name: h.freeName(name), Anomalies: []string{name}, After: seen.After}
			h.state.Findings = append(h.state.Findings, f)
			h.startFrom(f, n)
			h.o.Say("run %d: %s", n, strings.Join(f.Messages(), "\n  "))
			return
		case f.Examined && f.Share == 0: // the scenario of this run may bring it back
			h.startFrom(f, n)
			return
		default:
			f.Runs = union(f.Runs, []int{n})
			f.add(name, seen.Messages[name], seen.LastWords)
		}
	}
}

// startFrom gives a finding the scenario and the anomalies of a run.
func (h *hunt) startFrom(f *Finding, n int) {
	seen := h.state.Seen[n]
	seen.Fixed = true
	f.Runs, f.Earlier, f.Examined, f.Of = union([]int{n}, f.Runs), seen.Earlier, false, 0
	f.describe(f.Anomalies[0], seen.Messages[f.Anomalies[0]], seen.LastWords)
	for _, name := range seen.Anomalies {
		f.add(name, seen.Messages[name], seen.LastWords)
	}
	h.writeFirst(f)
}

// add adds an anomaly to the finding, unless it has that.
func (f *Finding) add(anomaly, message string, lastWords []string) {
	if !slices.Contains(f.Anomalies, anomaly) {
		f.Anomalies = append(f.Anomalies, anomaly)
		f.describe(anomaly, message, lastWords)
	}
}

// describe sets the message of one of its anomalies. lastWords are those of the same run.
func (f *Finding) describe(anomaly, message string, lastWords []string) {
	if anomaly == checker.CrashedNode {
		f.LastWords = lastWords
	}
	if anomaly == f.Anomalies[0] {
		f.Message = message
		return
	}
	if f.Others == nil {
		f.Others = make(map[string]string)
	}
	f.Others[anomaly] = message
}

// message returns the message of one of its anomalies, or "".
func (f *Finding) message(anomaly string) string {
	if anomaly == f.Anomalies[0] {
		return f.Message
	}
	return f.Others[anomaly]
}

// freeName returns a name for a finding: that of its anomaly, with a number.
func (h *hunt) freeName(anomaly string) string {
	for i := 1; ; i++ {
		name := fmt.Sprintf("%s-%d", anomaly, i)
		if !slices.ContainsFunc(h.state.Findings, func(f *Finding) bool { return f.Name == name }) {
			return name
		}
	}
}

// reassign assigns the runs again, after the hunt has learned something about a finding.
func (h *hunt) reassign() {
	s := h.state
	for _, f := range slices.Clone(s.Findings) {
		seen := s.Seen[f.Runs[0]]
		if f.Share > 0 || seen == nil {
			continue
		}
		if known := s.cause(f.Anomalies[0], seen); known != nil && known.Stage > shrinkingFaults {
			seen.Fixed = false // its other anomalies may have other causes
			h.forget(f, known)
		}
	}
	for _, f := range s.Findings {
		first := f.Runs[0]
		f.Runs = slices.DeleteFunc(f.Runs, func(n int) bool { return n != first && s.Seen[n] != nil && !s.Seen[n].Fixed })
	}
	for _, n := range slices.Sorted(maps.Keys(s.Seen)) {
		if !s.Seen[n].Fixed {
			h.assign(n)
		}
	}
	for _, f := range s.Findings {
		if f.Share == 0 && !f.Examined {
			h.simplify(f)
		}
	}
}

// simplify lets a finding start from the simplest of its runs. That saves most of the shrinking,
// and such a run is less likely to have a second cause.
func (h *hunt) simplify(f *Finding) {
	if first, best := f.Runs[0], h.simplest(f); best != first {
		h.state.Seen[first].Fixed, f.Anomalies, f.Others, f.LastWords = false, f.Anomalies[:1:1], nil, nil
		h.startFrom(f, best)
	}
}

// simplest returns the first run of a finding, or a simpler one from which it has not started yet.
func (h *hunt) simplest(f *Finding) int {
	seen, best := h.state.Seen, f.Runs[0]
	for _, n := range f.Runs {
		if s := seen[n]; s != nil && !s.Fixed && slices.Contains(s.Anomalies, f.Anomalies[0]) &&
			slices.Compare(s.size(), seen[best].size()) < 0 && exists(h.runDir(n)) {
			best = n
		}
	}
	return best
}

// absorb merges the findings that are still being examined, if a known one explains them as they
// are now. One of them may have kept a need that only makes its anomaly more likely.
func (h *hunt) absorb(known *Finding) {
	for _, f := range slices.Clone(h.state.Findings) {
		if f.Share == 0 || f == known || f.Examined {
			continue
		}
		if now, err := h.read(f); err == nil && known.asCause().Explains(f.Anomalies[0], f.LastWords, h.traits(now)) {
			h.merge(f, known)
		}
	}
}

// merge makes a finding a part of one with the same cause.
func (h *hunt) merge(f, known *Finding) {
	known.Aliases = union(union(known.Aliases, f.Anomalies[:1]), f.Aliases)
	for _, name := range f.Anomalies {
		known.add(name, f.message(name), f.LastWords)
	}
	h.forget(f, known)
}

// forget removes a finding, and gives its runs to the one that explains it.
func (h *hunt) forget(f, known *Finding) {
	h.o.Say("%s seems to have the same cause as %s", f.Name, known.Name)
	known.Runs = union(known.Runs, f.Runs)
	h.state.Findings = slices.DeleteFunc(h.state.Findings, func(other *Finding) bool { return other == f })
	if err := errors.Join(os.RemoveAll(h.path(f.Name)), os.RemoveAll(h.file(f))); err != nil {
		h.o.Say("! %v", err)
	}
}

// union appends the elements that a list lacks.
func union[T comparable](list, more []T) []T {
	for _, one := range more {
		if !slices.Contains(list, one) {
			list = append(list, one)
		}
	}
	return list
}
