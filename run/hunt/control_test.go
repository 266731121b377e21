package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

// A scenario that still has the cause of a rare anomaly is no control, although it is mostly valid.
func TestControl_RareAnomaly(t *testing.T) {
	now, err := compact([]byte(`
name: rare
workload: {duration: 1m}
nemesis: [{at: 1s, sequence: [{pause: one, for: 1s}, {kill: one, for: 1s}]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	for _, cause := range faults(now.Scenario) {
		chances := 0
		play := func(ctx context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			r, err := play(ctx, s, dir, nil)
			if slices.Contains(faults(s), cause) {
				if chances++; chances%10 == 0 {
					r = &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "lost-write"}}}
				}
			}
			return r, err
		}
		f := &Finding{Name: "lost-write-1", Anomalies: []string{"lost-write"}, Runs: []int{1}, Stage: counting,
			Needs: causes.Effects(cause)}
		h := seenIn(t, play)
		h.state.Findings = []*Finding{f}
		h.mu.Lock()
		if err := errors.Join(h.examiner.count(t.Context(), f, now), h.examiner.control(t.Context(), f, now)); err != nil {
			t.Fatal(err)
		}
		if got := faultsIn(t, h.findings().controlFile(f)); len(got) != 1 || got[0] == cause {
			t.Errorf("the control has %v, want all faults but %s", got, cause)
		}
		if got := faultsIn(t, history.RunDir(h.path(f.Name)).Scenario()); !slices.Equal(got, faults(now.Scenario)) {
			t.Errorf("the run of the finding has %v, want %v", got, faults(now.Scenario))
		}
	}
}

// Valid runs prove nothing if the scenario of the finding is almost always valid too.
func TestControl_TooRare(t *testing.T) {
	now, err := compact([]byte("name: rare\nworkload: {duration: 1m}\nnemesis: [{at: 1s, kill: one, for: 1s}]"))
	if err != nil {
		t.Fatal(err)
	}
	for failed, want := range map[int]string{0: "", 2: "", 3: "without faults"} {
		f := &Finding{Name: "lost-write-1", Anomalies: []string{"lost-write"}, Runs: []int{1}, Failed: failed, Of: 30,
			Stage: controlling}
		h := seenIn(t, play)
		h.mu.Lock()
		if err := h.examiner.control(t.Context(), f, now); err != nil {
			t.Fatal(err)
		}
		if !f.Examined || f.Control != want || exists(h.findings().controlFile(f)) != (want != "") {
			t.Errorf("after %d of 30 runs failed, the finding is %+v, want the control %q", failed, f, want)
		}
	}
}

// The hunt says what has spoiled the control, which may be another bug.
func TestControl_Spoiled(t *testing.T) {
	now, err := compact([]byte("name: spoiled\nworkload: {duration: 1m}\nnemesis: [{at: 1s, kill: one, for: 1s}]"))
	if err != nil {
		t.Fatal(err)
	}
	h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
		r, err := play(ctx, s, dir, nil)
		r.Verdict, r.Anomalies = checker.Invalid, []checker.Anomaly{{Name: checker.CrashedNode, Message: "n2 exited"}}
		return r, err
	})
	f := &Finding{Name: "lost-write-1", Anomalies: []string{"lost-write"}, Runs: []int{1}, Failed: 3, Of: 3,
		Stage: controlling}
	var said string
	h.o.Say = func(format string, args ...any) { said += fmt.Sprintf(format, args...) }
	h.mu.Lock()
	if err := h.examiner.control(t.Context(), f, now); err != nil || !strings.Contains(said, "last attempt: n2 exited") {
		t.Errorf("the hunt says %q; error: %v", said, err)
	}
}

func faultsIn(t *testing.T, file string) []string {
	t.Helper()
	s, err := scenario.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return faults(s)
}

func compact(text []byte) (*shrink.Candidate, error) {
	s, err := scenario.Parse("", text)
	if err != nil {
		return nil, err
	}
	return shrink.Brief(s)
}

// Without the pause, one run of the shrinking proves nothing. So the control lacks the kill.
func TestControl_CleanFirst(t *testing.T) {
	var alone atomic.Int64
	system := atEnd(func(kinds []string) bool { return len(kinds) == 2 })
	h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		r, err := system(ctx, s, dir, on)
		if slices.Equal(faults(s), []string{"kill"}) && alone.Add(1) == 1 {
			r.Verdict = checker.Vacuous
		}
		return r, err
	}, "{pause: n1, meanwhile: [{kill: n2, for: 1s}]}")
	err := h.examiner.examineAll(t.Context())
	if got := h.state.Findings[0].Control; err != nil || got != "without kill: n2" {
		t.Errorf("the control is %q; error: %v", got, err)
	}
}

// Any run may have a write twice, or a stale read. That is a finding of its own, and the loss still
// gets a control.
func TestControl_BesideUnavoidable(t *testing.T) {
	for always, want := range map[string][]string{
		checker.DuplicateApply: {checker.DuplicateApply},
		checker.StaleRead:      {checker.NonLinearizable, checker.Reordered, checker.StaleRead},
	} {
		system := buggy(on("lost-write", "kill"))
		h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			r, err := system(ctx, s, dir, on)
			if r.Verdict == checker.Valid {
				r.Verdict, r.Anomalies = checker.Invalid, []checker.Anomaly{{Name: always}}
				r.AsExpected = slices.Contains(s.Expect.Allow, always)
			}
			return r, err
		}, "{kill: n2, for: 1s}", "{wait: 1s}")
		if err := h.examiner.examineAll(t.Context()); err != nil || len(h.state.Findings) != 2 {
			t.Fatalf("the findings are %v; error: %v", described(h.state), err)
		}
		loss, other := h.state.Findings[0], h.state.Findings[1]
		s, err := scenario.Load(h.findings().controlFile(loss))
		if err != nil || !slices.Equal(s.Expect.Allow, want) || other.Control != "" ||
			!strings.HasSuffix(loss.Often(), "apart from "+checker.ShowList(want)+".") {
			t.Errorf("%s The other control is %q; error: %v", loss.Often(), other.Control, err)
		}
	}
}

// The user's next run of a control may have a duplicate, even if none of the hunt's runs of it had.
func TestControl_AllowsRareDuplicates(t *testing.T) {
	h := seenIn(t, buggy(on("lost-write", "kill"), on(checker.DuplicateApply, "pause")),
		"{kill: n2, for: 1s}", "{pause: n2, for: 1s}")
	if err := h.examiner.examineAll(t.Context()); err != nil || len(h.state.Findings) != 2 {
		t.Fatalf("the findings are %v; error: %v", described(h.state), err)
	}
	for i, want := range [][]string{{checker.DuplicateApply}, nil} {
		s, err := scenario.Load(h.findings().controlFile(h.state.Findings[i]))
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(s.Expect.Allow, want) {
			t.Errorf("the control of %s allows %v, want %v", h.state.Findings[i].Name, s.Expect.Allow, want)
		}
	}
}
