package hunt

import (
	"bytes"
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"
	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/scenario"
)

// How often a scenario runs.
const (
	confirm   = 5  // after an anomaly, to see whether it comes back
	lastCheck = 10 // of the smallest scenario
)

// small is a scenario while it shrinks.
type small struct {
	s    *scenario.Scenario
	text []byte
}

// compact reads a scenario and writes it in its shortest form, without names that no step uses.
func compact(text []byte) (*small, error) {
	s, err := scenario.Parse("", text)
	if err != nil {
		return nil, err
	}
	if text, err = s.Brief(); err != nil {
		return nil, err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return nil, err
	}
	drop(doc.Content[0], "description")
	for _, list := range lists(doc.Content[0]) {
		for _, step := range list.Content {
			if name := field(step, "name"); name != nil && !bytes.Contains(text, []byte("nodes of "+name.Value)) &&
				!bytes.Contains(text, []byte("end: "+name.Value)) {
				drop(step, "name")
			}
		}
	}
	text, err = scenario.Layout(&doc)
	return &small{s, text}, err
}

// tally counts the runs of one scenario.
type tally struct{ found, valid, runs int }

// share is the part of the runs that found the anomaly.
func (t tally) share() float64 { return float64(t.found) / float64(t.runs) }

// open reports whether more runs can decide if enough of them find the anomaly.
func (t tally) open(enough, times int) bool {
	return t.runs < times && (enough == every || t.found < enough && t.found+times-t.runs >= enough)
}

// every, in place of a number of runs that is enough, lets all of them take place.
const every = 0

// repeat runs a scenario until it is clear whether enough of the runs find an anomaly of the
// finding. The last run that found it becomes the one of the finding.
func (h *hunt) repeat(ctx context.Context, s *scenario.Scenario, f *Finding, enough, times int) (t tally, err error) {
	for t.open(enough, times) && ctx.Err() == nil {
		results := make([]*checker.Result, min(h.o.Jobs, times-t.runs))
		var together errgroup.Group
		for i := range results {
			together.Go(func() (err error) {
				results[i], err = h.once(ctx, s, h.trialDir(i), nil)
				return err
			})
		}
		if err := together.Wait(); err != nil {
			return t, err
		}
		for i, r := range results {
			if r == nil {
				continue
			}
			t.runs++
			same := func(name string) bool { return slices.Contains(f.Anomalies, name) }
			if r.Verdict == checker.Invalid && slices.ContainsFunc(names(r), same) {
				t.found++
				err = h.keep(h.trialDir(i), f)
				if names(r)[0] == f.Anomalies[0] { // the finding has this name
					f.Message = message(r)
				}
			} else if r.Verdict == checker.Valid {
				t.valid++
			}
		}
		if err := errors.Join(err, os.RemoveAll(h.path(trials))); err != nil {
			return t, err
		}
		h.update(func() {}) // the time has changed
	}
	return t, nil
}

// trials is the folder of the repetitions that go on. It is removed after them.
const trials = "trials"

// trialDir is the directory of one of the runs that go on at the same time.
func (h *hunt) trialDir(i int) string { return filepath.Join(h.o.Dir, trials, strconv.Itoa(i)) }

// keep makes a run the one whose report the finding has.
func (h *hunt) keep(dir string, f *Finding) error {
	if err := os.RemoveAll(h.path(f.Name)); err != nil {
		return err
	}
	return os.Rename(dir, h.path(f.Name))
}

// tries returns how many runs usually show an anomaly three times, if this share of them shows it.
func tries(share float64) int { return int(min(12, math.Ceil(3/share))) }

// Attempt identifies a change while the rest of the scenario changes.
type Attempt struct {
	What  string `json:"what"`            // "without kill: leader"
	Nth   int    `json:"nth"`             // of the changes with these words
	Steps bool   `json:"steps,omitempty"` // it changes which faults there are
}

// shrink makes the scenario of a finding smaller as long as it still finds the anomaly.
func (h *hunt) shrink(ctx context.Context, now *small, f *Finding) (*small, error) {
	for shrunk := false; ctx.Err() == nil; {
		next, err := h.smaller(ctx, now, f)
		if err != nil || ctx.Err() != nil || next == nil && !shrunk {
			return now, err
		}
		if shrunk = next != nil; !shrunk { // a step that was needed before may not be needed now
			h.update(func() { f.Rejected = slices.DeleteFunc(f.Rejected, func(a Attempt) bool { return a.Steps }) })
			continue
		}
		h.o.Say("  smaller: %s", next.What)
		if now, err = compact(next.text); err != nil {
			return nil, err
		}
		if err := h.write(f, now, tally{}); err != nil {
			return now, err
		}
	}
	return now, nil
}

// smaller returns the first change after which the anomaly still comes back, or nil. A single run
// is not enough: the anomaly would become rarer with each lucky step.
//
// Settings of the user stay. Without `fsync: always`, a system loses writes for another reason.
func (h *hunt) smaller(ctx context.Context, now *small, f *Finding) (*change, error) {
	times := max(tries(f.share()), min(h.o.Jobs, lastCheck))
	enough := max(2, int(math.Round(0.7*f.share()*float64(times))))
	for c := range changes(now, h.chooses) {
		if slices.Contains(f.Rejected, c.Attempt) {
			continue
		}
		t, err := h.repeat(ctx, c.s, f, enough, times)
		if err != nil || ctx.Err() != nil {
			return nil, err
		}
		if t.found >= enough {
			return &c, nil
		}
		h.update(func() { f.Rejected = append(f.Rejected, c.Attempt) })
	}
	return nil, nil
}
