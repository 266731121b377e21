package hunt

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/run/hunt/internal/shrink"
)

func TestNarrow(t *testing.T) {
	const atOnce = shrink.AtOnce
	f := &Finding{Rejected: []Attempt{{What: atOnce + "a; b; c"}, {What: atOnce + "a; d"}}}
	f.narrow(Attempt{What: "a"})
	for what, want := range map[string]bool{atOnce + "b; c": true, "b": false, "d": true, atOnce + "d; e": true} {
		if slices.ContainsFunc(f.Rejected, Attempt{What: what}.includes) != want {
			t.Errorf("%q is known to fail: %t", what, !want)
		}
	}
}

// Runs in which a node crashes with another error do not count, so the comment must not claim them.
func TestWrite_Crash(t *testing.T) {
	h := seenIn(t, play)
	now, err := compact([]byte("name: crash"))
	if err != nil {
		t.Fatal(err)
	}
	for words, want := range map[string]string{
		"panic: no log":   "# 7 of 10 runs of this file found crashed-node with this error.\n",
		"became follower": "# 7 of 10 runs of this file found crashed-node.\n",
	} {
		f := &Finding{Name: "crashed-node-1", Anomalies: []string{checker.CrashedNode}, Runs: []int{1}, Failed: 7, Of: 10,
			LastWords: []string{words}}
		if err := h.findings().write(f, now); err != nil {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(h.findings().file(f)); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("the file is %q, want the line %q; error: %v", text, want, err)
		}
	}
}

// Steps keep their names as long as the faults shrink. The user gets only those that are used.
func TestWrite_Names(t *testing.T) {
	h := seenIn(t, buggy(on("lost-write", "kill", "power-loss")),
		"{pause: n2, name: a-1, meanwhile: [{power-loss: n1, name: b-1, for: 1s}]}")
	f := h.state.Findings[0]
	for !f.Examined {
		early := f.Stage == shrinkingFaults
		if err := h.examiner.step(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(h.findings().file(f))
		if named := strings.Contains(string(text), "name: b-1"); err != nil || early && !named || f.Examined && named {
			t.Fatalf("in stage %d, the file is\n%s\nerror: %v", f.Stage, text, err)
		}
	}
	if got := faultsIn(t, h.findings().file(f)); !slices.Equal(got, []string{"kill"}) {
		t.Errorf("the scenario has %v, want one kill", got)
	}
}

// A change that removes the cause costs few runs. They still count after the hunt has timed a
// slower cluster, which changes the limits in the scenario.
func TestAsOften_Misses(t *testing.T) {
	for share, want := range map[float64]int{1: 2, 0.75: 2, 0.5: 4, 0.3: 7} {
		h := seenIn(t, buggy(on("lost-write", "kill")), "{kill: n1, for: 1s}")
		f := h.state.Findings[0]
		f.Share = share
		h.mu.Lock()
		for _, h.state.Learned.Startup = range []time.Duration{time.Second, 10 * time.Second} {
			s, err := h.Parse("workload.stop=after-faults", "workload.duration=1h", "nemesis=[{at: 1s, for: 1s, pause: n1}]")
			if err != nil {
				t.Fatal(err)
			}
			next, count, err := h.examiner.asOften(t.Context(), f, shrink.Change{Scenario: s}, 0)
			if err != nil || next != nil || count.runs != want || len(f.tallies) != 1 {
				t.Errorf("with a share of %v: %d runs in %d series, want %d in one; error: %v", share, count.runs,
					len(f.tallies), want, err)
			}
		}
	}
}
