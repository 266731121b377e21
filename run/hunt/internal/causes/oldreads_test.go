package causes

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/history"
)

// A read at n1 has missed a value that n2 had shown.
func TestOldReads(t *testing.T) {
	cut := func(node string) history.FaultLife {
		var links [][2]string
		for _, other := range []string{"n1", "n2", "n3"} {
			if other != node {
				links = append(links, [2]string{node, other})
			}
		}
		return history.FaultLife{F: "one-way", Events: []history.Fault{{Cut: links}}}
	}
	hit := func(kind string, nodes ...string) history.FaultLife {
		return history.FaultLife{F: kind, Events: []history.Fault{{Nodes: nodes}}}
	}
	later := cut("n1")
	later.Start = 20
	for name, c := range map[string]struct {
		faults []history.FaultLife
		old    bool
	}{
		"it was cut off":          {[]history.FaultLife{cut("n1"), hit("kill", "n3")}, true},
		"it was paused":           {[]history.FaultLife{hit("pause", "n1")}, true},
		"the witness was cut off": {[]history.FaultLife{cut("n1"), cut("n2")}, false},
		"both were paused":        {[]history.FaultLife{hit("pause", "n1", "n2")}, false},
		"its disk has failed":     {[]history.FaultLife{cut("n1"), hit("disk-error", "n1")}, false},
		"the cut came later":      {[]history.FaultLife{later}, false},
	} {
		h := &history.History{Faults: c.faults, Operations: []history.Operation{
			{Call: 0, F: history.Read, Node: "n2"}, {Call: 1, F: history.Read, Node: "n1", ReturnTime: 10}}}
		r := &checker.Result{Anomalies: []checker.Anomaly{{Name: checker.Reordered, Ops: []int64{0, 1}, Focus: 1},
			{Name: checker.NonLinearizable, Ops: []int64{1}, Focus: 1},
			{Name: checker.LostWrite, Ops: []int64{0, 1}, Focus: 1}}}
		run := &Sighting{Anomalies: []string{checker.Reordered}, Has: []string{"partition"}, Old: OldReads(h, r)}
		stale := []string{checker.StaleRead}
		fs := Findings{All: []Finding{{Anomalies: stale, Shows: stale, Needs: run.Has, Runs: []int{1}, Stage: 1}},
			Seen: func(int) *Sighting { return nil }}
		explained := fs.Cause(checker.Reordered, run) == 0
		if slices.Equal(run.Old, run.Anomalies) != c.old || len(run.Old) > 1 || explained != c.old {
			t.Errorf("%s: the old reads are %v; a stale read explains them: %v", name, run.Old, explained)
		}
	}
}

// Whichever fault came last, a node with a stale read explains that two nodes disagree.
func TestOldReads_AtStaleNode(t *testing.T) {
	for _, c := range []struct {
		stale, shown string
		old          bool
	}{{"n1", "2", true}, {"n2", "2", true}, {"n3", "2", false}, {"n1", "[2,1]", false}} {
		h := &history.History{Operations: []history.Operation{
			{Call: 0, F: history.Read, Node: "n2", Output: []byte(c.shown)}, {Call: 1, F: history.Read, Node: "n1"},
			{Call: 2, F: history.Read, Node: c.stale}}}
		r := &checker.Result{Anomalies: []checker.Anomaly{{Name: checker.StaleRead, Ops: []int64{2}, Focus: 2},
			{Name: checker.Reordered, Ops: []int64{0, 1}, Focus: 1}}}
		if got := OldReads(h, r); slices.Equal(got, []string{checker.Reordered}) != c.old {
			t.Errorf("%+v: the old reads are %v", c, got)
		}
	}
}

// Only a stale read that needs no fault explains an old value at a healthy node.
func TestLaggingReads(t *testing.T) {
	for _, c := range []struct {
		shown string
		needs []string
		want  int
	}{{"2", nil, 0}, {"2", []string{"kill"}, -1}, {"[2,1]", nil, -1}} {
		h := &history.History{Operations: []history.Operation{
			{Call: 0, F: history.Read, Output: []byte(c.shown)}, {Call: 1, F: history.Read}}}
		r := &checker.Result{Anomalies: []checker.Anomaly{{Name: checker.Reordered, Ops: []int64{0, 1}, Focus: 1}}}
		run := &Sighting{Anomalies: []string{checker.Reordered}, Has: c.needs, Lagging: LaggingReads(h, r)}
		stale := []string{checker.StaleRead}
		fs := Findings{All: []Finding{{Anomalies: stale, Shows: stale, Needs: c.needs, Runs: []int{1}, Stage: 1}},
			Seen: func(int) *Sighting { return nil }}
		if got := fs.Cause(checker.Reordered, run); got != c.want {
			t.Errorf("%+v: the cause is %d", c, got)
		}
	}
}
