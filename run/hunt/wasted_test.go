package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/scenario"
)

// The first runs of a hunt prove nothing, for three causes. It keeps one of each, and has tested
// little as long as they are more than a third.
func TestHunt_TestedLittle(t *testing.T) {
	const wasted = 8
	outage := &checker.Result{Verdict: checker.Vacuous, Worth: []checker.Worth{{Code: history.CodeWaited}},
		Notes: []checker.Note{{Kind: checker.NoteOutage, Text: "Outage: no write succeeded for 30 s."}}}
	starved := &checker.Result{Verdict: checker.Vacuous, Stats: checker.Stats{OK: 1},
		Worth: []checker.Worth{{Code: checker.CodeNoSuccess}}}
	in := fixed(t)
	for runs, little := range map[int]bool{3*wasted - 1: true, 3 * wasted: false} {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		h, said := &hunt{Space: in, o: options(t, 1)}, ""
		h.o.Say = func(format string, args ...any) { said += fmt.Sprintf(format+"\n", args...) }
		h.play = func(_ context.Context, _ *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			n, _ := strconv.Atoi(filepath.Base(dir))
			switch err := os.MkdirAll(dir, 0o755); {
			case n == 1 || err != nil:
				return nil, errors.Join(errors.New("n2 is not ready"), err)
			case n == 2:
				return starved, nil
			case n <= wasted:
				return outage, nil
			case n > runs:
				stop()
			}
			return &checker.Result{Verdict: checker.Valid, Notes: outage.Notes}, nil
		}
		if err := h.run(ctx, &State{For: 1 << 50, Seed: 1}); err != nil {
			t.Fatal(err)
		}
		state, err := LoadState(h.o.Dir)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Count(said, "is valid, but note: Outage") != 1 {
			t.Errorf("the hunt must repeat the note of its valid runs once:\n%s", said)
		}
		if state.TestedLittle() != little {
			t.Errorf("after %s, tested little: %t", state.Counts(), !little)
		}
		for _, says := range []string{"8 of 23 runs proved nothing", "in 6 runs: the system stopped serving",
			"In runs/8: Outage: no write", "What to change: If it should have served, set timeouts.failover"} {
			if strings.Contains(state.Doubt(), says) != little {
				t.Errorf("%q in the doubt: %t\n%s", says, !little, state.Doubt())
			}
		}
		const names = "In 6 vacuous runs, the system stopped serving. That may hide a bug: read runs/8/"
		if strings.Contains(state.Doubt(), names) == little {
			t.Errorf("the doubt must name the waits once: %s", state.Doubt())
		}
		for n, kept := range map[int]bool{1: true, 2: true, 3: false, wasted: true} {
			if exists(h.runDir(n)) != kept {
				t.Errorf("run %d is kept: %t", n, !kept)
			}
		}
	}
}

// A system that never completes a change may be stuck in an earlier one.
func TestDoubtOfWaits_Change(t *testing.T) {
	s := &scenario.Scenario{Nemesis: nemesis.Schedule{{Steps: make([]nemesis.Step, 1)}}}
	for fault, named := range map[string]bool{"add": true, "kill": false} {
		s.Nemesis[0].Steps[0].Fault, _ = nemesis.ParseFault(fault + ": one")
		state := &State{Verdicts: map[string]int{"valid": 9, "vacuous": 1}}
		state.noteWaste(7, s, &checker.Result{Verdict: checker.Vacuous, Worth: []checker.Worth{{Fault: fault}}}, nil)
		if got := state.doubtOfWaits(); strings.Contains(got, "had no outcome. That may hide a bug: read runs/7") != named {
			t.Errorf("after %s, the doubt is %q", fault, got)
		}
	}
}
