package causes

import (
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

func TestIsResend(t *testing.T) {
	const write, read = 0, 2
	type op = history.Operation
	twice := checker.Anomaly{Name: checker.DuplicateApply, Ops: []int64{write, read}, Focus: read}
	perhaps := checker.Anomaly{Name: checker.NonLinearizable, Ops: twice.Ops, Focus: read, Suspects: []int64{write}}
	stale := checker.Anomaly{Name: checker.StaleRead, Ops: twice.Ops, Focus: read}
	for name, c := range map[string]struct {
		anomaly checker.Anomaly
		op      history.Operation
		want    bool
	}{
		"no answer":          {twice, op{F: history.Append, Outcome: history.Info}, true},
		"a late answer":      {twice, op{F: history.Append, Outcome: history.OK, ReturnTime: time.Second}, true},
		"only a suspect":     {perhaps, op{F: history.Write, Outcome: history.Info}, true},
		"a quick suspect":    {perhaps, op{F: history.Write, Outcome: history.OK}, true},
		"a quick answer":     {twice, op{F: history.Append, Outcome: history.OK}, false},
		"before its answer":  {twice, op{F: history.Write, Outcome: history.OK, Return: read + 1}, true},
		"another anomaly":    {stale, op{F: history.Write, Outcome: history.Info}, false},
		"a second dequeue":   {twice, op{F: history.Dequeue, Outcome: history.OK, ReturnTime: time.Second}, false},
		"the client retries": {twice, op{F: history.Append, Outcome: history.Info, Rare: &history.Rare{Attempts: 2}}, false},
	} {
		h := &history.History{Operations: []history.Operation{c.op, {F: history.Read, Call: read}}}
		if got := IsResend(h, &c.anomaly); got != c.want {
			t.Errorf("%s: it is %v", name, got)
		}
	}
}

func TestCause_Resend(t *testing.T) {
	const twice, perhaps = checker.DuplicateApply, checker.NonLinearizable
	sighting := func(anomaly, fault string, resend bool) *Sighting {
		s := &Sighting{Anomalies: []string{anomaly}, Has: Effects(fault)}
		if resend {
			s.Resends = s.Anomalies
		}
		return s
	}
	for name, c := range map[string]struct {
		first, later *Sighting
		same         bool
	}{
		"other faults":         {sighting(twice, "partition", true), sighting(twice, "power-loss", true), true},
		"only a suspect":       {sighting(twice, "partition", true), sighting(perhaps, "kill", true), true},
		"the proof comes late": {sighting(perhaps, "partition", true), sighting(twice, "kill", true), false},
		"a replay":             {sighting(twice, "partition", true), sighting(twice, "kill", false), false},
		"after a replay":       {sighting(twice, "kill", false), sighting(twice, "partition", true), false},
	} {
		for stage := range 2 {
			own := c.first.Anomalies
			f := Finding{Anomalies: own, Shows: own, Has: c.first.Has, Needs: c.first.Has, Runs: []int{1}, Stage: stage}
			fs := Findings{All: []Finding{f}, Seen: func(int) *Sighting { return c.first }}
			if same := fs.Cause(c.later.Anomalies[0], c.later) == 0; same != c.same {
				t.Errorf("%s, at stage %d: the same cause is %v", name, stage, same)
			}
		}
	}
}
