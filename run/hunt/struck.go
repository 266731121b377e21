package hunt

import (
	"fmt"
	"math"
	"os"
	"slices"
	"time"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/run"
	"schism/scenario"
)

// scenarioOf returns the scenario of a run, with the faults that can have caused an anomaly. If
// that is empty, it stands for any.
func (h *hunt) scenarioOf(n int, anomaly string) (*small, error) {
	dir := history.RunDir(h.runDir(n))
	text, err := os.ReadFile(dir.Scenario())
	if err != nil {
		return nil, err
	}
	var proof *checker.Anomaly
	if r, err := run.LoadResult(dir); err == nil {
		if i := slices.IndexFunc(r.Anomalies, func(a checker.Anomaly) bool { return a.Name == anomaly }); i >= 0 {
			proof = &r.Anomalies[i]
		}
	}
	// If a system does not say who leads, its roles often go with the names of its nodes.
	if text, err = struck(text, dir, proof, !h.leads); err != nil {
		return nil, err
	}
	return compact(text)
}

// struck returns the scenario of a run without the faults that had not struck when an anomaly was
// proved, or else when the run ended. They cannot be a cause. With byName, faults of `one` name the
// node that they struck.
func struck(text []byte, dir history.RunDir, proof *checker.Anomaly, byName bool) ([]byte, error) {
	h, err := history.Load(dir.History())
	if err != nil {
		return nil, err
	}
	places, end := make(map[string]history.Fault), provedAt(h, proof)
	for _, f := range h.Struck() {
		if f.Start <= end {
			places[f.Resolved().Step] = f.Resolved()
		}
	}
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		return nil, err
	}
	doc := root.Content[0]
	schedule := field(doc, "nemesis")
	if schedule == nil {
		return text, nil
	}
	var late []*yaml.Node
	for i, entry := range schedule.Content {
		for k, step := range stepsIn(field(entry, "sequence")) {
			fault, ok := places[fmt.Sprintf("%d.1.%d", i+1, k+1)] // as nemesis.Planned.Place writes it
			if !ok && hasFault(step) {
				late = append(late, step)
			} else if ok && byName {
				nameOne(step.Content[1], fault.Targets[string(nemesis.One)], h.Header.Nodes)
			}
		}
	}
	if remove(doc, late); len(schedule.Content) == 0 {
		withoutFaults(doc, min(end, h.End))
	}
	return scenario.Layout(&root)
}

// provedAt returns when the last operation of a proof was over. It is never if the proof rests on
// more: that a write is lost, and not only missing, shows at the end of the run.
func provedAt(h *history.History, a *checker.Anomaly) (at time.Duration) {
	const never = math.MaxInt64
	if a == nil || a.Name == checker.LostWrite || len(a.Ops) == 0 || len(a.Events) > 0 {
		return never
	}
	for _, call := range a.Ops {
		o := h.Operation(call)
		if o == nil { // a final read
			return never
		}
		at = max(at, o.CallTime, o.ReturnTime)
	}
	return at
}

// nameOne replaces the selector `one` in a fault by the node that it chose. Else another node is
// struck when the scenario loses a step or its seed, and the shrinking keeps a second fault only as
// a second chance. The nodes that a smaller cluster lacks get no name.
func nameOne(fault *yaml.Node, chosen, nodes []string) {
	if fault.Value == string(nemesis.One) && len(chosen) == 1 && slices.Index(nodes, chosen[0]) < fewestNodes {
		fault.SetString(chosen[0])
	}
	for _, part := range fault.Content {
		nameOne(part, chosen, nodes)
	}
}
