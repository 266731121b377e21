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

// web applies testdata/web.yaml with some texts replaced, and returns the spec for its pods.
func web(t *testing.T, r *Runtime, pods []string, oldAndNew ...string) cluster.Spec {
	text, err := os.ReadFile("testdata/web.yaml")
	if err != nil {
		t.Fatal(err)
	}
	kubectl(t, "apply", "--namespace", r.Namespace, "--filename",
		tempFile(t, strings.NewReplacer(oldAndNew...).Replace(string(text))))
	spec := clustertest.Spec(t, cluster.Program{Running: true,
		Ports: []cluster.Port{{Name: cluster.ClientPort, Number: 8080}}})
	spec.Nodes = pods
	return spec
}

func start(t *testing.T, r *Runtime, spec cluster.Spec) *Cluster {
	started, err := r.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = started.Close(context.Background()) })
	return started.(*Cluster)
}

// pausedPod starts a StatefulSet whose liveness probe may fail this often, and pauses its pod
// web-0. expect waits for an incident with a text.
func pausedPod(t *testing.T, failures int) (c *Cluster, expect func(text string)) {
	r := newRuntime(t)
	spec := web(t, r, []string{"web-0"}, "failureThreshold: 1000", "failureThreshold: "+strconv.Itoa(failures))
	incidents := make(chan cluster.Incident, 100)
	spec.Report = func(i cluster.Incident) { incidents <- i }
	c = start(t, r, spec)
	if err := c.PauseNode(t.Context(), "web-0"); err != nil {
		t.Fatal(err)
	}
	return c, func(text string) {
		t.Helper()
		for limit := time.After(2 * time.Minute); ; {
			select {
			case i := <-incidents:
				if t.Log(i.What); strings.Contains(i.What+i.Exit.Excuse, text) {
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

// TestFound_Service cuts the way of the answers that come from the address of a Service.
func TestFound_Service(t *testing.T) {
	r := newRuntime(t)
	c := start(t, r, web(t, r, []string{"web-0", "web-1"}, "replicas: 1", "replicas: 2"))
	service := kubectl(t, "expose", "--namespace", r.Namespace, "pod/web-0", "--port", "8080", "--output",
		"jsonpath={.spec.clusterIP}")
	answers := func() (bool, string) {
		out, err := c.Exec(t.Context(), "web-1",
			[]string{"timeout", "2", "bash", "-c", `exec 3<>/dev/tcp/$0/8080 && echo >&3 && cat <&3`, service})
		return strings.Contains(out, "200 OK"), fmt.Sprint(out, err)
	}
	clustertest.Eventually(t, "web-0 answers through its Service", time.Minute, answers)
	if err := c.SetCuts(t.Context(), []cluster.Link{{From: "web-0", To: "web-1"}}); err != nil {
		t.Fatal(err)
	}
	if answered, _ := answers(); answered {
		t.Error("an answer came over the cut link")
	}
	if err := c.SetCuts(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	clustertest.Eventually(t, "web-0 answers after the cut", time.Minute, answers)
}

func TestFound_HostNetwork(t *testing.T) {
	r := newRuntime(t)
	c, err := r.Start(t.Context(), web(t, r, []string{"web-0"}, "hostNetwork: false", "hostNetwork: true"))
	if err == nil {
		_ = c.Close(t.Context())
		t.Fatal("the cluster started")
	}
	if !strings.Contains(err.Error(), "web-0: its pod has hostNetwork") {
		t.Error(err)
	}
}
