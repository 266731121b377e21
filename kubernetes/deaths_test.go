//go:build linux

package kubernetes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
)

// TestDeaths kills what holds the faults up, and checks that they end by themselves.
func TestDeaths(t *testing.T) {
	r := newRuntime(t)
	t.Run("agents", func(t *testing.T) { death(t, r, func(n *node) string { return "agent " + n.uid }) })
	t.Run("guards", func(t *testing.T) { death(t, r, func(*node) string { return "guard " }) })
}

// death kills a process in the agent pod of each node.
func death(t *testing.T, r *Runtime, victim func(*node) string) {
	t.Parallel()
	spec := clustertest.Spec(t, clustertest.Program(t))
	incidents := make(chan cluster.Incident, 100)
	spec.Report = func(i cluster.Incident) { incidents <- i }
	started, err := r.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*Cluster) // its namespace is removed after the test
	n1, n3 := clustertest.At(c, "n1"), clustertest.At(c, "n3")
	if err := c.SetCuts(t.Context(), []cluster.Link{{From: "n3", To: "n1"}}); err != nil {
		t.Fatal(err)
	}
	if err := c.PauseNode(t.Context(), "n2"); err != nil {
		t.Fatal(err)
	}
	if r := n3.Ask(t, "n1", "cut", 300*time.Millisecond); r.Failure != "timeout" {
		t.Fatalf("over a cut link came %+v", r)
	}
	killed := time.Now()
	for _, n := range c.nodes {
		c.killInAgentPod(t, n, victim(n))
	}
	clustertest.Eventually(t, "all nodes answer", time.Minute, func() (bool, string) {
		one, two := n3.Ask(t, "n1", "healed", 300*time.Millisecond), n1.Ask(t, "n2", "awake", 300*time.Millisecond)
		return one.Failure+two.Failure == "", fmt.Sprint(one, two)
	})
	t.Logf("all faults were over %v after the first death", time.Since(killed).Round(time.Millisecond))
	clustertest.Eventually(t, "an incident for each node", 5*time.Second, func() (bool, string) {
		return len(incidents) >= len(c.nodes), fmt.Sprint(len(incidents))
	})
}

// TestStart_Forbidden checks that a cluster which forbids privileged pods ends the start with this
// reason.
func TestStart_Forbidden(t *testing.T) {
	r := newRuntime(t)
	kubectl(t, "label", "namespace", r.Namespace, "pod-security.kubernetes.io/enforce=baseline")
	c, err := r.Start(t.Context(), clustertest.Spec(t, clustertest.Program(t)))
	if err == nil {
		_ = c.Close(t.Context())
		t.Fatal("the cluster started")
	}
	if !strings.Contains(err.Error(), "does not allow privileged pods") {
		t.Error(err)
	}
}

// killInAgentPod kills what runs "schism pod" with these arguments in the agent pod of a node's
// machine.
func (c *Cluster) killInAgentPod(t *testing.T, n *node, args string) {
	t.Helper()
	var seen pod
	agent := c.agents[n.machine]
	if err := c.runtime.API.call(t.Context(), "GET", podPath(c.namespace, agent), nil, &seen); err != nil {
		t.Fatal(err)
	}
	const script = `for p in /proc/[0-9]*; do
		case "$(tr '\0' ' ' <$p/cmdline)" in
		*"/schism pod $0"*) grep -q "$1" $p/cgroup && kill -9 ${p#/proc/} ;;
		esac
	done 2>/dev/null; true`
	_, err := c.run(t.Context(), c.namespace, agent, roleAgent, nil,
		[]string{"sh", "-c", script, args, seen.Metadata.UID})
	if err != nil {
		t.Log(err) // the guard takes the whole container with it
	}
}
