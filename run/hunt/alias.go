package hunt

import (
	"context"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/scenario"
)

// underOtherName merges a finding into a known one whose cause has another anomaly under the new
// workload. A stale read of a register is a cycle among transactions, for example.
func (h *hunt) underOtherName(ctx context.Context, f *Finding, now *small) (bool, error) {
	var others []*Finding
	h.locked(func() { others = slices.Clone(h.state.Findings) })
	for _, known := range others {
		if known.Stage == shrinkingFaults || !ofClients(f) || !ofClients(known) || !subset(known.Needs, h.traits(now)) {
			continue
		}
		same, err := h.causes(ctx, known, f, now)
		if same {
			h.update(func() { h.merge(f, known) })
		}
		if same || err != nil {
			return same, err
		}
	}
	return false, nil
}

// ofClients reports whether a history of operations can show the anomaly of a finding. The names of
// other anomalies, such as a crash, do not depend on the workload.
func ofClients(f *Finding) bool { return checker.KindOf(f.Anomalies[0]).Example.Events != "" }

// causes reports whether the scenario of a known finding shows the anomaly of a new one if it gets
// its workload, and only with its faults.
func (h *hunt) causes(ctx context.Context, known, f *Finding, now *small) (bool, error) {
	smaller, err := h.read(known)
	if err != nil || len(smaller.s.Nemesis) == 0 && smaller.s.Workload.Name == now.s.Workload.Name {
		return false, nil // nothing would set the two scenarios apart
	}
	shows := func(s *scenario.Scenario, why string) (bool, error) {
		t, err := h.repeat(ctx, f, s, why+known.Name, func(t tally) int { return t.missing(1, tries(known.Share)) })
		return t.found > 0 && err == nil, err
	}
	moved := withWorkload(smaller, now)
	if moved == nil {
		return false, nil
	}
	if found, err := shows(moved.s, "with the scenario of "); !found {
		return false, err
	}
	for c := range apply(moved, withoutAll) {
		if found, err := shows(c.s, "without the faults of "); found || err != nil {
			return false, err
		}
	}
	return true, nil
}

// withWorkload returns a scenario with the operations and the checks of another one, or nil if they
// do not suit it. It takes no setting that may be a cause of its own, such as retries.
func withWorkload(s, other *small) *small {
	to, from := s.doc(), other.doc()
	take := func(to, from *yaml.Node, names ...string) {
		for _, name := range names {
			if drop(to, name); field(from, name) != nil {
				to.Content = append(to.Content, scalar(name), field(from, name))
			}
		}
	}
	take(to, from, "checks", "limits")
	if to, from := field(to, "workload"), field(from, "workload"); to != nil && from != nil {
		take(to, from, "name", "mix", "clients", "keys", "rate", "watchers", "timeout")
	}
	text, err := yaml.Marshal(to)
	if err != nil {
		return nil
	}
	moved, err := scenario.Parse("", text)
	if err != nil {
		return nil
	}
	return &small{moved, text}
}
