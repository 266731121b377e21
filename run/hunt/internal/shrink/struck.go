package shrink

import (
	"cmp"
	"math"
	"os"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/cluster"
	"schism/history"
	"schism/internal/logline"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// Run is a stored run that has found something.
type Run struct {
	text []byte // of its scenario
	past *history.History
	// found has the names of the anomalies in its result. It is nil without one.
	found     []string
	anomalies []checker.Anomaly
}

// Load reads the run in a directory. Its result may be nil.
func Load(dir history.RunDir, result *checker.Result) (r Run, err error) {
	if result != nil {
		r.found, r.anomalies = result.Found(), result.Anomalies
	}
	if r.text, err = os.ReadFile(dir.Scenario()); err == nil {
		r.past, err = history.Load(dir.History())
	}
	return r, err
}

// Struck returns the scenario of a run without the faults that had not struck when an anomaly was
// proved, or when the run ended if proof is nil. They cannot be a cause. With byName, faults of
// `one` name the node that they struck. Waits for disk calls, and faults of such calls, name the
// files that they met.
func (r Run) Struck(proof *checker.Anomaly, byName bool) (*Candidate, error) {
	s, suspect, err := r.struck(proof, byName)
	if err != nil {
		return nil, err
	}
	c, err := Brief(s)
	c.Suspect = suspect
	return c, err
}

// StruckScenario is Struck without the brief text, which takes dozens of parses.
func (r Run) StruckScenario(proof *checker.Anomaly) (*scenario.Scenario, error) {
	s, _, err := r.struck(proof, false)
	return s, err
}

func (r Run) struck(proof *checker.Anomaly, byName bool) (s *scenario.Scenario, suspect string, err error) {
	d, err := newDraft(r.text)
	if err != nil {
		return nil, "", err
	}
	suspect = r.suspectOf(d.before, proof)
	if len(d.schedule) > 0 {
		d.keepStruck(r.past, r.ProvedAt(proof), byName)
	}
	if s, err = d.scenario(); err != nil { // a step that stays needs one that is gone, such as an operation
		s, err = scenario.Parse("", r.text)
	}
	return s, suspect, err
}

// suspectOf returns the name of the fault that the report blames first, or "" if the last fault is
// the best guess. That is so if the anomaly was seen during the run, unless it is a write that was
// lost long before a client missed it.
func (r Run) suspectOf(s *scenario.Scenario, proof *checker.Anomaly) string {
	if proof == nil || (r.past.Halted != nil || r.noticedAt(proof) != atEnd) && proof.Name != checker.LostWrite {
		return ""
	}
	blamed := judge.Causes(r.past, *proof)
	for _, p := range s.Nemesis.Faults(s.Workload.Duration) {
		if len(blamed) > 0 && p.Place() == blamed[0].Resolved().Step {
			return p.What.Name
		}
	}
	return ""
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
			if ok && p.i > 0 {
				nameFiles((*p.list)[p.i-1].Until.Moment(), fault.File, h.Header.Nodes)
			}
			aimAtFiles(p.step().Fault, fault.Met, h.Header.Nodes)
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

// nameFiles lets a wait for a call to any file wait for the kind of file that it met. In the next
// run, an election or a compaction may come first. A later hit does not say how many calls that
// kind has had, unless the call is as rare as a rename.
func nameFiles(m *nemesis.Moment, file string, nodes []string) {
	if m == nil || m.Files != "" || file == "" || file == "." {
		return
	}
	if m.Hit <= 1 || cmp.Or(m.Before, m.After) == cluster.CallRename {
		m.Files, m.Hit = logline.Glob(file, nodes...), 0
	}
}

// aimAtFiles does the same for a fault that lets the next call to any file fail or hang, if all its
// nodes met one kind of file. The next call is mostly to the log, so other errors seldom come back.
func aimAtFiles(fault nemesis.Fault, met, nodes []string) {
	kinds := make([]string, len(met))
	for i, file := range met {
		kinds[i] = logline.Glob(file, nodes...)
	}
	if kinds = slices.Compact(kinds); len(kinds) != 1 || kinds[0] == "." {
		return
	}
	switch f := fault.(type) {
	case *nemesis.DiskError:
		if f.Files == "" && !f.Held && max(f.Hit, f.Times) <= 1 {
			f.Files = kinds[0]
		}
	case *nemesis.DiskHang:
		if f.Files == "" && !f.Held && f.Hit <= 1 {
			f.Files = kinds[0]
		}
	}
}

// FilesMet returns the kinds of files whose calls had failed or hung when an anomaly was proved, or
// when the run ended if proof is nil. Its scenario may not name them.
func (r Run) FilesMet(proof *checker.Anomaly) (kinds []string) {
	for _, f := range r.past.Struck() {
		for _, file := range f.Resolved().Met {
			if f.Start <= r.ProvedAt(proof) {
				kinds = append(kinds, logline.Glob(file, r.past.Header.Nodes...))
			}
		}
	}
	return kinds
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

// atEnd is later than all faults.
const atEnd = math.MaxInt64

// ProvedAt returns when a run had first shown an anomaly. The final check may have chosen a much
// later example for its proof. The checks during the run may notice the first one only when the
// next fault has begun.
func (r Run) ProvedAt(a *checker.Anomaly) time.Duration {
	at := min(r.noticedAt(a), endOfProof(r.past, a))
	for _, other := range r.anomalies {
		if a != nil && other.Name == a.Name && a.Name != checker.CrashedNode {
			at = min(at, endOfProof(r.past, &other))
		}
	}
	return at
}

// noticedAt is atEnd for a crash, because later ones may have other errors. An anomaly may have
// been noticed as a loss, which the result lacks because another node has shown the writes again.
func (r Run) noticedAt(a *checker.Anomaly) time.Duration {
	if a == nil || a.Name == checker.CrashedNode {
		return atEnd
	}
	for _, e := range r.past.Noticed {
		renamed := r.found != nil && !slices.Contains(r.found, e.Error)
		if e.Error == a.Name || renamed && slices.Contains(causes.Consequences([]string{e.Error}, nil), a.Name) {
			return e.At()
		}
	}
	return atEnd
}

// endOfProof returns when the last operation or crash of a proof was over. It is atEnd if the proof
// rests on more, as that of a lost write does unless it ends with the read that missed it.
func endOfProof(h *history.History, a *checker.Anomaly) (at time.Duration) {
	if a != nil && a.Name == checker.CrashedNode {
		for _, x := range slices.Backward(h.Exits) {
			if slices.Contains(a.Events, x.Event) {
				return x.At
			}
		}
	}
	if a == nil || len(a.Ops) == 0 || len(a.Events) > 0 ||
		a.Name == checker.LostWrite && (len(a.Ops) == 1 || a.Focus != slices.Max(a.Ops)) {
		return atEnd
	}
	for _, call := range a.Ops {
		o := h.Operation(call)
		if o == nil {
			return atEnd
		}
		at = max(at, o.CallTime, o.ReturnTime)
	}
	return at
}

// LongestCalm returns the longest time before the proof of an anomaly in which no fault began or
// ended. That is about the longest wait of the run.
func (r Run) LongestCalm(a *checker.Anomaly) (longest time.Duration) {
	end := min(r.ProvedAt(a), r.past.End)
	edges := []time.Duration{0, end}
	for _, f := range r.past.Struck() {
		edges = append(edges, min(f.Start, end), min(max(f.Start, f.End), end))
	}
	slices.Sort(edges)
	for i := range edges[1:] {
		longest = max(longest, edges[i+1]-edges[i])
	}
	return longest
}
