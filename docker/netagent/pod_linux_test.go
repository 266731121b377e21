package netagent

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestNetworkOf(t *testing.T) {
	database := exec.CommandContext(t.Context(), "sleep", "1000")
	database.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if err := database.Start(); err != nil {
		t.Skip("only root has network namespaces: ", err)
	}
	t.Cleanup(func() { _ = database.Wait() })
	ended, ofMachine := 1<<30, os.Getpid()
	if _, err := networkOf([]int{ended, ofMachine}, ofMachine); err == nil {
		t.Error("the network of the machine counts as that of a pod")
	}
	namespace, err := networkOf([]int{ended, ofMachine, database.Process.Pid}, ofMachine)
	if err != nil {
		t.Fatal(err)
	}
	defer namespace.Close()
	if want := fmt.Sprintf("/proc/%d/ns/net", database.Process.Pid); namespace.Name() != want {
		t.Errorf("got %s, want %s", namespace.Name(), want)
	}
}
