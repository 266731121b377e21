package netagent

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"schism/internal/testenv"
)

func TestNetworkOf(t *testing.T) {
	database := exec.CommandContext(t.Context(), "sleep", "1000")
	database.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	testenv.Need(t, "root", database.Start())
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

func TestRunsIn(t *testing.T) {
	const pod = "0::/kubepods.slice/kubepods-pod12_ab.slice/"
	proc := t.TempDir()
	for i, p := range []struct {
		name, group, mounts, network string
		want                         bool
	}{
		{"init", "0::/init.scope", "machine", "machine", false},
		{"the database", pod + "crio-c0ffee.scope", "container", "pod", true},
		{"conmon", pod + "crio-conmon-c0ffee.scope", "machine", "machine", false},
		{"conmon with the mounts of CRI-O", pod + "crio-conmon-c0ffee.scope", "engine", "machine", false},
		{"a network helper", pod + "helper.scope", "machine", "pod", false},
		{"another pod", "0::/kubepods/pod34-cd/beef", "other", "other", false},
	} {
		pid := machineInit + i
		at := fmt.Sprintf("%s/%d/", proc, pid)
		err := errors.Join(os.MkdirAll(at+"ns", 0o700), os.WriteFile(at+"cgroup", []byte(p.group), 0o600),
			os.Symlink(p.mounts, at+"ns/mnt"), os.Symlink(p.network, at+"ns/net"))
		if err != nil {
			t.Fatal(err)
		}
		if in, err := runsIn(proc, pid, "12-ab"); in != p.want || err != nil {
			t.Errorf("%s: in the pod: %v, %v", p.name, in, err)
		}
	}
}

// slowPod takes a minute to install a program.
type slowPod struct {
	podFaults
	renewed time.Time
}

func (*slowPod) install(string, Place) error {
	time.Sleep(time.Minute)
	return nil
}

func (p *slowPod) renew() (lapsed bool, err error) {
	p.renewed = time.Now()
	return false, nil
}

func TestInstall_KeepsTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := &slowPod{renewed: time.Now()}
		a := &agent{pod: pod, ticks: time.Tick(tick)}
		if err := a.install("program", Place{}); err != nil {
			t.Fatal(err)
		}
		if since := time.Since(pod.renewed); since >= Lease {
			t.Errorf("the last sign of life was %v ago", since)
		}
	})
}
