package process

import (
	"os/exec"
	"testing"

	"schism/cluster"
)

// A process may be reaped after its file in /proc is opened, and before that is read.
func TestProcessState_WhileReaped(t *testing.T) {
	for range 300 {
		cmd := exec.Command("true")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		pid, reaped := cmd.Process.Pid, make(chan error, 1)
		go func() { reaped <- cmd.Wait() }()
		for len(reaped) == 0 {
			if _, err := processState(pid); err != nil {
				t.Fatal(err)
			}
		}
		if state, err := processState(pid); state != cluster.Stopped || err != nil {
			t.Fatalf("a process that has ended is %q, with the error %v", state, err)
		}
	}
}
