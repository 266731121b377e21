package process_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
)

// scripted returns the spec of a cluster in which n1 runs a shell script before its program.
func scripted(t *testing.T, script string) cluster.Spec {
	t.Helper()
	program := clustertest.Program(t)
	wrapped := program
	wrapped.Binary = "/bin/sh"
	wrapped.Args = func(v cluster.View) []string {
		first := map[string]string{"n1": script}[v.Node]
		return append([]string{"-c", first + "\nexec \"$0\" \"$@\"", program.Binary}, program.Args(v)...)
	}
	return clustertest.Spec(t, wrapped)
}

// An exit right at a restart is reported like any later one.
func TestStartNode_Exits(t *testing.T) {
	clustertest.Parallel(t)
	spec := scripted(t, "mkdir '"+filepath.Join(t.TempDir(), "started")+"' || { echo bad log; exit 7; }")
	incidents := make(chan cluster.Incident, 10)
	spec.Report = func(i cluster.Incident) { incidents <- i }
	c := startCluster(t, spec)
	if err := c.KillNode(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	_ = c.StartNode(t.Context(), "n1") // on a busy machine it returns before the exit
	clustertest.Eventually(t, "an incident", time.Minute, func() (bool, string) { return len(incidents) > 0, "none" })
	if i := <-incidents; i.Kind != cluster.Exited || i.Exit.Words != "bad log" || len(incidents) > 0 {
		t.Errorf("got %+v, and %d more", i, len(incidents))
	}
}

// A child that has left the process group must not outlive a kill, and keep its locks.
func TestKillNode_ChildInOwnSession(t *testing.T) {
	clustertest.Parallel(t)
	file := filepath.Join(t.TempDir(), "pid")
	c := startCluster(t, scripted(t, "setsid sh -c 'echo $$ > \""+file+"\"; exec sleep 100' &"))
	var pid []byte
	clustertest.Eventually(t, "the child", time.Minute, func() (bool, string) {
		pid, _ = os.ReadFile(file)
		return len(pid) > 0, "no pid"
	})
	if err := c.KillNode(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	if open, _ := os.ReadDir("/proc/" + strings.TrimSpace(string(pid)) + "/fd"); len(open) > 0 {
		t.Errorf("the child still has %d files open", len(open))
	}
}
