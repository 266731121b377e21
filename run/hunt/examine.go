package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
	"schism/run"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

// turn is how long the hunt examines one finding while others wait.
const turn = 5 * time.Minute

// next returns the finding that the hunt can finish soonest, or nil if all are examined. One that
// has had a whole turn waits for the others.
func (h *hunt) next() *Finding {
	h.mu.Lock()
	defer h.mu.Unlock()
	open := slices.DeleteFunc(slices.Clone(h.state.Findings), func(f *Finding) bool { return f.Examined })
	if len(open) == 0 {
		return nil
	}
	return slices.MinFunc(open, func(a, b *Finding) int {
		return cmp.Or(cmp.Compare(a.Spent/turn, b.Spent/turn), cmp.Compare(h.state.left(a), h.state.left(b)))
	})
}

// left estimates how long repetitions take until a finding is finished as a cause of its own.
func (s *State) left(f *Finding) time.Duration {
	scenarios := []int{shrinkingFaults: 12, shrinkingSettings: 9, counting: 4, controlling: 2}[f.Stage]
	// What few runs have shown often needs all attempts to come back.
	share := cmp.Or(f.Share, min(1, float64(len(f.Runs))/4))
	if f.Stage == counting && f.stuck() {
		return stuckCheck * turn
	}
	return s.took(f) * time.Duration(scenarios*tries(share)*s.causes().Odds(slices.Index(s.Findings, f)))
}

func (h *hunt) fixed(n int) bool { return h.state.Seen[n] != nil && h.state.Seen[n].Fixed }

// examineAll examines findings, a step at a time, until none is left or ctx ends. A later start of
// the hunt goes on with the smallest scenario so far.
func (h *hunt) examineAll(ctx context.Context) error {
	defer h.locked(func() { h.doing = "" })
	for {
		h.update(h.reassign)
		f := h.next()
		if f == nil || ended(ctx) {
			return nil
		}
		began := time.Now()
		err := h.examine(ctx, f)
		h.locked(func() { f.Spent += time.Since(began) })
		if errors.Is(err, errOver) {
			err = nil
		}
		if err := errors.Join(err, os.RemoveAll(h.path(trials))); err != nil {
			return err
		}
	}
}

// examine takes a finding through its next step.
func (h *hunt) examine(ctx context.Context, f *Finding) error {
	now, err := h.read(f)
	switch {
	case err != nil: // its run still proves it
		h.o.Say("! %s cannot be examined: %v", f.Name, err)
		h.update(func() { f.Examined = true })
		return nil
	case f.Share == 0:
		return h.comeBack(ctx, f, now)
	case f.Stage < counting:
		return h.shrinkOnce(ctx, f, now)
	case f.Stage == counting:
		return h.count(ctx, f, now)
	}
	return h.control(ctx, f, now)
}

// count measures the smallest scenario anew. The runs that made it the smallest one were lucky. If
// they were only lucky, the finding returns to its first scenario. If the anomaly has become
// rare, the scenario gets more rounds, and is counted again.
func (h *hunt) count(ctx context.Context, f *Finding, now *shrink.Candidate) error {
	runs := lastCheck
	if f.stuck() {
		runs = stuckCheck
	}
	t, err := h.repeat(ctx, f, now.Scenario, "how often its smallest scenario fails", func(t tally) int {
		if t.found == 0 && t.runs >= runs { // it is rare, but it has come back before
			return 3*runs - t.runs
		}
		return runs - t.runs
	})
	if err != nil {
		return err
	}
	if t.found == 0 && !f.Unshrunk {
		h.o.Say("%s has shrunk too far: none of %d runs finds it; it gets its first scenario back", f.Name, t.runs)
		h.update(func() {
			f.Unshrunk, f.Failed, f.Of = true, 0, 0
			h.writeFirst(f)
		})
		return nil
	}
	h.o.Say("%s: %d of %d runs of %s find it", f.Name, t.found, t.runs, h.file(f))
	err = h.adopt(f, now, t, func() { f.Stage = controlling })
	if err != nil || 2*t.found > t.runs || f.stuck() { // its second count would take minutes
		return err
	}
	for c := range now.InRounds(t.shortest) {
		longer, t, err := h.sample(ctx, f, c, mostly)
		if err != nil || t.found < confirm {
			return err
		}
		h.o.Say("%s comes back more often with %s", f.Name, c.What)
		return h.adopt(f, longer, t, func() { f.Stage = counting })
	}
	return nil
}

// adopt makes a scenario that of a finding, with the count and the report of its own runs.
func (h *hunt) adopt(f *Finding, s *shrink.Candidate, t tally, also func()) (err error) {
	h.update(func() {
		next := *f
		if next.Failed, next.Of = t.found, t.runs; t.unproved {
			next.Failed, next.Of = 0, 0
		}
		if t.last != nil {
			next.describe(f.Anomalies[0], message(t.last, f.Anomalies[0]), causes.LastWords(t.last))
			err = errors.Join(os.RemoveAll(h.path(f.Name)), os.Rename(h.foundDir(), h.path(f.Name)))
		}
		if err = cmp.Or(err, h.write(&next, s)); err != nil {
			return
		}
		f.Failed, f.Of, f.Message, f.LastWords, f.Took = next.Failed, next.Of, next.Message, next.LastWords, t.longest
		f.Shows = union(f.Anomalies[:1:1], t.usual()) // what is gone may have had anomalies of its own
		for _, name := range t.shows {
			if f.Stage == counting {
				f.add(name, message(t.latest[name], name), causes.LastWords(t.latest[name]))
			}
		}
		also()
	})
	return err
}

func (h *hunt) file(f *Finding) string { return h.path(f.Name + ".yaml") }

// read returns the scenario of a finding.
func (h *hunt) read(f *Finding) (*shrink.Candidate, error) {
	text, err := os.ReadFile(h.file(f))
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(h.base.Path, text)
	return &shrink.Candidate{Scenario: s, Text: text[len(heading().Find(text)):]}, err
}

var heading = lazy.Regexp(`^(#.*\n)*`)

// writeFirst writes the scenario of the first run of a finding.
func (h *hunt) writeFirst(f *Finding) {
	s, err := h.scenarioOf(f.Runs[0], f.Anomalies[0])
	if err == nil {
		shrink.Fit(s.Scenario, h.state.Learned.Startup)
		s, err = shrink.Brief(s.Scenario)
	}
	if err == nil {
		err = h.write(f, s)
	}
	if err != nil {
		h.o.Say("! %s has no scenario: %v", f.Name, err)
	}
}

// write writes the scenario of a finding. Its steps keep all their names while its faults shrink.
func (h *hunt) write(f *Finding, s *shrink.Candidate) (err error) {
	text := s.Text
	if f.Stage > shrinkingFaults {
		if text, err = s.WithoutUnusedNames(); err != nil {
			return err
		}
	}
	often := fmt.Sprintf("Run %d of a hunt found it. The hunt has not counted how often this file does.", f.Runs[0])
	if counted := f.Anomalies[0]; f.Of > 0 {
		if counted == checker.CrashedNode && causes.NameAnError(f.LastWords) {
			counted += " with this error"
		}
		often = fmt.Sprintf("%d of %s of this file found %s.", f.Failed, checker.ShowCount(f.Of, "run"), counted)
	}
	return replace(h.file(f), append([]byte(comment(f.Message)+comment(often)), text...))
}

// comment returns a text as a comment of YAML.
func comment(text string) string {
	const columns = 98
	var b strings.Builder
	line := "#"
	for _, word := range strings.Fields(history.Plain(text)) {
		if len(line)+len(word) >= columns {
			b.WriteString(line + "\n")
			line = "#"
		}
		line += " " + word
	}
	return b.String() + line + "\n"
}

// scenarioOf returns the scenario of a run, with the faults that can have caused an anomaly. If
// that is empty, it stands for any.
func (h *hunt) scenarioOf(n int, anomaly string) (*shrink.Candidate, error) {
	dir := history.RunDir(h.runDir(n))
	var proof *checker.Anomaly
	if r, err := run.LoadResult(dir); err == nil {
		if i := slices.IndexFunc(r.Anomalies, func(a checker.Anomaly) bool { return a.Name == anomaly }); i >= 0 {
			proof = &r.Anomalies[i]
		}
	}
	// If a system does not say who leads, its roles often go with the names of its nodes.
	return shrink.Struck(dir, proof, !h.leads)
}
