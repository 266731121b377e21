package run

import (
	"encoding/json"
	"testing"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
)

// A single node that stays behind is named, and the states of the others are compared. It is only
// certain to be broken if it applies nothing at all.
func TestRun_NodeThatNeverCatchesUp(t *testing.T) {
	for defect, c := range map[string]struct {
		want checker.Verdict
		why  string
	}{
		"deposed-slow":  {checker.Unknown, "n1 had not caught up at the end"},
		"deposed-stuck": {checker.Invalid, checker.StuckFollower},
	} {
		virtually(t, defect, func(t *testing.T) {
			outcome, h := mustRun(t.Context(), t, cutLeader(t, "cluster.options.defects=["+defect+"]"), inMemory(t))
			if len(h.Behind) != 1 || h.Behind[0].Node != "n1" {
				t.Fatalf("behind: %+v, want the old leader alone", h.Behind)
			}
			var lag history.Lag
			if err := json.Unmarshal(h.Behind[0].Value, &lag); err != nil || !lag.Reached || lag.Answers == 0 ||
				lag.Applied >= lag.Committed {
				t.Errorf("recorded %+v, %v", lag, err)
			}
			states, err := nodes.FinalStates(h)
			if err != nil || len(nodes.LastStates(states)) != 4 {
				t.Errorf("compared %d states, %v; want those of the other 4 nodes", len(nodes.LastStates(states)), err)
			}
			wantVerdict(t, outcome.Result, c.want, c.why)
		})
	}
}

// With large values, a snapshot takes long. A node is stuck only after much more time.
func TestRun_LagWithLargeValues(t *testing.T) {
	for defect, want := range map[string]checker.Verdict{
		"deposed-loads": checker.Valid, "deposed-stuck": checker.Invalid,
	} {
		virtually(t, defect, func(t *testing.T) {
			s := cutLeader(t, "cluster.nodes=3", "workload.largest-value=1000", "cluster.options.defects=["+defect+"]")
			outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
			wantVerdict(t, outcome.Result, want, "")
		})
	}
}
