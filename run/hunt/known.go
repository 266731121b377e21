package hunt

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"schism/checker"
	"schism/internal/luck"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// Known is a finding that the user keeps as a scenario, and what its runs in this hunt have shown.
type Known struct {
	Name string `json:"name"` // of its file, without the extension
	File string `json:"file"` // in State.KnownDir
	Text string `json:"text"`
	// Fixed is true if its scenario expects no anomaly.
	Fixed bool `json:"fixed,omitempty"`
	// Anomalies are those that it causes, and LastWords those of its crash.
	Anomalies []string `json:"anomalies,omitempty"`
	LastWords []string `json:"last_words,omitempty"`
	// Failed of Of runs found it when it was saved.
	Failed int `json:"failed"`
	Of     int `json:"of"`

	// Of its Runs in this hunt, Found have shown it, and Valid have shown nothing.
	Runs  int `json:"runs,omitempty"`
	Found int `json:"found,omitempty"`
	Valid int `json:"valid,omitempty"`
}

// needed returns how many valid runs show a fix.
func (k *Known) needed() int { return max(confirm, luck.RunsForFix(k.Of-k.Failed, k.Failed)) }

func (k *Known) isBack() bool     { return k.Fixed && k.Found > 0 }
func (k *Known) seemsFixed() bool { return k.Found == 0 && k.Valid >= k.needed() }

// Status says whether the finding still fails, and how sure that is. It follows its name.
func (k *Known) Status() string {
	chance := math.Ceil(100 * luck.Chance(k.Of-k.Failed, k.Failed, k.Valid))
	evidence := fmt.Sprintf("%d of %s were valid. Before, %d of %d failed, so the chance of luck is %.0f%%.",
		k.Valid, checker.ShowCount(k.Runs, "run"), k.Failed, k.Of, chance)
	switch found := fmt.Sprintf("%d of %s found it.", k.Found, checker.ShowCount(k.Runs, "run")); {
	case k.isBack():
		return "was fixed, and is back: " + found
	case k.Found > 0:
		return "still fails: " + found
	case k.seemsFixed() && k.Fixed:
		return "is still fixed: " + evidence
	case k.seemsFixed():
		return "seems fixed: " + evidence
	case k.Runs == 0:
		return "is undecided: it has had no run."
	}
	return fmt.Sprintf("is undecided: %s A fix takes %d valid runs.", evidence, k.needed())
}

// findingOf returns the finding that a known one is, or nil if it has not failed.
func (s *State) findingOf(k *Known) *Finding {
	if i := slices.IndexFunc(s.Findings, func(f *Finding) bool { return f.Known == k.Name }); i >= 0 {
		return s.Findings[i]
	}
	return nil
}

// mayBeKnown returns the known finding that a new one may turn out to be when it shrinks, or nil.
// One cause often has several anomalies, so its faults are enough. Only a crash has its own words.
func (s *State) mayBeKnown(f *Finding) *Finding {
	if f.Stage != shrinkingFaults || f.Examined {
		return nil
	}
	for _, known := range s.Findings {
		hasFaults := len(known.Needs) > 0 && causes.Subset(known.Needs, f.Has) && f.Anomalies[0] != checker.CrashedNode
		if known.Known != "" && (hasFaults || known.asCause().Explains(f.Anomalies[0], f.LastWords, f.Has)) {
			return known
		}
	}
	return nil
}

// ExitStatus returns 1 for a new cause, or for a fixed one that is back. Otherwise it returns 2 if
// the hunt has tested little or has a finding that may be a known one, and else 0.
func (s *State) ExitStatus() int {
	found := s.Ranked()
	switch {
	case slices.ContainsFunc(s.Known, (*Known).isBack),
		slices.ContainsFunc(found, func(f *Finding) bool { return s.mayBeKnown(f) == nil }):
		return checker.ExitNotAsExpected
	case len(found) > 0 || s.TestedLittle():
		return checker.ExitUndecided
	}
	return 0
}

// retrial is the runs of one known finding.
type retrial struct {
	*Known
	scenario *shrink.Candidate
	wanted   int // runs
	begun    int
	invalid  []trial // the first one that has shown it, and those with other anomalies
}

// runKnown runs each known finding until it fails or seems fixed, for at most half of the hunt. One
// that fails becomes a finding that explains later runs. One that does not explains nothing.
func (h *hunt) runKnown(ctx context.Context) error {
	var all []*retrial
	for _, k := range h.state.Known {
		s, err := h.scenarioOfKnown(k)
		if err != nil {
			return fmt.Errorf("the known finding %s does not fit this hunt: %w", k.Name, err)
		}
		r := &retrial{Known: k, scenario: s, wanted: k.needed()}
		if shards := max(1, h.Shard.Of); k.Fixed { // each shard must see the others fail for itself
			r.wanted = (r.wanted + shards - 1) / shards
		}
		if k.Runs == 0 { // else this hunt has run it before an interrupt
			all = append(all, r)
		}
	}
	ctx, stop := context.WithTimeout(ctx, (h.state.For-h.state.Spent)/2)
	defer stop()
	var workers sync.WaitGroup
	for range h.o.Jobs {
		workers.Go(func() {
			for r, i := h.nextRetrial(all); r != nil && !ended(ctx); r, i = h.nextRetrial(all) {
				h.retry(ctx, r, h.path(filepath.Join(trials, fmt.Sprintf("known-%s-%d", r.Name, i))))
			}
		})
	}
	workers.Wait()
	for _, isOwn := range []bool{true, false} { // the known ones may explain the others
		for _, r := range all {
			for i, t := range r.invalid {
				if (i == 0 && r.Found > 0 && !r.Fixed) != isOwn {
					continue
				}
				if err := h.keepRetrial(r, t, isOwn); err != nil {
					return err
				}
			}
		}
	}
	for _, r := range all {
		h.o.Say("the known finding %s %s", r.Name, r.Status())
	}
	h.update(func() {})
	return os.RemoveAll(h.path(trials))
}

// nextRetrial returns the known finding that is due and the number of its run, or nil.
func (h *hunt) nextRetrial(all []*retrial) (next *retrial, i int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, r := range all {
		undecided := r.Runs - r.Valid // such runs are repeated, but not for ever
		if r.Found == 0 && r.begun < r.wanted+min(undecided, r.wanted) && (next == nil || r.begun < next.begun) {
			next = r
		}
	}
	if next == nil {
		return nil, 0
	}
	next.begun++
	return next, next.begun
}

func (h *hunt) retry(ctx context.Context, r *retrial, dir string) {
	began := time.Now()
	result, err := h.once(ctx, r.scenario.Scenario, dir, new(setup))
	if ended(ctx) && !troubled(result) {
		return
	} else if err != nil {
		h.o.Say("! a run of the known finding %s has no verdict: %v", r.Name, err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if r.Runs++; result == nil {
		return
	}
	t, news := trial{dir: dir, result: result, took: time.Since(began)}, h.state.news(result)
	same, sure := causes.SameCrash(r.LastWords, causes.LastWords(result))
	switch shows := len(news) > 0 && (r.Anomalies == nil || slices.Contains(news, r.Anomalies[0])); {
	case shows && (same || !sure):
		if r.Found++; r.Found == 1 {
			r.invalid = slices.Insert(r.invalid, 0, t)
		}
	case len(news) > 0:
		r.invalid = append(r.invalid, t)
	case result.Verdict == checker.Valid || result.Verdict == checker.Invalid: // apart from what the user ignores
		r.Valid++
	}
}

// keepRetrial makes an invalid run one of the search. isOwn is true if it has shown a known finding
// that is not fixed.
func (h *hunt) keepRetrial(r *retrial, t trial, isOwn bool) error {
	if !isOwn {
		return h.addRun(t.dir, t.result)
	}
	n := h.begin()
	if err := move(t.dir, h.runDir(n)); err != nil {
		return err
	}
	fs, seen := h.findings(), h.sight(n, 0, t.result)
	if r.Anomalies == nil {
		r.Anomalies = seen.Anomalies[:1]
	}
	f := &Finding{Name: "known-" + r.Name, Known: r.Name, Anomalies: slices.Clone(r.Anomalies[:1]), Runs: []int{n},
		Message: seen.Messages[r.Anomalies[0]], LastWords: seen.LastWords, After: seen.After, Took: t.took,
		Shows: r.Anomalies, Needs: causes.Essential(fs.traits(r.scenario)), Failed: r.Found, Of: r.Runs,
		Share: float64(r.Failed) / float64(r.Of), Stage: controlling, Ready: true, Split: true, Examined: true}
	f.Needs = causes.WithoutFiles(f.Needs) // a user may write their patterns in another way
	f.Aliases = causes.Consequences(f.Shows, f.Needs)
	var err error
	h.locked(func() {
		h.state.saw(n, seen)
		h.state.Verdicts[checker.Invalid.String()]++
		h.state.Findings = append(h.state.Findings, f)
		fs.copyFirst(f)
		err = fs.write(f, r.scenario)
		fs.assign(n) // it may have other anomalies too
		seen.Fixed = true
	})
	if err != nil {
		return err
	}
	return h.over(n, n+1)
}
