package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/history"
	"schism/scenario"
)

// next returns a finding that was not examined yet, or nil.
func (h *hunt) next() *Finding {
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := slices.IndexFunc(h.state.Findings, func(f *Finding) bool { return !f.Examined }); i >= 0 {
		return h.state.Findings[i]
	}
	return nil
}

// examine finds out whether an anomaly is known, whether it comes back, and how small the scenario
// for it can be. If ctx ends, the smallest scenario so far stays, and a later start of the hunt
// goes on.
func (h *hunt) examine(ctx context.Context, f *Finding) error {
	dir := history.RunDir(h.runDir(f.Runs[0]))
	text, err := os.ReadFile(dir.Scenario())
	if err != nil {
		return err
	}
	// If a system does not say who leads, its roles often go with the names of its nodes.
	if text, err = struck(text, dir, !h.leads); err != nil {
		return err
	}
	first, err := compact(text)
	if err != nil {
		return err
	}
	known, err := h.known(ctx, first, f)
	if err != nil {
		return err
	}
	if known != nil {
		h.merge(f, known)
		return nil
	}
	now := first
	if saved, err := os.ReadFile(h.file(f)); err == nil { // from before an interrupt
		if now, err = compact(saved); err != nil {
			return err
		}
	}
	if f.Failed == 0 {
		if err := h.comeBack(ctx, f, now); err != nil || f.Failed == 0 {
			return err
		}
	}
	if now, err = h.shrink(ctx, now, f); err != nil || ctx.Err() != nil {
		return err
	}
	return h.conclude(ctx, f, now)
}

// comeBack repeats the scenario of a finding, and counts how often the anomaly comes back.
func (h *hunt) comeBack(ctx context.Context, f *Finding, s *small) error {
	t, err := h.repeat(ctx, s.s, f, every, confirm)
	if err == nil && t.found == 0 { // a race may need more attempts
		t, err = h.repeat(ctx, s.s, f, every, confirm)
		t.runs += confirm
	}
	if err != nil || ctx.Err() != nil {
		return err
	}
	if t.found == 0 {
		h.o.Say("%s was seen once: %d more runs of the same scenario did not find it", f.Name, t.runs)
		h.update(func() { f.Examined, f.Of = true, t.runs })
		return nil
	}
	h.o.Say("%s comes back in %d of %d runs; now it shrinks", f.Name, t.found, t.runs)
	if err := h.write(f, s, t); err != nil {
		return err
	}
	h.update(func() { f.Failed, f.Of = t.found, t.runs })
	return nil
}

// conclude measures the smallest scenario, and looks for a control.
func (h *hunt) conclude(ctx context.Context, f *Finding, now *small) error {
	t, err := h.repeat(ctx, now.s, f, every, lastCheck)
	if err == nil && t.found == 0 { // it is rare, but it has come back before
		t, err = h.repeat(ctx, now.s, f, 1, 3*lastCheck)
		t.runs += lastCheck
	}
	if err != nil || ctx.Err() != nil {
		return err
	}
	if err := h.write(f, now, t); err != nil {
		return err
	}
	h.update(func() { f.Failed, f.Of = t.found, t.runs })
	h.o.Say("%s: %d of %d runs of %s find it", f.Name, t.found, t.runs, h.file(f))
	what, err := h.control(ctx, now, f, controlRuns(t.share()))
	if err != nil || ctx.Err() != nil {
		return err
	}
	h.update(func() { f.Examined, f.Control, f.Rejected = true, what, nil })
	return nil
}

func (h *hunt) path(name string) string { return filepath.Join(h.o.Dir, name) }
func (h *hunt) file(f *Finding) string  { return h.path(f.Name + ".yaml") }

// write writes the smallest scenario of a finding.
func (h *hunt) write(f *Finding, s *small, t tally) error {
	head := comment(f.Message)
	if t.runs > 0 {
		head += comment(fmt.Sprintf("%d of %d runs found it, each with --stop-on-anomaly.", t.found, t.runs))
	}
	return os.WriteFile(h.file(f), append([]byte(head), s.text...), 0o644)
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

// merge adds the runs of a finding to one with the same cause.
func (h *hunt) merge(f, known *Finding) {
	_ = os.RemoveAll(h.path(f.Name)) // it may have none
	h.update(func() {
		known.Runs = append(known.Runs, f.Runs...)
		h.state.Findings = slices.DeleteFunc(h.state.Findings, func(other *Finding) bool { return other == f })
	})
}

// known returns the finding that explains another one: its smallest scenario is a part of the
// other's, and finds the same anomaly, if need be with the workload of the other.
func (h *hunt) known(ctx context.Context, s *small, f *Finding) (*Finding, error) {
	for _, other := range h.state.Findings {
		text, err := os.ReadFile(h.file(other))
		if err != nil || !other.Examined {
			continue // it was seen once, or the hunt knows nothing yet
		}
		smaller, err := compact(text)
		if err != nil || !partOf(smaller, s) {
			continue
		}
		if slices.Contains(f.Anomalies, other.Anomalies[0]) {
			return other, nil
		}
		moved, err := withWorkload(smaller, s)
		if err != nil {
			continue
		}
		either := &Finding{Name: f.Name, Anomalies: slices.Concat(f.Anomalies, other.Anomalies)}
		t, err := h.repeat(ctx, moved.s, either, 1, tries(other.share()))
		if err != nil || t.found > 0 {
			return other, err
		}
	}
	return nil, nil
}

// withWorkload returns a scenario with the workload of another one.
func withWorkload(s, other *small) (*small, error) {
	var to, from yaml.Node
	if err := errors.Join(yaml.Unmarshal(s.text, &to), yaml.Unmarshal(other.text, &from)); err != nil {
		return nil, err
	}
	drop(to.Content[0], "workload")
	if workload := field(from.Content[0], "workload"); workload != nil {
		to.Content[0].Content = append(to.Content[0].Content, scalar("workload"), workload)
	}
	text, err := scenario.Layout(&to)
	if err != nil {
		return nil, err
	}
	return compact(text)
}

// partOf reports whether a scenario has all faults and settings of the system that a smaller one
// has.
func partOf(smaller, s *small) bool {
	kinds := faults(s.s)
	for _, kind := range faults(smaller.s) {
		i := slices.Index(kinds, kind)
		if i < 0 {
			return false
		}
		kinds = slices.Delete(kinds, i, i+1)
	}
	all := settings(s.text)
	for path, value := range settings(smaller.text) {
		if all[path] != value {
			return false
		}
	}
	return true
}

func faults(s *scenario.Scenario) []string {
	var kinds []string
	for _, p := range s.Nemesis.Faults(s.Workload.Duration) {
		kinds = append(kinds, p.What.Fault.Kind())
	}
	return kinds
}

// settings returns the values of the options of the system that differ from the usual ones.
func settings(text []byte) map[string]string {
	all := make(map[string]string)
	var doc struct {
		Cluster struct{ Options map[string]any }
	}
	if yaml.Unmarshal(text, &doc) == nil {
		for name, value := range doc.Cluster.Options {
			all[name] = fmt.Sprint(value)
		}
	}
	return all
}
