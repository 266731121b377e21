package netagent

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
	"schism/internal/testenv"
)

// onlyThis creates a /proc that contains a single process, as if it were a node's.
func onlyThis(t *testing.T, pid int) *cgroupProcesses {
	t.Helper()
	proc := t.TempDir()
	name := fmt.Sprint(pid)
	if err := os.Symlink(filepath.Join("/proc", name), filepath.Join(proc, name)); err != nil {
		t.Fatal(err)
	}
	return &cgroupProcesses{proc: proc, belongs: func(int) (bool, error) { return true, nil }}
}

// An engine may have no cgroups for its containers. Then their mount namespaces distinguish them.
// That of a process with more privileges than the agent cannot be read.
func TestProcesses_WithoutCgroups(t *testing.T) {
	proc := t.TempDir()
	for name, mounts := range map[string]string{"self": "mnt:[1]", "1": "mnt:[1]", "7": "mnt:[2]", "8": ""} {
		dir := filepath.Join(proc, name)
		if err := os.MkdirAll(filepath.Join(dir, "ns"), 0o755); err != nil {
			t.Fatal(err)
		}
		for file, text := range map[string]string{"cgroup": "0::/\n", "stat": name + " (a program) S 1"} {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if mounts == "" {
			continue
		}
		if err := os.Symlink(mounts, filepath.Join(dir, "ns", "mnt")); err != nil {
			t.Fatal(err)
		}
	}
	node, err := openProcesses(proc)
	if err != nil {
		t.Fatal(err)
	}
	wantProcesses(t, node, Processes{Running: 2})
}

func TestProcesses_StopAndContinue(t *testing.T) {
	child := exec.Command("sleep", "60")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		child.Process.Kill()
		child.Wait()
	})
	node := onlyThis(t, child.Process.Pid)
	for range 2 { // a second call changes nothing
		if err := node.stop(); err != nil {
			t.Fatal(err)
		}
		wantProcesses(t, node, Processes{Stopped: 1})
	}
	for range 2 {
		if err := node.resume(); err != nil {
			t.Fatal(err)
		}
		wantProcesses(t, node, Processes{Running: 1})
	}
	if err := child.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(5 * time.Second); ; time.Sleep(time.Millisecond) {
		seen, err := node.count()
		if err != nil {
			t.Fatal(err)
		}
		if seen == (Processes{}) { // it is a zombie by now
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("5 s after SIGKILL there still are %+v", seen)
		}
	}
	if err := node.stop(); err == nil {
		t.Error("a node without a process was stopped")
	}
	if err := node.resume(); err != nil {
		t.Errorf("nothing is left to continue, but: %v", err)
	}
}

// TestHealthCheckOfAPausedNode: a process that begins in a paused node does not make it a running
// one.
func TestHealthCheckOfAPausedNode(t *testing.T) {
	var started []*exec.Cmd
	start := func() int {
		child := exec.Command("sleep", "60")
		if err := child.Start(); err != nil {
			t.Fatal(err)
		}
		started = append(started, child)
		return child.Process.Pid
	}
	end := func(child *exec.Cmd) { child.Process.Kill(); child.Wait() }
	defer func() {
		for _, child := range started {
			end(child)
		}
	}()
	node := onlyThis(t, start())
	if err := node.stop(); err != nil {
		t.Fatal(err)
	}
	check := fmt.Sprint(start())
	if err := os.Symlink(filepath.Join("/proc", check), filepath.Join(node.proc, check)); err != nil {
		t.Fatal(err)
	}
	wantProcesses(t, node, Processes{Stopped: 1})
	end(started[0]) // the node was killed, and what runs now is its next life
	wantProcesses(t, node, Processes{Running: 1})
	if err := node.resume(); err != nil {
		t.Fatal(err)
	}
	wantProcesses(t, node, Processes{Running: 1})
}

// TestProcesses_StartingCommand: a process in which the engine still starts a command must not be
// stopped, because the engine would wait for it.
func TestProcesses_StartingCommand(t *testing.T) {
	sleep := testenv.NeedProgram(t, "tools", "sleep")
	starting := filepath.Join(t.TempDir(), "runc:[2:INIT]") // the name that runc gives to its process
	if err := os.Symlink(sleep, starting); err != nil {
		t.Fatal(err)
	}
	var pids []int
	for _, program := range []string{sleep, starting} {
		child := exec.Command(program, "60")
		if err := child.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { child.Process.Kill(); child.Wait() })
		pids = append(pids, child.Process.Pid)
	}
	node := onlyThis(t, pids[0])
	name := fmt.Sprint(pids[1])
	if err := os.Symlink(filepath.Join("/proc", name), filepath.Join(node.proc, name)); err != nil {
		t.Fatal(err)
	}
	if err := node.stop(); err != nil {
		t.Fatal(err)
	}
	list, err := node.list()
	if err != nil || len(list) != 2 {
		t.Fatalf("the processes are %+v, %v", list, err)
	}
	for _, p := range list {
		if p.stopped != (p.pid == pids[0]) {
			t.Errorf("process %d of %v: stopped %v", p.pid, pids, p.stopped)
		}
	}
	wantProcesses(t, node, Processes{Stopped: 1})
}

func wantProcesses(t *testing.T, node *cgroupProcesses, want Processes) {
	t.Helper()
	if got, err := node.count(); err != nil || got != want {
		t.Fatalf("processes: %+v, %v; want %+v", got, err, want)
	}
}

func TestProcesses_OwnContainer(t *testing.T) {
	proc := onlyThis(t, os.Getpid()).proc
	if err := os.Symlink("/proc/self", filepath.Join(proc, "self")); err != nil {
		t.Fatal(err)
	}
	node, err := openProcesses(proc)
	if err != nil {
		t.Fatal(err)
	}
	wantProcesses(t, node, Processes{})
}

func TestStateOf(t *testing.T) {
	for stat, want := range map[string]byte{
		"12 (sleep) S 1 12": 'S',
		"12 (a) R (b) T 1":  'T',
		"12 (cut off)":      0,
		"":                  0,
	} {
		if got := stateOf([]byte(stat)); got != want {
			t.Errorf("%q: state %q, want %q", stat, got, want)
		}
	}
}

// The engine's own program has several names before it executes the command of a container. If it
// were stopped, the container would never start.
func TestProcesses_Starting(t *testing.T) {
	proc := t.TempDir()
	for pid, files := range map[string][2]string{
		"7": {"7 (runc:[2:INIT]) S 1", "runc\x00init\x00"},
		"8": {"8 (runc) S 1", "runc\x00init\x00"},
		"9": {"9 (postgres) S 1", "postgres\x00"},
	} {
		if err := os.Mkdir(filepath.Join(proc, pid), 0o755); err != nil {
			t.Fatal(err)
		}
		for i, name := range []string{"stat", "cmdline"} {
			if err := os.WriteFile(filepath.Join(proc, pid, name), []byte(files[i]), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	node := &cgroupProcesses{proc: proc, belongs: func(int) (bool, error) { return true, nil }}
	if pids, err := node.started(); err != nil || len(pids) != 1 || pids[0] != 9 {
		t.Errorf("the started processes are %v, %v; want only 9", pids, err)
	}
}

// The agent reaps orphans, and pauses the node, while the node's system calls are traced.
func TestProcesses_WithWrongClock(t *testing.T) {
	testenv.Need(t, "wall-clocks", wallclock.Available())
	child := exec.Command("dd", "if=/dev/zero", "of=/dev/null", "bs=1")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer child.Process.Kill()
	node := onlyThis(t, child.Process.Pid)
	clocks := wallclock.Clocks{List: node.started}
	defer clocks.Set(cluster.ClockShift{})
	if err := clocks.Set(cluster.ClockShift{Offset: time.Hour}); err != nil {
		t.Fatal(err)
	}
	for range 20 {
		node.reap()
		wantProcesses(t, node, Processes{Running: 1})
	}
	if err := node.stop(); err != nil {
		t.Fatal(err)
	}
	if err := child.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(5 * time.Second); syscall.Kill(child.Process.Pid, 0) == nil; node.reap() {
		if time.Now().After(deadline) {
			t.Fatal("5 s after SIGKILL the child is not reaped")
		}
		time.Sleep(time.Millisecond)
	}
}
