package hunt

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/run/internal/memory"
)

// talkative is a cluster whose nodes log the death of a peer. Otherwise they only log their start.
type talkative struct {
	*memory.Cluster
	spec cluster.Spec
}

func (c talkative) KillNode(ctx context.Context, node string) error {
	log, err := c.spec.OpenLog(map[bool]string{false: "n1", true: "n2"}[node == "n1"])
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(log, "lost a peer")
	return errors.Join(err, log.Close(), c.Cluster.KillNode(ctx, node))
}

func TestHunt_WarnsOfSilentNodes(t *testing.T) {
	for talks, want := range map[bool]int64{false: 1, true: 0} {
		h := inMemory(t, "workload: {name: register, clients: 3, rate: 10/s, watchers: false}", "kill")
		if talks {
			h.o.Run.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
				c, err := memory.Start(ctx, on, spec)
				return talkative{c.(*memory.Cluster), spec}, err
			}
		}
		var warnings atomic.Int64
		h.o.Say = func(format string, _ ...any) {
			if strings.Contains(format, "log nothing") {
				warnings.Add(1)
			}
		}
		synctest.Test(t, func(t *testing.T) {
			until(t, h, &State{For: time.Hour, Seed: 1}, func(s State) bool { return s.Verdicts["valid"] > silentRuns+1 })
		})
		if got := warnings.Load(); got != want {
			t.Errorf("the nodes talk: %v; %d warnings, want %d", talks, got, want)
		}
	}
}
