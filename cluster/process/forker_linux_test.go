package process_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStart_TimerSlack(t *testing.T) {
	file := filepath.Join(t.TempDir(), "slack")
	startCluster(t, scripted(t, "cat /proc/self/timerslack_ns > '"+file+"'"))
	if got, err := os.ReadFile(file); string(got) != "500000\n" {
		t.Errorf("a child of a node has a timer slack of %q ns; error: %v", got, err)
	}
}
