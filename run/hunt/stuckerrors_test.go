package hunt

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"schism/checker"
	"schism/internal/logline"
)

// Only the errors of valid runs are harmless, and too many of them say nothing.
func TestHarmless(t *testing.T) {
	h := &hunt{Space: fixed(t), o: options(t, 1)}
	if err := h.load(t.Context(), new(State)); err != nil {
		t.Fatal(err)
	}
	for n, verdict := range []checker.Verdict{checker.Valid, checker.Unknown} {
		file := logline.File(h.runDir(n), "n1")
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte("ERROR in a run that is "+verdict.String()+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		h.judged(n, 0, &checker.Result{Verdict: verdict})
	}
	if got := h.state.causes().Harmless; !slices.Equal(got, []string{"ERROR in a run that is valid"}) {
		t.Errorf("the harmless errors are %q", got)
	}
	if h.state.Harmless = make([]string, mostHarmless+1); h.state.causes().Harmless != nil {
		t.Error("a list that lacks some errors still decides")
	}
}
