package run

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/internal/memory"
)

// lines keeps the lines that a run prints.
type lines struct {
	io.Writer
	text []string
}

func (l *lines) Write(b []byte) (int, error) {
	l.text = append(l.text, string(b))
	return l.Writer.Write(b)
}

func (l *lines) find(text string) int {
	return slices.IndexFunc(l.text, func(line string) bool { return strings.Contains(line, text) })
}

// With StopOnAnomaly, a run reports an anomaly immediately and ends early, with the usual heal,
// final reads, check and report. The final check finds the same anomaly.
func TestRun_StopOnAnomaly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := cutLeader(t, "cluster.options.defects=[stale-reads]", "workload.duration=20s",
			"expect={verdict: invalid, anomalies: [stale-read]}",
			"nemesis=[{at: 1s, for: 15s, partition: [leader, rest]}, {at: 18s, for: 1s, partition: [leader, rest]}]")
		o := inMemory(t)
		shown := &lines{Writer: o.Progress}
		o.Progress, o.StopOnAnomaly = shown, true
		outcome, h := mustRun(t.Context(), t, s, o)
		complete(t, outcome.Dir)
		reported, stopped := shown.find("  ✗ "), shown.find("the run ends early, because of --stop-on-anomaly")
		if reported < 0 || stopped != reported+1 || outcome.Result.Verdict != checker.Invalid {
			t.Fatalf("reported in line %d, stopped in line %d, then %v", reported, stopped, outcome.Result.Verdict)
		}
		if why := outcome.Result.Why; len(why) > 0 || shown.find("did not strike") >= 0 {
			t.Errorf("faults that had no chance to strike are listed: %q", why)
		}
		if f := h.Faults[0]; f.Gone == nil || !*f.Gone || f.End != h.Halted.At() {
			t.Errorf("the partition was not healed at %v: %+v", h.Halted.At(), f)
		}
		same := func(a checker.Anomaly) bool { return strings.Contains(shown.text[reported], " "+a.Key+" = ") }
		if !slices.ContainsFunc(outcome.Result.Anomalies, same) {
			t.Errorf("the final check did not find this: %s%+v", shown.text[reported], outcome.Result.Anomalies)
		}
	})
}

func TestRun_StopAt(t *testing.T) {
	for anomaly, stops := range map[string]bool{checker.StaleRead: true, checker.DuplicateApply: false} {
		virtually(t, anomaly, func(t *testing.T) {
			s := cutLeader(t, "cluster.options.defects=[stale-reads]", "workload.duration=7s",
				"nemesis=[{at: 1s, for: 5s, partition: [leader, rest]}]")
			o := inMemory(t)
			o.StopAt = anomaly
			outcome, h := mustRun(t.Context(), t, s, o)
			if outcome.Result.Verdict != checker.Invalid || (h.Halted != nil) != stops {
				t.Errorf("the run is %v, and was halted by %v", outcome.Result.Verdict, h.Halted)
			}
			if noticed := len(h.Noticed) == 1 && h.Noticed[0].Error == checker.StaleRead; noticed == stops {
				t.Errorf("the history has noticed %+v", h.Noticed)
			}
		})
	}
}

// A run that has ended at its anomaly does not wait for a restarted node to serve again.
func TestRun_StopAt_RestartedNode(t *testing.T) {
	virtually(t, "it refuses", func(t *testing.T) {
		s := cutLeader(t, "cluster.system=plain-memory", "cluster.options.defects=[stale-reads]", "cluster.nodes=5",
			"workload.duration=9s",
			"nemesis=[{at: 1s, for: 100ms, kill: n5}, {at: 3s, for: 5s, partition: [n1, rest]}]")
		o := inMemory(t)
		o.StopAt = checker.StaleRead
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
			time.AfterFunc(2500*time.Millisecond, func() { m.Refuse("n5") })
			return m
		})
		began := time.Now()
		outcome, h := mustRun(t.Context(), t, s, o)
		if h.Halted == nil || !found(outcome.Result, checker.StaleRead) {
			t.Fatalf("the run has found %v, and was halted by %v", outcome.Result.Found(), h.Halted)
		}
		if took := time.Since(began) - h.Halted.At(); took > 2*time.Second {
			t.Errorf("the run went on for %v", took)
		}
	})
}

// The last reads show a loss, and a dead replica would make the run wait for minutes.
func TestRun_StopOnAnomaly_LastReads(t *testing.T) {
	for name, c := range map[string]struct {
		then         memory.Failure
		known        []string
		stale, stuck bool
	}{
		"a new anomaly": {then: memory.ForgetsAll, stale: true},
		"none":          {stuck: true},
		"a known one": {then: memory.ForgetsAll, known: []string{checker.StaleRead, checker.LostWrite},
			stale: true, stuck: true},
	} {
		virtually(t, name, func(t *testing.T) {
			o := inMemory(t)
			var store *memory.Cluster
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { store = m; return m })
			o.StopOnAnomaly, o.Hunt.Known, o.Hunt.Played = true, c.known, func() { store.Break(c.then) }
			s := cutLeader(t, "cluster.nodes=3", "cluster.system=plain-memory", "checks=[linearizable, recovery]",
				"timeouts.failover=300ms", "cluster.options.defects=[deposed-dead]", "workload.clients=6",
				"nemesis=[{at: 1s, for: 1s, partition: [n1, rest]}]")
			outcome, h := mustRun(t.Context(), t, s, o)
			r := outcome.Result
			if found(r, checker.StaleRead) != c.stale || found(r, checker.NoRecovery) != c.stuck ||
				(h.End > time.Minute) != c.stuck {
				t.Errorf("the run has found %v after %v", r.Found(), h.End)
			}
		})
	}
}

func TestAnnouncement(t *testing.T) {
	a := checker.Anomaly{Name: checker.StaleRead, Key: "x", Message: "the whole story"}
	for n, want := range map[int]string{1: a.Message, 3: a.Message,
		4: "stale-read on key x too; see the report for other keys", 5: ""} {
		if got := announcement(a, n); got != want {
			t.Errorf("finding %d: %q, want %q", n, got, want)
		}
	}
}
