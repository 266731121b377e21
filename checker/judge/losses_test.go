package judge

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/nodes"
	"schism/history"
)

// A fault that made a node forget is over long before the loss shows, so the sentence names it.
func TestJudge_LostWriteNamesFault(t *testing.T) {
	all := []string{"n1", "n2", "n3"}
	life := func(f string, from time.Duration, did *bool, effects ...history.Effect) history.FaultLife {
		return history.FaultLife{F: f, ID: 1, Start: from, Active: from + time.Second, End: from + 2*time.Second,
			Healed: from + 3*time.Second, Bit: did, Events: []history.Fault{{ID: 1, Nodes: all,
				Effects: history.On(all, effects...)}}}
	}
	yes, no := true, false
	for _, c := range []struct {
		name  string
		fault history.FaultLife
		want  string // end of the message
	}{
		{"power loss", life("power-loss", 100*time.Second, &yes, history.Down, history.PowerLost),
			"which is older. Earlier: n1, n2 and n3 lost power at 100.000 s and restarted at 102.000 s."},
		{"kill", life("kill", 100*time.Second, &yes, history.Down),
			"which is older. Earlier: n1, n2 and n3 were killed at 100.000 s and restarted at 102.000 s."},
		{"kill while the write is acknowledged", life("kill", 14500*time.Millisecond, &yes, history.Down),
			"which is older. Earlier: n1, n2 and n3 were killed at 14.500 s and restarted at 16.500 s."},
		{"kill before the write", life("kill", time.Second, &yes, history.Down),
			"which is older. Earlier: n1, n2 and n3 were killed at 1.000 s and restarted at 3.000 s."},
		{"kill without effect", life("kill", 100*time.Second, &no, history.Down), "which is older."},
		{"pause", life("pause", 100*time.Second, &yes, history.Paused),
			"which is older. Earlier: n1, n2 and n3 were paused from 100.000 s to 103.000 s."},
		{"kill of an older history", history.FaultLife{F: "kill", ID: 1, Start: 100 * time.Second, Active: 101 * time.Second,
			End: -1, Healed: -1, Events: []history.Fault{{ID: 1, Nodes: all[:1]}}},
			"which is older. Earlier: n1 was killed at 100.000 s."},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := checkertest.Finals([]history.Operation{checkertest.Wrote("1", history.OK),
				checkertest.Wrote("2", history.OK)}, checkertest.AllHold(9, "1")...)
			for i := range h.FinalReads {
				h.FinalReads[i].CallTime = time.Duration(h.FinalReads[i].Call) * time.Second
			}
			h.Faults = []history.FaultLife{c.fault}
			r := Judge(t.Context(), h, Plan{Checkers: []checker.Checker{nodes.FinalReads{}}})
			if len(r.Anomalies) != 1 || r.Anomalies[0].Name != checker.LostWrite {
				t.Fatalf("found %+v", r.Anomalies)
			}
			if m := r.Anomalies[0].Message; !strings.HasSuffix(m, c.want) {
				t.Errorf("message %q, want %q at its end", m, c.want)
			}
			if got := r.Anomalies[0].Caveat; strings.Contains(got, "syncfs") != (c.fault.F == "power-loss") {
				t.Errorf("caveat %q", got)
			}
		})
	}
}

func TestFollowsPowerLoss(t *testing.T) {
	h := &history.History{
		Operations: []history.Operation{{Call: 0, ReturnTime: time.Second}, {Call: 2, ReturnTime: 9 * time.Second}},
		Faults: []history.FaultLife{{Start: 5 * time.Second, Active: 6 * time.Second,
			Events: []history.Fault{{Effects: history.On([]string{"n1"}, history.Down, history.PowerLost)}}}},
	}
	for _, c := range []struct {
		anomaly checker.Anomaly
		want    bool
	}{
		{checker.Anomaly{Name: checker.StaleRead, Ops: []int64{0}}, false},
		{checker.Anomaly{Name: checker.StaleRead, Ops: []int64{0, 2}}, true},
		{checker.Anomaly{Name: checker.LostWrite, Ops: []int64{0}}, true},
		{checker.Anomaly{Name: checker.CrashedNode}, true},
	} {
		if got := followsPowerLoss(h, &c.anomaly); got != c.want {
			t.Errorf("%s with operations %v: got %t", c.anomaly.Name, c.anomaly.Ops, got)
		}
	}
}
