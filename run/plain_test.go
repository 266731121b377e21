package run

import (
	"testing"

	"schism/checker"
)

// A system that implements only what is required is tested like any other: schism cannot see who
// leads, or the state of a node. Each key is read at the end of the run.
func TestRun_SystemWithoutAbilities(t *testing.T) {
	// The cut outlasts the election by far, so that n1 misses many writes.
	const cut = "nemesis=[{at: 1s, for: 1900ms, partition: [n1, rest]}]"
	for name, c := range map[string]struct {
		defects, nemesis string
		want             checker.Verdict
	}{
		"valid":       {"[]", cut, checker.Valid},
		"stale reads": {"[stale-reads]", cut, checker.Invalid},
		// All nodes are down until the clients have stopped, so only the final reads can show the loss.
		// The loss counts as a stale read, because it is unknown whether a node still has the writes.
		"lost writes": {"[lost-writes]", "nemesis=[{at: 2s, for: 1s, kill: all}]", checker.Invalid},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, "cluster.system=plain-memory", "cluster.options.defects="+c.defects, c.nemesis)
			o := inMemory(t)
			o.StopOnAnomaly = true
			outcome, h := mustRun(t.Context(), t, s, o)
			again(t, outcome)
			if looks := h.FinalLooks; looks == nil || looks.Read != 3 || looks.Keys != 3 {
				t.Errorf("the run ended with %+v, want a look at each of 3 keys", looks)
			}
			if len(h.Roles)+len(h.FinalReads) > 0 {
				t.Errorf("%d roles and %d final reads for a system that reports neither", len(h.Roles), len(h.FinalReads))
			}
			if r := outcome.Result; r.Verdict != c.want || found(r, checker.StaleRead) != (c.want == checker.Invalid) {
				t.Errorf("%v with %v: %v", r.Verdict, r.Found(), r.Why)
			}
		})
	}
}
