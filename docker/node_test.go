//go:build linux

package docker

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path"
	"sync/atomic"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/netagent"
)

// disconnected returns a running node whose engine has broken the connection over which schism
// waited for its exit. It has taken the incident of that from the channel.
func disconnected(t *testing.T) (n *node, running, down *atomic.Bool, incidents chan cluster.Incident) {
	t.Helper()
	running, down, incidents = new(atomic.Bool), new(atomic.Bool), make(chan cluster.Incident, 10)
	running.Store(true)
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch word := path.Base(r.URL.Path); {
		case word == "wait" || down.Load():
			panic(http.ErrAbortHandler)
		case word == "kill":
			running.Store(false)
		case word == "json":
			fmt.Fprintf(w, `{"State":{"Running":%t}}`, running.Load())
		}
	}))
	t.Cleanup(engine.Close)
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	c := newCluster(r, cluster.Spec{Run: "r1", Nodes: []string{"n1"}, Dir: t.TempDir(), Log: t.Logf,
		Report: func(i cluster.Incident) { incidents <- i }})
	t.Cleanup(func() { closeCluster(t, c) })
	n = c.nodes[0]
	n.container = "node"
	if err := n.openLog(); err != nil {
		t.Fatal(err)
	}
	l := &life{done: make(chan struct{}), copied: make(chan error, 1)}
	l.copied <- nil
	n.begin(l)
	if i := nextIncident(t, incidents); i.Kind != cluster.Disconnected || i.Node != "n1" {
		t.Fatalf("got %+v, want a lost connection to n1", i)
	}
	return n, running, down, incidents
}

func nextIncident(t *testing.T, incidents <-chan cluster.Incident) (i cluster.Incident) {
	t.Helper()
	select {
	case i = <-incidents:
	case <-time.After(30 * time.Second):
		t.Fatal("no incident within 30 s")
	}
	return i
}

func TestKill_AfterLostConnection(t *testing.T) {
	n, running, down, incidents := disconnected(t)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	down.Store(true)
	if err := n.kill(ctx); err == nil {
		t.Error("a kill succeeds while the engine is down")
	}
	down.Store(false)
	if err := n.kill(ctx); err != nil || running.Load() || !n.current.over() {
		t.Errorf("the kill returns %v; the node runs: %t", err, running.Load())
	}
	if len(incidents) > 0 {
		t.Errorf("the kill is an incident: %+v", <-incidents)
	}
}

// An engine that restarts ends its containers, so such an exit is no crash.
func TestExit_AfterLostConnection(t *testing.T) {
	_, running, _, incidents := disconnected(t)
	running.Store(false)
	if i := nextIncident(t, incidents); i.Kind != cluster.Exited || i.Exit.Excuse == "" {
		t.Errorf("got %+v, want an exit with an excuse", i)
	}
}

// fakeAgent answers for a node with the number of its running processes.
func fakeAgent(n *node, processes func() int) {
	ours, its := net.Pipe()
	n.cluster.Attach(n.Node, ours, func(stdout, _ io.Writer) error {
		for requests := json.NewDecoder(its); ; {
			var req netagent.Request
			if err := requests.Decode(&req); err != nil {
				return err
			}
			if req.Do == netagent.Look {
				answer := netagent.Message{ID: req.ID, Processes: &netagent.Processes{Running: processes()}}
				json.NewEncoder(stdout).Encode(answer)
			}
		}
	})
}

// The agent or the engine knows of an exit first. A step that has asked them must find the node
// stopped too.
func TestDisk_RightAfterAnExit(t *testing.T) {
	for _, first := range []string{"agent", "engine"} {
		t.Run(first, func(t *testing.T) {
			n, running, _, _ := disconnected(t)
			var exited atomic.Bool
			fakeAgent(n, func() int {
				if !exited.Load() {
					return 1
				}
				running.Store(false)
				return 0
			})
			access := func() error { return n.cluster.whileStopped("n1", func(*node) error { return nil }) }
			if access() == nil {
				t.Error("the disk of a running node is accessible")
			}
			exited.Store(true)
			running.Store(first == "agent")
			if err := access(); err != nil {
				t.Error(err)
			}
		})
	}
}
