package run

import (
	"context"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/internal/memory"
)

// leaking is a cluster whose node n2 takes 100 MB a second.
type leaking struct {
	*memory.Cluster
	since time.Time
}

func (c leaking) Memory(_ context.Context, node string) (uint64, error) {
	if node != "n2" {
		return 0, nil
	}
	return uint64(time.Since(c.since).Seconds() * 1e8), nil
}

func TestRun_GuardsMemory(t *testing.T) {
	usual := machineMemory
	defer func() { machineMemory = usual }()
	for name, c := range map[string]struct {
		total          uint64
		halfFree, hunt bool
		want           checker.Verdict
		why            string
	}{
		"in a hunt":           {3e9, false, true, checker.Unknown, "of the machine's 3000 MB of memory"},
		"on a large machine":  {3e10, false, true, checker.Valid, ""},
		"with enough to free": {3e9, true, true, checker.Valid, ""},
		"in a single run":     {3e9, false, false, checker.Valid, ""},
	} {
		machineMemory = func() (uint64, bool) { return c.total, c.halfFree }
		virtually(t, name, func(t *testing.T) {
			o, began := inMemory(t), time.Now()
			o.Hunt.Sparing = c.hunt
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return leaking{m, began} })
			s := cutLeader(t, "cluster.nodes=3", "workload.duration=1m", "workload.rate=5/s",
				"nemesis=[{at: 1s, for: 1s, kill: n3}]")
			outcome, _ := mustRun(t.Context(), t, s, o)
			wantVerdict(t, outcome.Result, c.want, c.why)
			if took := time.Since(began); took < time.Minute != (c.want == checker.Unknown) {
				t.Errorf("the run took %v", took)
			}
		})
	}
}
