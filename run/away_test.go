package run

import (
	"os"
	"strings"
	"testing"

	"schism/history"
)

// A suite and a hunt do not show what the pod prints, so the error must have the reason.
func TestJudgeFetched_NoHistory(t *testing.T) {
	dir := history.RunDir(t.TempDir())
	if err := os.WriteFile(dir.Log(), []byte("runtime kubernetes\n"+runFailed+": n3 has no image\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := judgeFetched(t.Context(), dir); err == nil || !strings.Contains(err.Error(), ": n3 has no image\n") {
		t.Errorf("the error is %v", err)
	}
}
