package hunt

import (
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

func TestIgnore_Supervises(t *testing.T) {
	for ignore, want := range map[string]bool{checker.CrashedNode: true, checker.StaleRead: false} {
		h := &hunt{Space: fixed(t), o: options(t, 1)}
		if err := h.load(t.Context(), &State{Seed: 1, Ignore: []string{ignore}}); err != nil {
			t.Fatal(err)
		}
		one, err := h.choose(t.Context(), 1)
		if err != nil || one.Cluster.Supervise != want {
			t.Errorf("with --ignore %s, supervise is not %v: %v", ignore, want, err)
		}
	}
}

func TestIgnore_UndecidedRuns(t *testing.T) {
	exits, halt := []history.Exit{{Node: "n1", Status: "exit status 2", Words: "panic: no log"}}, &history.Event{}
	later := []history.Operation{{F: history.Write, Input: history.Int(1), CallTime: time.Second}}
	for name, c := range map[string]struct {
		ignore string
		past   history.History
		want   checker.Verdict
	}{
		"a node crashes at each start": {checker.CrashedNode,
			history.History{Exits: exits, Operations: later, Halted: halt}, checker.Invalid},
		"a node crashes at the end": {checker.CrashedNode, history.History{Exits: exits}, checker.Invalid},
		"a node has come back": {checker.CrashedNode,
			history.History{Exits: exits, Operations: later}, checker.Unknown},
		"no node has crashed": {checker.CrashedNode, history.History{Halted: halt}, checker.Unknown},
		"crashes count":       {checker.StaleRead, history.History{Exits: exits, Halted: halt}, checker.Unknown},
	} {
		state := &State{Ignore: []string{c.ignore}}
		r := state.withIgnoredCrash(t.Context(), &checker.Result{Verdict: checker.Unknown}, &c.past)
		if r.Verdict != c.want || len(state.news(r)) > 0 {
			t.Errorf("%s: the run is %v with %v, want %v", name, r.Verdict, state.news(r), c.want)
		}
	}
}
