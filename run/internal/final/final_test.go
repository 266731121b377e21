package final

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/internal/trialkey"
	"schism/run/internal/health"
	"schism/run/internal/observer"
	"schism/systems"
)

// listening is a cluster of running nodes in which n1 has an address, and n2 has none.
type listening struct {
	cluster.Cluster
	n1 string
}

func (c listening) Address(node, _ string) string { return map[string]string{"n1": c.n1}[node] }

func (listening) State(context.Context, string) (cluster.State, error) { return cluster.Running, nil }

// unready returns a Reader whose node n1 accepts connections and whose n2 does not, and the
// incidents that it has reported.
func unready(t *testing.T) (*Reader, *[]cluster.Incident) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	var incidents []cluster.Incident
	o := observer.New(observer.Config{
		Program: cluster.Program{Ports: []cluster.Port{{Name: cluster.ClientPort}}},
		Cluster: listening{n1: l.Addr().String()}, Nodes: []string{"n1", "n2"},
	})
	return &Reader{
		Observer: o, Health: &health.Monitor{Observer: o},
		Log: unrecorded{}, Recover: 50 * time.Millisecond,
		Report: func(i cluster.Incident) { incidents = append(incidents, i) },
	}, &incidents
}

// The state of such a node is unknown, so the run must not be valid.
func TestReader_NodeNotReadyAgain(t *testing.T) {
	r, incidents := unready(t)
	r.readyAgain(t.Context())
	if len(*incidents) != 1 ||
		!strings.Contains((*incidents)[0].What, "n2: not ready yet: port client accepts no connection") {
		t.Errorf("incidents: %v", *incidents)
	}
}

// quarrel is a system whose nodes disagree, unless reason is nil.
type quarrel struct {
	systems.System
	reason error
}

func (q quarrel) Settled(context.Context, cluster.Node) error { return q.reason }

// While the nodes disagree, their states prove nothing. They are not read, and the run cannot be
// valid.
func TestReader_NodesDisagree(t *testing.T) {
	r, incidents := unready(t)
	r.System = quarrel{}
	if !r.settled(t.Context(), time.Minute) {
		t.Error("the nodes agree, but the run does not believe it")
	}
	r.System = quarrel{reason: errors.New("n2 is 7 entries behind")}
	if r.settled(t.Context(), r.Recover) {
		t.Error("the nodes disagree, and the run does not notice it")
	}
	if len(*incidents) != 1 || !strings.Contains((*incidents)[0].What, "n2 is 7 entries behind") {
		t.Errorf("incidents: %v", *incidents)
	}
}

// holding is a system whose nodes hold one key.
type holding struct {
	systems.Leader
	key string
}

func (h holding) State(context.Context, cluster.Node) (history.FinalState, error) {
	return history.FinalState{State: map[string]history.Value{h.key: history.Int(1)}}, nil
}

// A state with other keys is no proof of lost writes. One with only the keys of trials is.
func TestReader_ForeignState(t *testing.T) {
	for key, want := range map[string]struct {
		ok   bool
		keys int
	}{"x": {true, 1}, "/x": {false, 1}, trialkey.New(time.Now()): {true, 0}} {
		r, _ := unready(t)
		r.Recorder, r.Keys = health.Unrecorded{}, []string{"x", "y"}
		state, ok, err := r.finalState(t.Context(), holding{key: key}, 0, "n1", 0)
		if err != nil || ok != want.ok || len(state.State) != want.keys {
			t.Errorf("%s: got %v, %v, %v", key, state, ok, err)
		}
	}
}
