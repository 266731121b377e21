package hunt

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
)

// looping is a cluster whose nodes each use a share of a processor.
type looping struct {
	*memory.Cluster
	since time.Time
	share float64
}

func (c looping) ProcessorTime(context.Context, string) (time.Duration, error) {
	return time.Duration(c.share * float64(time.Since(c.since))), nil
}

// Of two stuck clusters that overload the machine, the later one ends without its proof.
func TestHunt_ProvesOneSpinningCluster(t *testing.T) {
	for name, c := range map[string]struct {
		share  float64
		busy   bool
		second checker.Verdict
	}{
		"they overload the machine": {0.5, true, checker.Unknown},
		"the machine has room":      {0.5, false, checker.Invalid},
		"others overload it":        {0.01, true, checker.Invalid},
	} {
		h := inMemory(t, "workload: {name: register, clients: 3, rate: 10/s, duration: 3s}", "kill")
		s, err := h.Parse("cluster.system=plain-memory", "cluster.options.defects=[wedged]", "checks=[recovery]",
			"nemesis=[{at: 1s, for: 1s, kill: n1}]")
		if err != nil {
			t.Fatal(err)
		}
		start := func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			started, err := memory.Start(ctx, on, spec)
			return looping{started.(*memory.Cluster), time.Now(), c.share}, err
		}
		synctest.Test(t, func(t *testing.T) {
			if err := h.load(t.Context(), new(State)); err != nil {
				t.Fatal(err)
			}
			h.jobs.busy = c.busy
			var runs sync.WaitGroup
			for i, want := range []checker.Verdict{checker.Invalid, c.second} {
				runs.Go(func() {
					on := &reuse{dir: h.path(fmt.Sprint("cluster-", i)), instead: start}
					r, err := h.search(t.Context(), i+1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "own"}}, on)
					if err = errors.Join(err, on.end(t.Context())); err != nil || r == nil || r.Verdict != want {
						t.Errorf("%s: run %d has the result %+v, and the error %v", name, i+1, r, err)
					}
				})
				time.Sleep(4 * time.Second)
			}
			runs.Wait()
		})
	}
}
