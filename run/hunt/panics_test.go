package hunt

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenario"
)

// Runs 2 to 4 have one kind of panic, and run 5 has another. Many valid runs follow.
func TestHunt_SurvivedPanics(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	h, said := &hunt{Space: fixed(t), o: options(t, 1)}, ""
	h.o.Say = func(format string, args ...any) { said += fmt.Sprintf(format+"\n", args...) }
	h.play = func(_ context.Context, _ *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
		n, _ := strconv.Atoi(filepath.Base(dir))
		r := &checker.Result{Verdict: checker.Valid}
		if kind := map[int]string{2: "gap", 3: "gap", 4: "gap", 5: "nil map"}[n]; kind != "" {
			r.Notes = []checker.Note{{Kind: checker.NotePanic, Text: "Panic: " + kind, Panic: kind}}
		} else if n > 2*lastRuns {
			stop()
		}
		return r, os.MkdirAll(dir, 0o755)
	}
	if err := h.run(ctx, &State{For: 1 << 50, Seed: 1}); err != nil {
		t.Fatal(err)
	}
	state, err := LoadState(h.o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Count(said, "Panic: gap") != 1 || !strings.Contains(said, "run 5: Panic: nil map") {
		t.Errorf("the hunt must quote each kind once:\n%s", said)
	}
	if want := "run 2 (3 runs in all), run 5 (1 run in all)"; !strings.Contains(state.Doubt(), want) {
		t.Errorf("the doubt %q lacks %q", state.Doubt(), want)
	}
	if !exists(h.runDir(2)) || exists(h.runDir(3)) || !exists(h.runDir(5)) || state.ExitStatus() != 0 {
		t.Errorf("want the exit status 0, and a run of each kind; got %d", state.ExitStatus())
	}
}
