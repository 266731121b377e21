package run

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/nodes"
	"schism/cluster/clustertest"
	"schism/history"
)

// A single node that stays behind is named, and the states of the others are compared. This run
// does not wait long enough to prove that the node is broken;
// configs/zoo/deposed-stops-applying.yaml does.
func TestRun_NodeThatNeverCatchesUp(t *testing.T) {
	clustertest.Parallel(t)
	s := short(t, "../configs/zoo/deposed-stops-applying.yaml")
	o := options(t, "process")
	r := &run{s: s.Resolve(o.Runtime, o.Seed), o: o, bounds: usualBounds()}
	r.bounds.recover = 5 * time.Second
	if err := r.open(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer r.log.Close()
	if err := r.record(t.Context()); err != nil {
		t.Fatal(err)
	}
	result, err := Check(t.Context(), r.dir)
	if err != nil {
		t.Fatal(err)
	}
	h, err := history.Load(r.dir.History())
	if err != nil {
		t.Fatal(err)
	}
	if len(h.Behind) != 1 {
		t.Fatalf("%d nodes are behind, want the old leader alone; the run is in %s", len(h.Behind), r.dir)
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
	why := strings.Join(result.Why, "\n")
	if result.Verdict != checker.Unknown || !strings.Contains(why, h.Behind[0].Node+" had not caught up at the end") {
		t.Errorf("%v: %s", result.Verdict, why)
	}
}
