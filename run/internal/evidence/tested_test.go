package evidence

import (
	"testing"

	"schism/cluster"
	"schism/history"
)

func TestRuns_StatedName(t *testing.T) {
	p := cluster.Program{System: "mydb", Version: "1.10", Binary: "/none/node.sh"}
	got := Runs(t.Context(), nil, "n1", p, history.RunDir(t.TempDir()), 0).String()
	if want := "n1: mydb (node.sh), 1.10"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
