package shrink

import (
	"math"
	"os"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/scenario"
)

// Struck returns the scenario of a run without the faults that had not struck when an anomaly was
// proved, or when the run ended if proof is nil. They cannot be a cause. With byName, faults of
// `one` name the node that they struck.
func Struck(dir history.RunDir, proof *checker.Anomaly, byName bool) (*Candidate, error) {
	text, err := os.ReadFile(dir.Scenario())
	if err != nil {
		return nil, err
	}
	h, err := history.Load(dir.History())
	if err != nil {
		return nil, err
	}
	d, err := newDraft(text)
	if err != nil {
		return nil, err
	}
	if len(d.schedule) > 0 {
		d.keepStruck(h, provedAt(h, proof), byName)
	}
	s, err := d.scenario()
	if err != nil { // a step that stays needs one that is gone, such as an operation that it waits for
		s, err = scenario.Parse("", text)
	}
	if err != nil {
		return nil, err
	}
	return Brief(s)
}

// keepStruck removes the faults that had not struck at a time.
func (d *draft) keepStruck(h *history.History, end time.Duration, byName bool) {
	struck := make(map[string]history.Fault) // by their places
	for _, f := range h.Struck() {
		if f.Start <= end {
			struck[f.Resolved().Step] = f.Resolved()
		}
	}
	var late []*nemesis.Step
	for i := range d.schedule {
		for k, p := range placesIn(&d.schedule[i].Steps) {
			fault, ok := struck[nemesis.Planned{Entry: i, Step: k}.Place()]
			if !ok && p.step().Fault != nil {
				late = append(late, p.step())
			} else if ok && byName {
				nameOne(p.step(), fault.Targets[string(nemesis.One)], h.Header.Nodes)
			}
		}
	}
	d.remove(late)
	if len(d.schedule) == 0 {
		d.dropSchedule(min(end, h.End))
	}
}

// nameOne replaces the selector `one` in a fault by the node that it chose. Else another node is
// struck when the scenario loses a step or its seed, and the shrinking keeps a second fault only as
// a second chance. The nodes that a smaller cluster lacks get no name.
func nameOne(fault *nemesis.Step, chosen, nodes []string) {
	for _, s := range fault.Selectors() {
		if *s == nemesis.One && len(chosen) == 1 && slices.Index(nodes, chosen[0]) < fewestNodes {
			*s = nemesis.Selector(chosen[0])
		}
	}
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
