package hunt

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/run/hunt/internal/draw"
)

// Valid runs with other faults do not hide that partitions miss the nodes, also after a resume.
func TestHunt_Bypassed(t *testing.T) {
	h := &hunt{Space: new(draw.Space), o: Options{Dir: t.TempDir(), Say: t.Logf},
		state: &State{Format: format, Verdicts: make(map[string]int)}}
	h.judged(1, 0, &checker.Result{Verdict: checker.Valid})
	if doubt := h.state.Doubt(); doubt != "" {
		t.Fatal(doubt)
	}
	h.judged(2, 0, &checker.Result{Verdict: checker.Vacuous, Worth: []checker.Worth{
		{Code: history.CodeBypassed, Bypass: "n1 talks to n2 directly"},
	}})
	h.judged(3, 0, &checker.Result{Verdict: checker.Valid})
	state, err := LoadState(h.o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if doubt := state.Doubt(); !strings.Contains(doubt, "(run 2: n1 talks to n2 directly)") {
		t.Errorf("the doubt is %q", doubt)
	}
}
