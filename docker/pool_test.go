//go:build linux

package docker

import (
	"slices"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
)

// newPool returns a pool that must leave nothing behind when the test ends.
func newPool(t *testing.T) *Pool {
	t.Helper()
	p := newIsolatedRuntime(t).NewPool()
	t.Cleanup(func() {
		ctx, cancel := toTheEnd(t.Context())
		defer cancel()
		succeeds(t, p.Close(ctx))
		stages, err := p.resources(ctx)
		succeeds(t, err)
		for _, left := range slices.Concat(stages[:]...) {
			t.Errorf("the pool has left %s", left.what)
		}
	})
	return p
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestPool_NextClusterIsClean(t *testing.T) {
	clustertest.NeedFaultyDisks(t)
	p, ctx := newPool(t), t.Context()
	start := func() *Cluster {
		spec, _ := testSpec(t, 2)
		spec.FaultyDisks = true
		return startCluster(t, p, spec)
	}
	old, links := start(), cluster.AllLinks(cluster.Names(2))
	holder := old.nodes[0].holder
	clustertest.At(old, "n1").Write(t, "old", "text")
	succeeds(t, old.SetCuts(ctx, links[:1]))
	succeeds(t, old.Impair(ctx, map[cluster.Link]cluster.Impairment{links[1]: {Delay: time.Minute}}))
	succeeds(t, old.SetDiskFault(ctx, "n1", cluster.DiskFault{Broken: true}))
	if p.Lacks("wall-clock") == nil {
		succeeds(t, old.SetWallClock(ctx, "n1", cluster.ClockShift{Offset: time.Hour}))
	}
	succeeds(t, old.PauseNode(ctx, "n2"))
	closeCluster(t, old)

	next := start()
	if next.nodes[0].holder != holder {
		t.Fatal("the next cluster has new holders")
	}
	if closeCluster(t, old); old.SetCuts(ctx, links) == nil {
		t.Error("the closed cluster can still cut links")
	}
	arrived, err := next.Probe(ctx, links, 10*time.Second)
	if err != nil || !arrived[links[0]] || !arrived[links[1]] {
		t.Errorf("probes arrived: %v, %v", arrived, err)
	}
	clustertest.At(next, "n2").AwaitUp(t)
	n1 := clustertest.At(next, "n1")
	if ahead := n1.Clock(t); ahead > time.Minute {
		t.Errorf("the clock is %v ahead", ahead)
	}
	n1.Write(t, "new", "text")
	succeeds(t, next.KillNode(ctx, "n1"))
	_, err = next.ChangeDisk(ctx, "n1", cluster.DiskChange{Do: cluster.LosePower})
	succeeds(t, err)
	files, err := next.ListFiles(ctx, "n1")
	if err != nil || slices.Contains(files, "old") || !slices.Contains(files, "new") {
		t.Errorf("files after a power loss: %v, %v", files, err)
	}
}

// The loss of a holder is an incident of the run that has it, and the next run gets another one.
func TestPool_LostHolder(t *testing.T) {
	p := newPool(t)
	spec, ofFirst := testSpec(t, 2)
	closeCluster(t, startCluster(t, p, spec))
	spec, incidents := testSpec(t, 2)
	second := startCluster(t, p, spec)
	lostHolder(t, p.Runtime, second, incidents)
	closeCluster(t, second)
	spec, ofThird := testSpec(t, 2)
	clustertest.At(startCluster(t, p, spec), "n2").AwaitUp(t)
	if len(ofFirst)+len(ofThird) > 0 {
		t.Errorf("the run before has %d incidents, and the run after has %d", len(ofFirst), len(ofThird))
	}
}

func TestPool_Take(t *testing.T) {
	shaped := func(nodes, port int, disks bool) *Cluster {
		return newCluster(nil, cluster.Spec{Nodes: cluster.Names(nodes), FaultyDisks: disks,
			Program: cluster.Program{Ports: []cluster.Port{{Number: port}}}})
	}
	oldest, fitting := shaped(3, 80, true), shaped(3, 80, false)
	p := &Pool{idle: []*Cluster{oldest, shaped(5, 80, false), shaped(3, 81, false), fitting}}
	for len(p.idle) < mostIdle+2 {
		p.idle = append(p.idle, shaped(1, 80, false))
	}
	for i, want := range []*Cluster{fitting, oldest, nil} {
		if got := p.take(shaped(3, 80, false)); got != want {
			t.Errorf("take %d returns %p, want %p", i+1, got, want)
		}
	}
}
