package commands

import (
	"context"
	"errors"
	"strings"
	"testing"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/systems"
)

// described is a system with these commands.
type described struct {
	systems.System
	leader, state string
}

func (described) Name() string { return "described" }

func (s described) Commands() Set {
	leader, state := templates.NewCommand(s.leader), templates.NewCommand(s.state)
	return Set{Leader: &leader, State: &state, Settled: new(templates.Command)}
}

// shell is a cluster of two nodes on one machine, whose commands print what was given. As on child
// processes, each node has its own addresses for the other one.
type shell struct {
	cluster.Cluster
	output string
	err    error
}

func (s shell) Address(node, _ string) string {
	return map[string]string{"n1": "127.0.0.1:7001", "n2": "127.0.0.1:7002"}[node]
}

func (s shell) View(node string) (cluster.View, error) {
	return cluster.View{Node: node, Nodes: []string{"n1", "n2"}, Dial: map[string]map[string]string{
		"n1": {"client": "127.0.0.1:8001"}, "n2": {"client": "127.0.0.1:7002"},
	}}, nil
}

func (s shell) Exec(context.Context, string, []string) (string, error) { return s.output, s.err }

func TestStatus(t *testing.T) {
	system := Give(described{leader: "whoami"}).(systems.Leader)
	for output, want := range map[string]string{
		"n2\n":             "leader n2",
		"n1":               "follower n1",
		"127.0.0.1:8001\n": "follower n1", // as n2 finds it
		"127.0.0.1:7001":   "follower n1", // as it calls itself
		"127.0.0.1:7002":   "leader n2",
		"":                 "follower ",
		"127.0.0.1":        `error the command leader printed "127.0.0.1", which is neither a node nor one of`,
		"n3":               `error the command leader printed "n3"`,
	} {
		s, err := system.Status(t.Context(), cluster.Node{Name: "n2", Cluster: shell{output: output}})
		got := s.Role.Role + " " + s.Leader
		if err != nil {
			got = "error " + err.Error()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", output, got, want)
		}
	}
	down := cluster.Node{Name: "n2", Cluster: shell{err: errors.New("the node is stopped")}}
	if s, err := system.Status(t.Context(), down); err == nil {
		t.Errorf("a node that runs no commands is %+v", s)
	}
}

// A command may print nothing on all followers, unless one of them has named the leader.
func TestStatus_Leaderless(t *testing.T) {
	system := Give(described{leader: "whoami"}).(systems.Leader)
	for i, output := range []string{"", "n2", "", "n1", ""} {
		s, err := system.Status(t.Context(), cluster.Node{Name: "n2", Cluster: shell{output: output}})
		if err != nil || s.Leaderless != (i == 4) {
			t.Errorf("answer %d, %q: got %+v and the error %v", i+1, output, s, err)
		}
	}
}

// A command without a result must not look like a node that lost everything.
func TestState(t *testing.T) {
	system := Give(described{leader: "whoami", state: "dump"}).(systems.State)
	for output, want := range map[string]string{
		`{"x": 3, "y": [1, 2]}`: "2 keys",
		`{}`:                    "0 keys",
		``:                      "printed no JSON object",
		`null`:                  "printed null",
		`[]`:                    "printed no JSON object",
		`{"x": 3`:               "printed no JSON object",
	} {
		s, err := system.State(t.Context(), cluster.Node{Name: "n1", Cluster: shell{output: output}})
		switch {
		case err != nil && !strings.Contains(err.Error(), want):
			t.Errorf("%s: %v, want %s", output, err, want)
		case err == nil && !strings.HasPrefix(want, string(rune('0'+len(s.State)))+" "):
			t.Errorf("%s: got %v, want %s", output, s, want)
		}
	}
}
