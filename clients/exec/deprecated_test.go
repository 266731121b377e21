package exec_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"schism/clients/exec"
	"schism/workload"
)

// The program is started, and has the address in its environment.
func TestCheckup_CommandAndAddress(t *testing.T) {
	register, _ := workload.Find("register")
	var out strings.Builder
	c := exec.Checkup{Command: exec.Command{"sh", "-c", "env | grep -F " + noStore + " >&2"}, Address: noStore,
		Workload: register, Timeout: time.Second, Out: &out, Stderr: io.Discard}
	_, err := c.Run(t.Context())
	if err != nil || !strings.Contains(out.String(), noStore) {
		t.Errorf("error %v after\n%s", err, &out)
	}
}
