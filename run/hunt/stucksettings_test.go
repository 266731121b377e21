package hunt

import (
	"math/rand/v2"
	"strings"
	"testing"

	"schism/checker"
	"schism/run/hunt/internal/draw"
)

func TestStuckSettings(t *testing.T) {
	const path, groups = "cluster.options.snapshot-entries", 40
	system := buggy(on(checker.NoRecovery, "kill"))
	h, random := seenIn(t, system, "{kill: n1, for: 1s}"), rand.New(rand.NewPCG(1, 2))
	see(t, h, system, "{kill: n2, for: 1s}")
	h.Space = surveyed(t, store)
	for name, c := range map[string]struct {
		bad, good int // stuck runs of ten
		blamed    bool
	}{"one value": {5, 1, true}, "both values": {6, 3, false}, "chance": {3, 0, false}} {
		h.state.Learned.Stuck = nil
		for i := range 10 {
			h.state.Learned.Stuck.add(map[string]string{path: "1"}, i < c.bad)
			h.state.Learned.Stuck.add(map[string]string{path: "1000"}, i < c.good)
		}
		runs, avoided := make(map[string]int), make(map[string]int)
		for n := 1; n <= groups*draw.GroupSize; n += draw.GroupSize {
			value := h.Choice(h.state.Seed, n)[path]
			if avoided[value] += len(h.avoided(n, random)); !h.shuns(n) {
				runs[value]++
			} else if one, _, err := h.drawRun(n + 1); err != nil || one.Scenario != nil {
				t.Errorf("%s: run %d is not left out with its group: %v", name, n+1, err)
			}
		}
		if runs["1000"] != groups/2 || runs["1"] == 0 || (runs["1"] < groups/4) != c.blamed {
			t.Errorf("%s: the values have these runs: %v", name, runs)
		}
		if avoided["1"] == 0 || (avoided["1000"] == 0) != c.blamed {
			t.Errorf("%s: the values avoid so many faults: %v", name, avoided)
		}
		if doubt := h.state.Doubt(); strings.Contains(doubt, path+"=1.") != c.blamed {
			t.Errorf("%s: the doubt is %q", name, doubt)
		}
	}
}
