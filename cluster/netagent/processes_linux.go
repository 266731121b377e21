package netagent

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"schism/cluster/wallclock"
)

// stopTime limits how long processes may take to stop or to continue.
const stopTime = 2 * time.Second

// cgroupProcesses finds the node's processes by their container.
type cgroupProcesses struct {
	proc string // /proc
	// belongs reports whether a process is one of the node. An error means that it has exited.
	belongs func(pid int) (bool, error)
	// held are those that stop has stopped. The engine may start health checks in a paused node:
	// they do not make it a running one.
	held []process
}

// openProcesses is for an agent whose container shares its process namespace with the node's. Their
// cgroups distinguish them without any privileges, and their mount namespaces do where a rootless
// engine has no cgroups. A command that someone runs in the agent's container belongs to the agent,
// and is not affected.
func openProcesses(proc string) (*cgroupProcesses, error) {
	own, err := containerOf(filepath.Join(proc, "self"))
	if err != nil {
		return nil, fmt.Errorf("cannot distinguish the processes of the node from the agent: %w", err)
	}
	return &cgroupProcesses{proc: proc, belongs: func(pid int) (bool, error) {
		container, err := containerOf(filepath.Join(proc, strconv.Itoa(pid)))
		return container != own, err
	}}, nil
}

// containerOf returns a text that all processes of a container have in common. The mount namespace
// of a process with more privileges is secret, so it is another one than the agent's.
func containerOf(process string) (string, error) {
	cgroup, err := os.ReadFile(filepath.Join(process, "cgroup"))
	mounts, _ := os.Readlink(filepath.Join(process, "ns", "mnt"))
	return string(cgroup) + mounts, err
}

// process is a living process.
type process struct {
	pid     int
	stopped bool
	// starting is true while the engine prepares the process: it has not executed its command yet. If
	// it were stopped, the engine would wait for it, and answer no question about the container.
	starting bool
}

func (c *cgroupProcesses) list() ([]process, error) {
	entries, err := os.ReadDir(c.proc)
	if err != nil {
		return nil, err
	}
	var found []process
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		// If a file cannot be read, the process has exited since the listing.
		if mine, err := c.belongs(pid); err != nil || !mine {
			continue
		}
		stat, err := os.ReadFile(filepath.Join(c.proc, entry.Name(), "stat"))
		if err != nil {
			continue
		}
		switch state := stateOf(stat); state {
		case 'Z', 'X', 0:
		default:
			found = append(found, process{
				pid: pid, stopped: state == 'T' || state == 't' && wallclock.Paused(pid), starting: c.starting(pid, stat),
			})
		}
	}
	return found, nil
}

// starting reports whether a process is still the engine's own program. Its name changes several
// times until it executes the command of the container.
func (c *cgroupProcesses) starting(pid int, stat []byte) bool {
	command, _ := os.ReadFile(filepath.Join(c.proc, strconv.Itoa(pid), "cmdline"))
	return bytes.Contains(stat, []byte(" (runc:[")) || bytes.HasPrefix(command, []byte("runc\x00init\x00"))
}

// started returns the ids of all processes that execute their own command.
func (c *cgroupProcesses) started() (pids []int, err error) {
	list, err := c.list()
	for _, p := range list {
		if !p.starting {
			pids = append(pids, p.pid)
		}
	}
	return pids, err
}

// stateOf returns the state in /proc/PID/stat: "12 (a name) S 1 …". The name may contain anything,
// even brackets, so the last bracket counts.
func stateOf(stat []byte) byte {
	_, rest, _ := bytes.CutLast(stat, []byte(") "))
	if len(rest) == 0 {
		return 0
	}
	return rest[0]
}

// stop repeats the signal until a listing shows that all processes are stopped, because a process
// may fork between the listing and the signal. It waits for commands that the engine is starting.
func (c *cgroupProcesses) stop() error {
	stopped := func(p process) bool { return p.stopped }
	if err := c.signal(syscall.SIGSTOP, stopped, true); err != nil {
		return err
	}
	list, err := c.list()
	c.held = slices.DeleteFunc(list, func(p process) bool { return !p.stopped })
	return err
}

func (c *cgroupProcesses) resume() error {
	c.held = nil
	return c.signal(syscall.SIGCONT, func(p process) bool { return !p.stopped }, false)
}

func (c *cgroupProcesses) signal(sig syscall.Signal, done func(process) bool, some bool) error {
	deadline := time.Now().Add(stopTime)
	for {
		list, err := c.list()
		if err != nil {
			return err
		}
		if some && len(list) == 0 {
			return errors.New("the node has no running process")
		}
		left, starting := 0, 0
		for _, p := range list {
			if done(p) {
				continue
			}
			left++
			if p.starting && sig == syscall.SIGSTOP {
				starting++
				continue
			}
			if err := syscall.Kill(p.pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
				return fmt.Errorf("cannot send %v to process %d: %w", sig, p.pid, err)
			}
		}
		if left == 0 {
			return nil
		}
		late := time.Now().After(deadline)
		if late && left == starting {
			return nil // a command in a paused node does not make it a running one
		}
		if late {
			return fmt.Errorf("%d processes did not react to %v within %v", left, sig, stopTime)
		}
		time.Sleep(time.Millisecond)
	}
}

func (c *cgroupProcesses) count() (Processes, error) {
	list, err := c.list()
	isHeld := func(p process) bool {
		return slices.ContainsFunc(c.held, func(h process) bool { return h.pid == p.pid })
	}
	if slices.ContainsFunc(list, isHeld) { // else they were killed, and the node may have started again
		list = slices.DeleteFunc(list, func(p process) bool { return !isHeld(p) })
	}
	var seen Processes
	for _, p := range list {
		if p.stopped {
			seen.Stopped++
		} else {
			seen.Running++
		}
	}
	return seen, err
}

// reap waits only for zombies. A wait for any child would take the stops of traced processes away
// from the tracer of the wall clocks.
func (c *cgroupProcesses) reap() {
	entries, _ := os.ReadDir(c.proc)
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if stat, _ := os.ReadFile(filepath.Join(c.proc, entry.Name(), "stat")); stateOf(stat) == 'Z' {
			_, _ = syscall.Wait4(pid, nil, syscall.WNOHANG, nil) // fails if it has another parent
		}
	}
}
