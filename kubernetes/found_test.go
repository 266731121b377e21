//go:build linux

package kubernetes

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
)

// pausedPod starts a StatefulSet whose liveness probe may fail this often, and pauses its pod
// web-0. expect waits for an incident with a text.
func pausedPod(t *testing.T, failures int) (c *Cluster, expect func(text string)) {
	r := newRuntime(t)
	text, err := os.ReadFile("testdata/web.yaml")
	if err != nil {
		t.Fatal(err)
	}
	kubectl(t, "apply", "--namespace", r.Namespace, "--filename",
		tempFile(t, strings.Replace(string(text), "FAILURES", strconv.Itoa(failures), 1)))
	spec := clustertest.Spec(t, cluster.Program{Running: true,
		Ports: []cluster.Port{{Name: cluster.ClientPort, Number: 8080}}})
	incidents := make(chan cluster.Incident, 100)
	spec.Nodes, spec.Report = []string{"web-0"}, func(i cluster.Incident) { incidents <- i }
	started, err := r.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = started.Close(context.Background()) })
	if err := started.PauseNode(t.Context(), "web-0"); err != nil {
		t.Fatal(err)
	}
	return started.(*Cluster), func(text string) {
		t.Helper()
		for limit := time.After(2 * time.Minute); ; {
			select {
			case i := <-incidents:
				if t.Log(i.What); strings.Contains(i.What, text) {
					return
				}
			case <-limit:
				t.Fatalf("no incident says %q", text)
			}
		}
	}
}

func tempFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "file.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFound_LivenessProbe(t *testing.T) {
	_, expect := pausedPod(t, 8)
	expect("liveness probe")
}

// TestFound_Operator does what an operator does: it moves a pod that is not ready to another
// machine.
func TestFound_Operator(t *testing.T) {
	c, expect := pausedPod(t, 1000)
	before := c.Address("web-0", cluster.ClientPort)
	other := map[string]string{"n1": "n2", "n2": "n1"}[c.nodes[0].machine]
	kubectl(t, "wait", "--namespace", c.namespace, "--for", "condition=Ready=false", "--timeout", "2m", "pod/web-0")
	kubectl(t, "patch", "--namespace", c.namespace, "statefulset/web", "--patch",
		`{"spec": {"template": {"spec": {"nodeName": "`+other+`"}}}}`)
	kubectl(t, "delete", "--namespace", c.namespace, "pod/web-0", "--wait=false", "--ignore-not-found")
	expect("deleted or moved")
	clustertest.Eventually(t, "the new pod runs at its address", 2*time.Minute, func() (bool, string) {
		now := c.Address("web-0", cluster.ClientPort)
		state, err := c.State(t.Context(), "web-0")
		return now != before && state == cluster.Running, fmt.Sprint(now, state, err)
	})
}
