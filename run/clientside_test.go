package run

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// TestRun_ClientLinks cuts the clients off from a real node, which schism itself still reaches.
func TestRun_ClientLinks(t *testing.T) {
	t.Parallel()
	s, err := scenario.Parse("late.yaml", []byte(`
name: late-request
cluster: {nodes: 1}
workload: {name: append, clients: 2, rate: 20/s, keys: 1, duration: 2m, stop: after-faults, timeout: 30s}
nemesis:
  - sequence:
      - {wait: 500ms}
      - cut: clients->leader
        meanwhile: [{ask: {f: append, key: x, at: leader, timeout: 1s, name: late}}]
      - ask: {f: append, key: x, at: leader, expect: ok}
      - ask: {f: read, key: x, at: leader, expect: ok}
require: {answers: {late: info}}
`))
	if err != nil {
		t.Fatal(err)
	}
	outcome, h := mustRun(t.Context(), t, s, options(t, "process"))
	wantVerdict(t, outcome.Result, checker.Valid, "")
	cut := h.Faults[0].Resolved()
	if !slices.Equal(cut.Clients, []string{"n1"}) || !slices.Equal(cut.Cut, [][2]string{{history.Clients, "n1"}}) {
		t.Errorf("the history has the cut as %+v", cut)
	}
	again(t, outcome)
}
