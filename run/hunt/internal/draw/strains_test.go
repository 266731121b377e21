package draw

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
)

// A delay excuses an outage only for a while.
func TestLimitStrains(t *testing.T) {
	for defect, want := range map[string]checker.Verdict{"no-failover": checker.Invalid, "": checker.Valid} {
		in := surveyed(t, `
name: store
cluster: {system: memory, nodes: 3, options: {defects: [`+defect+`]}}
workload: {mix: {write: 1}, name: register, clients: 3, rate: 10/s, timeout: 1s, watchers: false}
`)
		d, err := in.newDraft(Lessons{Leader: Leadership{Leads: true, Failover: time.Second}}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		s, err := d.wholeRun(&Recipe{Name: "test", write: func(e *episode) steps {
			return during(e.strike("delay: {by: 100ms, links: all->all}"), during(e.strike("kill: leader"), e.untilReplaced()))
		}})
		if err != nil {
			t.Fatal(err)
		}
		if r, _ := runInMemory(t, withStandIns(t, s)); r.Verdict != want ||
			slices.Contains(r.Found(), checker.Unavailable) != (want == checker.Invalid) {
			t.Errorf("with the defect %q, the run is %v with %v: %q\n%s", defect, r.Verdict, r.Found(), r.Why, describe(s))
		}
	}
}
