package netagent

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"schism/internal/testenv"
)

const envInside = "SCHISM_TEST_INSIDE"

// TestGrowBuffer_UserNamespace widens the buffer as the agent of a rootless engine does.
func TestGrowBuffer_UserNamespace(t *testing.T) {
	if os.Getenv(envInside) != "" {
		if err := growBuffer(newProber(t).socket); err != nil {
			t.Fatal(err)
		}
		return
	}
	inside := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	inside.Env = append(os.Environ(), envInside+"=yes")
	root := []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
	inside.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET, UidMappings: root}
	out, err := inside.CombinedOutput()
	if len(out) == 0 && err != nil {
		testenv.Need(t, "linux", fmt.Errorf("no user namespaces here: %w", err))
	}
	if err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
