package clustertest

import (
	"testing"
	"time"

	"schism/cluster"
)

// late is longer than a node needs to start on an idle machine.
const late = 700 * time.Millisecond

// readyLate checks that Start returns when each node passes the readiness check, and not earlier.
func readyLate(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	asItIs := program.Args
	lateArgs := func(v cluster.View) []string { return append(asItIs(v), "-late", late.String()) }
	for _, c := range []struct {
		name  string
		ready cluster.Readiness
		args  func(cluster.View) []string
	}{
		{"ports", cluster.Readiness{}, lateArgs},
		{"HTTP", cluster.Readiness{HTTP: "client/after/" + late.String()}, asItIs},
		{"command", cluster.Readiness{Command: []string{program.Binary, "-connect"}}, lateArgs},
	} {
		t.Run(c.name, func(t *testing.T) {
			program := program
			program.Ready, program.Args = c.ready, c.args
			program.Env = func(v cluster.View) []string { return []string{"CONNECT=" + v.Listen["client"]} }
			spec := Spec(t, program)
			spec.Nodes = cluster.Names(2)
			started, err := runtime.Start(t.Context(), spec)
			must(t, err)
			defer closeCluster(t, started)
			for _, name := range started.Nodes() {
				if err := At(started, name).call("GET", "/after/0s", nil, "", new(string)); err != nil {
					t.Errorf("%s is not ready: %v", name, err)
				}
			}
		})
	}
}

// neverReady checks that the error names the node, what was missing, and the last lines of its log.
func neverReady(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	args := program.Args
	program.Args = func(v cluster.View) []string {
		if v.Node == "n2" {
			return append(args(v), "-late", "1h")
		}
		return args(v)
	}
	program.Ready.Within = 10 * time.Second // in which all other ports open on any machine
	spec := Spec(t, program)
	spec.Nodes = cluster.Names(2)
	c, err := runtime.Start(t.Context(), spec)
	if err == nil {
		closeCluster(t, c)
		t.Fatal("Start succeeded although n2 does not open its client port")
	}
	t.Log(err)
	wantMentioned(t, err, "n2", "not ready within 10s", "port client", "n2 started")
}
