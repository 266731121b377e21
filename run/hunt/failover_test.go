package hunt

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster/process"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
)

// The first run shows how the system fails over, and later runs use that. An election of the store
// in memory takes 300 ms.
func TestHunt_TimesFailovers(t *testing.T) {
	for name, c := range map[string]struct {
		system, defects string
		failsOver       bool
	}{
		"it says who leads":      {"memory", "", true},
		"followers forward":      {"plain-memory", "", true},
		"only the leader serves": {"plain-memory", "leader-only", true},
		"no failover":            {"plain-memory", "no-failover", false},
	} {
		t.Run(name, func(t *testing.T) {
			in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Text: fmt.Appendf(nil, `
name: store
cluster: {runtime: process, system: %s, nodes: 3, options: {defects: [%s]}}
workload: {name: register, mix: {write: 1}, clients: 3, rate: 40/s}
`, c.system, c.defects),
				Without: allBut("kill")})
			if err != nil {
				t.Fatal(err)
			}
			h, state := &hunt{Space: in, o: options(t, 1)}, &State{For: time.Minute, Seed: 1}
			h.play, h.o.Run.Binary, h.o.Run.Start = h.playWhole, "unused", memory.Start
			synctest.Test(t, func(t *testing.T) { until(t, h, state, func(s State) bool { return s.Learned.Leader.Known }) })
			got := state.Learned.Leader
			timed := 300*time.Millisecond <= got.Failover && got.Failover < 600*time.Millisecond
			if !got.Leads || timed != c.failsOver || got.Forwards != (c.defects == "") || len(state.Findings) > 0 {
				t.Fatalf("the hunt has learned %+v from %s", got, state.Counts())
			}
			var later string
			for n := range 10 {
				s, err := h.choose(t.Context(), 2+n)
				if err != nil || s.Recipe.Name == draw.Failovers {
					t.Fatalf("run %d times failovers again, or has the error %v", 2+n, err)
				}
				s.Nemesis.Each(func(step *nemesis.Step) { later += step.String() + "\n" })
			}
			if !strings.Contains(later, "kill: leader") || strings.Contains(later, "leader changed") != c.failsOver {
				t.Errorf("later runs have the steps\n%s", later)
			}
		})
	}
}
