package run

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/report"
	"schism/checker/txn"
	"schism/cluster"
	"schism/history"
	"schism/internal/testenv"
	"schism/run/internal/memory"
	"schism/scenario"
	"schism/workload"
)

// gross has the verdict on each gross failure, for each workload and promise. An x is invalid, and
// a dot is valid. Each other letter is a line of excuses. The columns are those of
// grossFailures. With -v, TestGrossFailures prints the table that it got.
const gross = `
append         linearizable                      . x x x x x x x x x x x x x x x x
append         final-reads                       . f x x x x x x x x x x f x x f x
append         sessions                          . s x x x x x x x x x x x x x x x
append         staleness                         . s x x x x x x x x x x x x x x x
broker         delivery                          . . x x x b x x x b x ? b x x x x
counter        linearizable                      . x x x x x x x x x x x x x x x x
counter        eventual                          . s x x x x x x x x x x x x x x x
delete         linearizable                      . x x x x x x x x x x x x x x x x
list-append    read-uncommitted                  . s x x x x x x x x x x x x x x x
list-append    read-committed                    . s x x x x x x x x x x x x x x x
list-append    causal-consistency                . s x x x x x x x x x x x x x x x
list-append    repeatable-read                   . s x x x x x x x x x x x x x x x
list-append    snapshot-isolation                . s x x x x x x x x x x x x x x x
list-append    serializable                      . s x x x x x x x x x x x x x x x
list-append    strong-session-snapshot-isolation . s x x x x x x x x x x x x x x x
list-append    strong-session-serializable       . s x x x x x x x x x x x x x x x
list-append    strong-snapshot-isolation         . x x x x x x x x x x x x x x x x
list-append    strict-serializable               . x x x x x x x x x x x x x x x x
log            offsets                           . . x x x x x x x x x x x x x x x
multi-register linearizable                      . x x x x x x x x x x x x x x x x
mutex          linearizable                      . . x x x x x x x x x x x x x x x
predicate      read-uncommitted                  . s x x x x x x x x x x x x x x x
predicate      read-committed                    . s x x x x x x x x x x x x x x x
predicate      causal-consistency                . s x x x x x x x x x x x x x x x
predicate      repeatable-read                   . s x x x x x x x x x x x x x x x
predicate      snapshot-isolation                . s x x x x x x x x x x x x x x x
predicate      serializable                      . s x x x x x x x x x x x x x x x
predicate      strong-session-snapshot-isolation . s x x x x x x x x x x x x x x x
predicate      strong-session-serializable       . s x x x x x x x x x x x x x x x
predicate      strong-snapshot-isolation         . x x x x x x x x x x x x x x x x
predicate      strict-serializable               . x x x x x x x x x x x x x x x x
queue          linearizable                      . . x x x x x x x x x x x x x x x
register       linearizable                      . x x x x x x x x x x x x x x x x
register       final-reads                       . f f f f x x x x x x x x x x x x
register       one-leader                        . n n n n n n n n n n n n n n n x
register       liveness                          . n n n n n n n n n n n n n n n x
register       recovery                          . n n n n n n n n n n n n n n n x
register       sessions                          . s x x x x x x x x x x x x x x x
register       staleness                         . s o o o x x x x x x x x x x x x
register       ordered-sequential                . s x x x x x x x x x x x x x x x
scan           linearizable                      . x x x x x x x x x x x x x x x x
set            linearizable                      . x x x x x x x x x x x x x x x x
set            eventual                          . s x x x x x x x x x x t x x x x
single-appends read-uncommitted                  . s x x x x x x x x x x x x x x x
single-appends read-committed                    . s x x x x x x x x x x x x x x x
single-appends causal-consistency                . s x x x x x x x x x x x x x x x
single-appends repeatable-read                   . s x x x x x x x x x x x x x x x
single-appends snapshot-isolation                . s x x x x x x x x x x x x x x x
single-appends serializable                      . s x x x x x x x x x x x x x x x
single-appends strong-session-snapshot-isolation . s x x x x x x x x x x x x x x x
single-appends strong-session-serializable       . s x x x x x x x x x x x x x x x
single-appends strong-snapshot-isolation         . x x x x x x x x x x x x x x x x
single-appends strict-serializable               . x x x x x x x x x x x x x x x x
watch          offsets                           . . x x x x x x x x x x x x x x x
`

// excuses say why a promise allows a failure, and what a valid result then says is not covered.
var excuses = map[string]struct{ why, says string }{
	"s": {"reads may be stale, and these catch up", "stale reads"},
	"o": {"later writes replace the lost ones, and until then reads only look stale", "a later one has replaced"},
	"t": {"a second add does not change a set", "took effect twice"},
	"b": {"a broker may deliver a message twice, late, and at any node", "come twice"},
	"f": {"final-reads only judges what the nodes hold at the end", "wrong answers"},
	"n": {"the check promises nothing about data", "lost or wrong data"},
	"?": {"unknown: the same messages come for ever, which may be the fault of the client", ""},
}

// grossFailure is a column. It begins in the middle of the workload, or after its last operation.
type grossFailure struct {
	memory.Failure
	atEnd bool
}

var grossFailures = []grossFailure{
	{}, {memory.Lags, true}, // the control, and reads that catch up after grossLag
	{memory.ForgetsAll, false}, {memory.ForgetsNewest, false}, {memory.ForgetsKey, false}, {memory.NodeForgets, false},
	{memory.ForgetsAll, true}, {memory.ForgetsNewest, true}, {memory.ForgetsKey, true}, {memory.NodeForgets, true},
	{memory.OldValues, false}, {memory.NodeOldValues, false},
	{memory.AppliesTwice, false}, {memory.AppliesRefused, false}, {memory.WrongKey, false}, {memory.Invents, false},
	{memory.StopsServing, false},
}

var grossLag = map[memory.Failure]time.Duration{memory.Lags: 20 * time.Second}

// grossRow is a workload with an isolation level or with one check.
type grossRow struct{ workload, promise string }

// grossRows returns a row for each promise that a scenario can name for each workload. The checks
// that do not depend on the model get registers, and final-reads also gets lists.
func grossRows() (rows []grossRow) {
	for _, w := range workload.Kinds() {
		model, _ := judge.FindModel(w.Model)
		for _, c := range judge.Checks() {
			switch {
			case c.Name == judge.Isolation && model.At != nil:
				for _, level := range txn.IsolationNames() {
					rows = append(rows, grossRow{w.Name, level})
				}
			case slices.Contains(c.Models, w.Model), c.Models == nil && w.Name == "register",
				c.Name == "final-reads" && w.Name == "append":
				rows = append(rows, grossRow{w.Name, c.Name})
			}
		}
	}
	return rows
}

// scenario uses a black box, unless the check needs more.
func (r grossRow) scenario(t *testing.T, f grossFailure) *scenario.Scenario {
	system, checks, level := "plain-memory", []string{r.promise}, ""
	if slices.Contains(txn.IsolationNames(), r.promise) {
		checks, level = []string{judge.Isolation}, "isolation: "+r.promise
	}
	if r.promise == "final-reads" || r.promise == "one-leader" {
		system = "memory"
	}
	if f.Failure == memory.StopsServing && r.promise != "recovery" {
		checks = append(checks, "recovery")
	}
	s, err := scenario.Parse("gross.yaml", fmt.Appendf(nil, `
name: gross
seed: 4
cluster: {runtime: process, system: %s, nodes: 3}
workload: {name: %s, clients: 3, rate: 100/s, keys: 3, duration: 1s}
checks: [%s]
%s`, system, r.workload, strings.Join(checks, ", "), level))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// sameRun returns the first row whose runs do the same. A level only decides whether a run waits
// for stale reads.
func (r grossRow) sameRun() grossRow {
	if level, err := txn.ParseIsolation(r.promise); err == nil {
		r.promise = string(txn.ReadUncommitted)
		if level.Level().Order == txn.RealTime {
			r.promise = string(txn.StrongSnapshot)
		}
	}
	return r
}

// run runs a scenario in virtual time. Unless lag is 0, the failure ends that long after the
// workload.
func (f grossFailure) run(t *testing.T, s *scenario.Scenario, lag time.Duration) (o *Outcome, h *history.History) {
	synctest.Test(t, func(t *testing.T) {
		options := inMemory(t)
		options.Progress = nil
		var store *memory.Cluster
		after := func(d time.Duration, next memory.Failure) {
			timer := time.AfterFunc(d, func() { store.Break(next) })
			t.Cleanup(func() { timer.Stop() })
		}
		changeCluster(&options, func(c *memory.Cluster, spec cluster.Spec) cluster.Cluster {
			for _, node := range spec.Nodes {
				os.Remove(history.RunDir(spec.Dir).NodeLog(node)) // watching the logs would take most of the test's time
			}
			if store = c; !f.atEnd {
				after(505*time.Millisecond, f.Failure)
			}
			if !f.atEnd && strings.HasPrefix(string(f.Failure), "forgets") {
				after(605*time.Millisecond, f.Failure) // a register may be written again before any read
				after(705*time.Millisecond, f.Failure)
			}
			return c
		})
		options.Finishing = func() func() {
			if f.atEnd {
				store.Break(f.Failure)
			}
			if lag > 0 {
				after(lag, "")
			}
			return func() {}
		}
		o, h = mustRun(t.Context(), t, s, options)
		wantUncoveredInFiles(t, o)
	})
	return o, h
}

func TestGrossFailures(t *testing.T) {
	testenv.Unraced(t, "makes its hundreds of runs take minutes")
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	defer func() { writePage = report.Write }()
	writePage = func(w io.Writer, in report.Input) error {
		if in.Result.Verdict == checker.Invalid {
			return nil // drawing the anomalies takes longer than the runs
		}
		return report.Write(w, in)
	}
	want := make(map[grossRow][]string)
	for line := range strings.Lines(strings.TrimSpace(gross)) {
		words := strings.Fields(line)
		want[grossRow{words[0], words[1]}] = words[2:]
	}
	var table strings.Builder
	histories := make(map[grossFailure]*history.History) // of the last row that was run
	for _, row := range grossRows() {
		cells := want[row]
		if len(cells) != len(grossFailures) {
			t.Errorf("the table has no complete row for %v", row)
			cells = make([]string, len(grossFailures))
		}
		fmt.Fprintf(&table, "\n%-14s %-33s", row.workload, row.promise)
		for i, f := range grossFailures {
			var result *checker.Result
			if s := row.scenario(t, f); row == row.sameRun() {
				var outcome *Outcome
				outcome, histories[f] = f.run(t, s, grossLag[f.Failure])
				result = outcome.Result
			} else {
				result = judge.Judge(t.Context(), histories[f], s.Plan())
			}
			got := cellOf(result, cells[i])
			if got != cells[i] && cells[i] != "" {
				t.Errorf("%v, %v: got %s, want %s: %v %v %q %q", row, f, got, cells[i], result.Verdict, result.Found(),
					result.Why, result.Basis.Uncovered)
			}
			if got == "." && f.Failure != "" && f.Failure != memory.Lags {
				t.Errorf("%v, %v: valid without an excuse", row, f)
			}
			table.WriteString(" " + got)
		}
		delete(want, row)
	}
	if t.Log(table.String()); len(want) > 0 {
		t.Errorf("schism has no such promises: %v", want)
	}
}

// cellOf returns the cell for a result. That is an excuse only if the result says what it must.
func cellOf(r *checker.Result, excuse string) string {
	says := excuses[excuse].says
	if r.Verdict == checker.Valid && says != "" && strings.Contains(strings.Join(r.Basis.Sentences(), " "), says) {
		return excuse
	}
	return cmp.Or(map[checker.Verdict]string{checker.Valid: ".", checker.Invalid: "x", checker.Unknown: "?"}[r.Verdict],
		r.Verdict.String())
}

// wantUncoveredInFiles wants the result and the report to say what a valid run does not cover.
func wantUncoveredInFiles(t *testing.T, o *Outcome) {
	t.Helper()
	if o.Result.Verdict != checker.Valid {
		return
	}
	for _, path := range []string{o.Dir.Result(), o.Dir.Report()} {
		text, err := os.ReadFile(path)
		for _, sentence := range o.Result.Basis.Uncovered {
			if !strings.Contains(string(text), sentence) {
				t.Errorf("%s lacks %q (%v)", path, sentence, err)
			}
		}
	}
}

// A replica may lag for longer than a run waits for anything else.
func TestRun_SlowReplica(t *testing.T) {
	all, one := grossFailure{memory.Lags, true}, grossFailure{memory.NodeOldValues, false}
	for row, f := range map[grossRow]grossFailure{
		{"list-append", "serializable"}: all, {"register", "sessions"}: all, {"set", "eventual"}: all,
		{"register", "staleness"}: one, {"log", "offsets"}: one, {"watch", "offsets"}: one,
	} {
		outcome, _ := f.run(t, row.scenario(t, f), 100*time.Second)
		wantVerdict(t, outcome.Result, checker.Valid, "")
	}
}

// The wait for stale reads would add nothing to a run that has what it expects.
func TestRun_ExpectedAnomalyEndsTheWait(t *testing.T) {
	f := grossFailure{memory.OldValues, false}
	for _, expected := range []string{checker.ReadYourWrites, checker.LostWrite} {
		s := grossRow{"register", "sessions"}.scenario(t, f)
		s.Expect.Verdict, s.Expect.Anomalies = checker.Invalid, []string{expected}
		outcome, h := f.run(t, s, 0)
		if waited := h.End > time.Minute; !found(outcome.Result, expected) || waited != (expected == checker.LostWrite) {
			t.Errorf("expecting %s, it found %v after %v", expected, outcome.Result.Found(), h.End)
		}
	}
}

// Nodes that show their states must still serve clients, also without the check recovery.
func TestRun_StatesWithoutService(t *testing.T) {
	s := grossRow{"register", "final-reads"}.scenario(t, grossFailure{})
	outcome, _ := grossFailure{memory.StopsServing, true}.run(t, s, 0)
	if r := outcome.Result; !found(r, checker.NoRecovery) {
		t.Errorf("%v with %v: %q", r.Verdict, r.Found(), r.Why)
	}
}

// An incident does not hide the loss of a broker whose clients have waited for the messages.
func TestRun_BrokerLossAfterIncident(t *testing.T) {
	f := grossFailure{memory.ForgetsAll, true}
	s := grossRow{"broker", "delivery"}.scenario(t, f)
	_, h := f.run(t, s, 0)
	h.FinalLooks, h.Incidents = nil, []string{"n1 exited"} // a system that shows its state has no such looks
	if r := judge.Judge(t.Context(), h, s.Plan()); !found(r, checker.LostWrite) {
		t.Errorf("%v with %v: %q", r.Verdict, r.Found(), r.Why)
	}
}
