package run

import (
	"context"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/internal/memory"
)

// The start and the removal are slow and do not say so themselves, and no node serves.
func TestRun_NamesWaitsAndReasons(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := cutLeader(t, "cluster.system=plain-memory", "nemesis=[]")
		var shown strings.Builder
		o := inMemory(t)
		o.Progress = &shown
		o.Stop = func(context.Context) error { time.Sleep(6 * time.Second); return nil }
		changeCluster(&o, func(m *memory.Cluster, spec cluster.Spec) cluster.Cluster {
			time.Sleep(6 * time.Second)
			for _, node := range spec.Nodes {
				m.Refuse(node)
			}
			return m
		})
		outcome, _ := mustRun(t.Context(), t, s, o)
		log, err := os.ReadFile(outcome.Dir.Log())
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{
			"waiting for the cluster to start (5s)\n",
			"× still loading\n",
			"waiting for the final reads (5s): key x: n1, n2, n3, n4, n5: ",
			"waiting for the cluster to be removed (5s)\n",
		} {
			if !strings.Contains(shown.String(), want) || !strings.Contains(string(log), want) {
				t.Errorf("the output or the log lacks %q:\n%s", want, &shown)
			}
		}
		if strings.Contains(shown.String(), "waiting for the clients") {
			t.Errorf("the progress lines did not count as output:\n%s", &shown)
		}
		wantVerdict(t, outcome.Result, checker.Unknown, "; n1, n2, n3, n4, n5: ")
	})
}
