package run

import (
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
)

// While schism is stopped, it sends nothing. The fault and the clients continue for that much
// longer.
func TestRun_StoppedController(t *testing.T) {
	clustertest.Parallel(t)
	const stop = 2 * time.Second
	dir := history.RunDir(filepath.Join(t.TempDir(), "run"))
	cmd := exec.CommandContext(t.Context(), testenv.Schism(t), "run", "../configs/raft/stale-read-local.yaml",
		"--runtime", "process", "--out", string(dir), "--set", "workload.duration=4s", "--set", "workload.rate=100/s",
		"--set", "nemesis=[{at: 500ms, for: 2s, partition: [leader, rest]}]")
	cmd.Stderr = when{t: t, text: "links silent", do: func() {
		if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil {
			t.Error(err)
		}
		time.Sleep(stop)
		if err := cmd.Process.Signal(syscall.SIGCONT); err != nil {
			t.Error(err)
		}
	}}
	_ = cmd.Run() // the verdict depends on the machine; the history shows whether the run was whole
	h, err := history.Load(dir.History())
	if err != nil {
		t.Fatal(err)
	}
	if len(h.Faults) == 0 || len(h.Operations) == 0 {
		t.Fatalf("%d faults and %d operations in the history", len(h.Faults), len(h.Operations))
	}
	if f := h.Faults[0]; f.Active < 0 || f.End-f.Active < 2*time.Second+stop*3/4 {
		t.Errorf("a fault of 2s was on from %v to %v, with a stall of %v", f.Active, f.End, stop)
	}
	if last := h.Operations[len(h.Operations)-1].CallTime; last < 4*time.Second+stop/2 {
		t.Errorf("clients that run for 4s stopped at %v, with a stall of %v", last, stop)
	}
}
