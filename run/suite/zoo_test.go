package suite

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/cluster"
	"schism/run"
	"schism/run/internal/memory"
)

// zooCase looks for a defect with a scenario that shows stale reads.
func zooCase(t *testing.T, defect string) ZooCase {
	t.Helper()
	return ZooCase{Defect: defect, Mixed: quick(t), Own: quick(t, "name=stale", "cluster.options.defects=[stale-reads]",
		"workload.duration=2s", "nemesis=[{at: 500ms, for: 1s, partition: [leader, rest]}]",
		"expect={verdict: invalid, anomalies: [stale-read]}")}
}

func TestRunZoo_Interrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	search := func() (Simulated, error) { t.Error("the simulator began a search"); return Simulated{}, nil }
	rows := RunZoo(ctx, []ZooCase{{Defect: "deep", Simulate: search}}, run.Options{}, ZooPlan{Jobs: 1}, func(*ZooRow) {})
	if !errors.Is(rows[0].Err, context.Canceled) {
		t.Errorf("%+v", rows[0])
	}
}

// uncut is a cluster whose cuts do nothing.
type uncut struct{ cluster.Cluster }

func (uncut) SetCuts(context.Context, []cluster.Link) error { return nil }

// A control that tested nothing is repeated: here its partition has no effect in the first run.
func TestRunZoo_RepeatsControls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		control := quick(t, "nemesis=[{at: 100ms, for: 100ms, partition: [n3, rest]}]")
		o, starts := options(t), 0
		o.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			c, err := memory.Start(ctx, on, spec)
			if starts++; starts == 1 {
				c = uncut{c}
			}
			return c, err
		}
		ended := 0
		rows := RunZoo(t.Context(), []ZooCase{{Mixed: control}}, o, ZooPlan{Mixed: 2, Jobs: 1}, func(*ZooRow) { ended++ })
		if rows[0].Err != nil || ended != 2 {
			t.Fatalf("%d rows ended: %v", ended, rows[0].Err)
		}
		first, second := rows[0].Mixed[0], rows[0].Mixed[1]
		if first.First == nil || first.First.Verdict() != "vacuous" || first.Verdict() != "valid" || second.First != nil {
			t.Errorf("the first control was %+v, the second %+v", first, second)
		}
	})
}

// A defect is searched with its own scenario until it is found, with the control, and with the
// mixed scenario. A scenario that cannot find the defect is an error.
func TestZoo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := options(t)
		cases := []ZooCase{
			{Mixed: quick(t)},
			zooCase(t, "stale-reads"),
			zooCase(t, "lost-writes"),
			zooCase(t, "stale-reads"),
			{Defect: "deep", Simulate: func() (Simulated, error) {
				return Simulated{Found: true, Runs: 7, What: "log matching", Clean: true}, nil
			}},
		}
		cases[3].Own.Expect = judge.Expect{}
		noControl := zooCase(t, "stale-reads")
		noControl.Control = noControl.Own
		cases = append(cases, noControl)
		var ended []string
		rows := RunZoo(t.Context(), cases, o, ZooPlan{Tries: 2, Mixed: 2, Jobs: 1},
			func(r *ZooRow) { ended = append(ended, r.Case.Defect) })
		if len(ended) != len(cases) || len(rows) != len(cases) {
			t.Fatalf("ended: %v", ended)
		}
		if n, _ := rows[0].MixedFound(); n != 0 || len(rows[0].Mixed) != 2 || rows[0].Err != nil || rows[0].Control != nil {
			t.Errorf("the control of all: %+v", rows[0])
		}
		r := rows[1]
		if r.Err != nil || !r.Found || r.Runs != 1 || !r.ControlHolds() ||
			strings.Join(r.Anomalies, " ") != checker.StaleRead {
			t.Errorf("stale-reads: %+v", r)
		}
		if r.After < 800*time.Millisecond || r.After > 1500*time.Millisecond { // from the election to the heal
			t.Errorf("found after %v", r.After)
		}
		if name := r.Control.Outcome.Dir.Scenario(); !strings.Contains(name, "stale-off") {
			t.Errorf("the control is in %s", name)
		}
		if r := rows[4]; r.Err != nil || !r.Found || r.Runs != 7 || !r.ControlHolds() || len(r.Mixed) != 0 {
			t.Errorf("the simulator found: %+v", r)
		}
		for i, want := range map[int]string{2: "does not switch on the defect lost-writes",
			3: "cannot show the defect stale-reads", 5: "cannot be the control of"} {
			if err := rows[i].Err; err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("row %d: %v, want %q", i, err, want)
			}
		}
	})
}
