package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/nemesis"
	"schism/run/runtest"
	"schism/scenario"
	"schism/systems/raftkv"
)

// leftOver is a cluster on which every fault is still on, because its undo failed.
type leftOver struct {
	cluster.Cluster
	mu       sync.Mutex
	state    map[string]cluster.State
	cut      []cluster.Link
	impaired map[cluster.Link]cluster.Impairment
	clocks   map[string]cluster.ClockShift
}

func (c *leftOver) State(_ context.Context, node string) (cluster.State, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state[node], nil
}

func (c *leftOver) runs(node string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state[node] = cluster.Running
	return nil
}

func (c *leftOver) StartNode(_ context.Context, node string) error {
	return c.runs(node)
}

func (c *leftOver) PauseNode(context.Context, string) error { panic("unexpected pause") }

func (c *leftOver) ResumeNode(_ context.Context, node string) error {
	return c.runs(node)
}

func (c *leftOver) SetCuts(_ context.Context, cut []cluster.Link) error {
	c.cut = cut
	return nil
}

func (c *leftOver) Impair(_ context.Context, links map[cluster.Link]cluster.Impairment) error {
	c.impaired = links
	return nil
}

func (c *leftOver) SetWallClock(_ context.Context, node string, s cluster.ClockShift) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.clocks[node] = s
	return nil
}

func (c *leftOver) SendLoad(
	context.Context, []cluster.Link, cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	panic("unexpected measurement")
}

// No fault is on during the final reads, even if the undo of a fault has failed.
func TestRestore(t *testing.T) {
	link := cluster.Link{From: "n1", To: "n2"}
	c := &leftOver{
		state:    map[string]cluster.State{"n1": cluster.Stopped, "n2": cluster.Paused, "n3": cluster.Running},
		cut:      []cluster.Link{link},
		impaired: map[cluster.Link]cluster.Impairment{link: {Rate: 1}},
		clocks:   map[string]cluster.ClockShift{"n2": {Gain: 1}},
	}
	log, err := openLog(filepath.Join(t.TempDir(), "log"), runtest.Log(t))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	s := scenario.Defaults()
	s.Cluster.Nodes = 3
	path := filepath.Join(t.TempDir(), "history.jsonl")
	rec, err := history.Create(path, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	r := newRun(s, Options{})
	r.log, r.cluster = log, c
	r.journal.recorder.Store(rec)
	restorer{r.base, r.journal, c}.restore(t.Context(), s.Nodes())
	if err := rec.Close(); err != nil {
		t.Fatal(err)
	}
	for _, node := range slices.Sorted(maps.Keys(c.state)) {
		if c.state[node] != cluster.Running {
			t.Errorf("%s is %s", node, c.state[node])
		}
	}
	if off := c.clocks["n2"]; off != (cluster.ClockShift{}) {
		t.Errorf("the clock of n2 is still wrong: %+v", off)
	}
	if len(c.cut) > 0 || len(c.impaired) > 0 {
		t.Errorf("links are still cut (%v) or impaired (%v)", c.cut, c.impaired)
	}
	h, err := history.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(h.Incidents)
	if want := []string{"n1 had to be started after the last fault",
		"n2 had to be resumed after the last fault"}; !slices.Equal(h.Incidents, want) {
		t.Errorf("the history has the incidents %q, want %q", h.Incidents, want)
	}
}

// Settings inside a node that were never undone, for example because a step was interrupted, are
// removed before the final reads. The history records them, and the run is not valid.
func TestRestore_WithinNode(t *testing.T) {
	clustertest.Parallel(t)
	s, err := scenario.Parse("left.yaml", []byte(`
name: left
cluster: {nodes: 3, system: raft-kv, options: {control: true}}
workload: {name: register, clients: 3, rate: 50/s, duration: 2s}
checks: [linearizable, final-reads]
`))
	if err != nil {
		t.Fatal(err)
	}
	o := options(t, "process")
	o.Keep = true
	// The clients do not end before the line of their first second is printed.
	o.Progress = when{t: t, text: " p99 ", do: sync.OnceFunc(func() {
		if err := leaveSet(t.Context(), o.Out); err != nil {
			t.Error(err)
		}
	})}
	outcome, h := mustRun(t.Context(), t, s, o)
	defer func() { _ = outcome.Kept.Close(context.WithoutCancel(t.Context())) }()
	for _, what := range []string{"failpoint apply.before was", "clock still ran at rate 0.5",
		"timer was still held"} {
		n := 0
		for _, why := range outcome.Result.Why {
			if strings.Contains(why, what) && strings.HasPrefix(why, "n2 ") {
				n++
			}
		}
		if n != 1 {
			t.Errorf("%d reports that the %s, want 1: %q", n, what, outcome.Result.Why)
		}
	}
	if v := outcome.Result.Verdict; v != checker.Unknown {
		t.Errorf("the run is %v", v)
	}
	addr, err := controlOf(o.Out, "n2")
	if err != nil {
		t.Fatal(err)
	}
	if left, err := raftkv.New().Release(t.Context(), clustertest.Server(addr)); err != nil || len(left) > 0 {
		t.Errorf("still set: %q, %v", left, err)
	}
	for _, read := range h.FinalReads {
		if read.Outcome == history.OK && read.Node == "n2" {
			return
		}
	}
	t.Errorf("n2, which had been blocked from applying entries, was not read at the end: %+v", h.FinalReads)
}

// leaveSet changes all settings inside n2, and does not undo them.
func leaveSet(ctx context.Context, dir string) error {
	addr, err := controlOf(dir, "n2")
	if err != nil {
		return err
	}
	within := raftkv.New().Within(clustertest.Server(addr).Cluster)
	return errors.Join(
		within.SetRate(ctx, "n2", 0.5), within.HoldElection(ctx, "n2", true),
		within.Arm(ctx, "n2", nemesis.Trap{Name: "apply.before", Action: nemesis.ActionHold}),
	)
}

// controlOf returns the address of a node's control port, which it finds in the node's log.
func controlOf(dir, node string) (string, error) {
	text, err := os.ReadFile(filepath.Join(dir, "nodes", node, node+".log"))
	if err != nil {
		return "", err
	}
	_, after, found := strings.Cut(string(text), " control=")
	if !found {
		return "", fmt.Errorf("the log of %s does not name a control port: %s", node, text)
	}
	addr, _, _ := strings.Cut(after, "\n")
	return addr, nil
}
