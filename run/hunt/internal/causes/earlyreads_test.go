package causes

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/history"
)

func TestEarlyReads(t *testing.T) {
	const acknowledged, unanswered, witness, focus = 0, 1, 2, 3
	const loss, stale, reordered = checker.LostWrite, checker.StaleRead, checker.Reordered
	h := &history.History{Operations: []history.Operation{
		{Call: acknowledged, F: history.Write, Outcome: history.OK},
		{Call: unanswered, F: history.Write, Outcome: history.Info},
		{Call: witness, F: history.Read, Outcome: history.OK},
		{Call: focus, F: history.Read, Outcome: history.OK},
	}}
	proof := func(name string, ops ...int64) checker.Anomaly {
		return checker.Anomaly{Name: name, Ops: append(ops, focus), Focus: focus}
	}
	for name, c := range map[string]struct {
		found []checker.Anomaly
		want  []string
	}{
		"a list":              {[]checker.Anomaly{proof(loss, unanswered, witness)}, []string{loss}},
		"a register":          {[]checker.Anomaly{proof(reordered, acknowledged, unanswered, witness)}, []string{reordered}},
		"acknowledged later":  {[]checker.Anomaly{proof(loss, acknowledged, witness)}, nil},
		"the old one is open": {[]checker.Anomaly{proof(stale, unanswered, witness, acknowledged)}, nil},
		"it was not seen":     {[]checker.Anomaly{proof(stale, unanswered)}, nil},
		"a second effect":     {[]checker.Anomaly{proof(checker.DuplicateApply, unanswered, witness)}, nil},
		"another key has lost more": {[]checker.Anomaly{proof(loss, unanswered, witness), proof(loss, acknowledged),
			proof(stale, unanswered, witness)}, []string{stale}},
	} {
		if got := EarlyReads(h, &checker.Result{Anomalies: c.found}); !slices.Equal(got, c.want) {
			t.Errorf("%s: the early reads are %v, want %v", name, got, c.want)
		}
	}
}

func TestCause_EarlyRead(t *testing.T) {
	const loss, reordered = checker.LostWrite, checker.Reordered
	whole := func(anomaly, fault string, more ...string) *Sighting {
		return &Sighting{Anomalies: []string{anomaly}, Has: append(Effects(fault), more...)}
	}
	early := func(anomaly, fault string, more ...string) *Sighting {
		s := whole(anomaly, fault, more...)
		s.Early = s.Anomalies
		return s
	}
	for name, c := range map[string]struct {
		first, later *Sighting
		same, beyond bool
	}{
		"another workload":      {early(reordered, "kill"), early(loss, "kill"), true, false},
		"another file":          {early(loss, "kill", "files.log"), early(loss, "kill", "files.db"), true, false},
		"a harsher fault":       {early(loss, "kill"), early(loss, "power-loss"), true, false},
		"another fault":         {early(loss, "kill"), early(loss, "partition"), false, false},
		"an acknowledged write": {early(loss, "kill"), whole(loss, "kill"), false, true},
		"after such a loss":     {whole(loss, "kill"), early(loss, "kill"), true, false},
	} {
		seen := []*Sighting{c.first, c.later}
		fs := Findings{Seen: func(n int) *Sighting { return seen[n] }}
		for n, s := range seen {
			fs.All = append(fs.All, Finding{Anomalies: s.Anomalies, Shows: s.Anomalies, Has: s.Has, Needs: s.Has,
				Runs: []int{n}, Stage: 1 - n, Early: s.Early != nil})
		}
		beyond := fs.BeyondEarlyReads(fs.All[1])
		if c.beyond != beyond || c.beyond && fs.Same(1, c.later.Has) >= 0 {
			t.Errorf("%s: beyond early reads: %v; the same as %d", name, beyond, fs.Same(1, c.later.Has))
		}
		fs.All = fs.All[:1]
		if same := fs.Cause(c.later.Anomalies[0], c.later) == 0; same != c.same {
			t.Errorf("%s: the same cause is %v", name, same)
		}
	}
}
