package netagent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"schism/cluster/wallclock"
)

// Pod is a node that an agent serves from another pod of the same machine. That pod sees all
// processes of the machine.
type Pod struct {
	UID string
	// Containers are the ids of the node's containers. Other processes that the pod has when the agent
	// starts do not belong to the node: the process that holds the pod's namespaces, and in a pod of
	// schism also the one that waits for the node.
	Containers []string
	// Records is a folder on the machine. While an agent is at work there, it keeps a file fresh that
	// is named after its pod. Guard undoes the faults behind the others.
	Records string
}

// entered is set in the environment of an agent that has changed its network namespace.
const entered = "SCHISM_IN_POD"

// RunInPod runs the agent of a pod. It returns when the input has ended and all faults are undone.
func RunInPod(ctx context.Context, p Pod, stdin io.Reader, stdout, stderr io.Writer) error {
	if os.Getenv(entered) != p.UID {
		if err := p.enter(); err != nil {
			return tellFailure(stdout, err)
		}
	}
	if err := awaitGuard(ctx, p.Records); err != nil {
		return tellFailure(stdout, err)
	}
	var record string
	a, err := p.open()
	if err == nil {
		record = filepath.Join(p.Records, p.UID)
		err = keepRecord(record)
	}
	if err != nil {
		return tellFailure(stdout, err)
	}
	err = a.serve(ctx, stdin, stdout, stderr)
	return errors.Join(err, undoPod(p.UID), os.Remove(record))
}

// enter executes this program again in the network namespace of the pod. Only then all threads are
// in there.
func (p Pod) enter() error {
	pids, err := inPod(p.UID)
	if err != nil {
		return err
	}
	binary, err := os.Executable()
	if err != nil {
		return err
	}
	namespace, err := networkOf(pids, machineInit)
	if err != nil {
		return fmt.Errorf("pod %s: %w", p.UID, err)
	}
	runtime.LockOSThread()
	if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("cannot enter the network of the pod: %w", err)
	}
	return unix.Exec(binary, os.Args, append(os.Environ(), entered+"="+p.UID))
}

// machineInit is a process in the namespaces of the machine.
const machineInit = 1

// networkOf opens the network namespace of a pod with these processes. Not each of them will do:
// the command of a probe may have ended, or it is just starting and still in the machine's network.
func networkOf(pids []int, ofMachine int) (*os.File, error) {
	machine, err := os.Stat(fmt.Sprintf("/proc/%d/ns/net", ofMachine))
	if err != nil {
		return nil, err
	}
	for _, pid := range pids {
		namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
		if err != nil {
			continue
		}
		if about, err := namespace.Stat(); err == nil && !os.SameFile(about, machine) {
			return namespace, nil
		}
		namespace.Close()
	}
	return nil, errors.New("this machine runs no process in its network")
}

func (p Pod) open() (*agent, error) {
	pids, err := inPod(p.UID)
	if err != nil {
		return nil, err
	}
	var others []int
	for _, pid := range pids {
		groups, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
		of := func(container string) bool { return strings.Contains(string(groups), container) }
		if err == nil && !slices.ContainsFunc(p.Containers, of) {
			others = append(others, pid)
		}
	}
	q := new(queue)
	firewall, err := openTables(q.set)
	if err != nil {
		return nil, err
	}
	members := &podMembers{uid: p.UID, others: others, foreign: make(map[int]*sightings)}
	processes := &cgroupProcesses{proc: "/proc", belongs: members.belongs}
	a := &agent{firewall: firewall, processes: processes, clocks: &wallclock.Clocks{List: processes.started}}
	a.mountDisk, a.held = p.mountDisk, q.countHeld
	a.pod = &podNode{Pod: p, cgroupProcesses: processes, firewall: firewall, record: filepath.Join(p.Records, p.UID)}
	return a, nil
}

// podMembers finds the processes of a node among all of the machine.
type podMembers struct {
	uid     string
	others  []int              // processes of the pod that do not belong to the node
	foreign map[int]*sightings // processes of others
}

// sightings are when a process was seen.
type sightings struct{ first, last time.Time }

const (
	// settled is how long a container engine may take to move a new process to its container.
	settled = time.Minute
	// stillThere is less than the time after which the number of a process can be used again.
	stillThere = 50 * time.Millisecond
)

// belongs does not look again at old processes that it has just seen: while a killed node is held,
// there is little time between two looks.
func (m *podMembers) belongs(pid int) (bool, error) {
	if slices.Contains(m.others, pid) {
		return false, nil
	}
	now := time.Now()
	seen := m.foreign[pid]
	if seen != nil && now.Sub(seen.last) < stillThere {
		seen.last = now
		if now.Sub(seen.first) > settled {
			return false, nil
		}
	} else {
		seen = nil
	}
	mine, err := runsIn("/proc", pid, m.uid)
	if seen == nil && err == nil && !mine {
		m.foreign[pid] = &sightings{now, now}
	}
	if len(m.foreign) > 1<<14 {
		maps.DeleteFunc(m.foreign, func(_ int, s *sightings) bool { return now.Sub(s.last) > stillThere })
	}
	return mine, err
}

// runsIn reports whether a process runs in a pod. The name of its control group has the pod's id,
// with _ for - where systemd makes the groups. CRI-O also puts conmon there, its monitor of each
// container. That has the mounts or the network of the machine, and no fault may touch it.
func runsIn(proc string, pid int, uid string) (bool, error) {
	groups, err := os.ReadFile(fmt.Sprintf("%s/%d/cgroup", proc, pid))
	if !strings.Contains(strings.ReplaceAll(string(groups), "_", "-"), "pod"+uid) {
		return false, err
	}
	ofMachine := func(kind string) bool {
		own, err := os.Readlink(fmt.Sprintf("%s/%d/ns/%s", proc, pid, kind))
		machine, _ := os.Readlink(fmt.Sprintf("%s/%d/ns/%s", proc, machineInit, kind))
		return err == nil && own == machine
	}
	return !ofMachine("mnt") && !ofMachine("net"), nil
}

func inPod(uid string) (pids []int, err error) {
	entries, err := os.ReadDir("/proc")
	for _, entry := range entries {
		if pid, err := strconv.Atoi(entry.Name()); err == nil {
			if in, err := runsIn("/proc", pid, uid); err == nil && in {
				pids = append(pids, pid)
			}
		}
	}
	return pids, err
}

// podNode implements podFaults.
type podNode struct {
	Pod
	*cgroupProcesses
	firewall *nfTables
	record   string
}

func (n *podNode) kill() error {
	n.held = nil
	for deadline := time.Now().Add(stopTime); ; time.Sleep(time.Millisecond) {
		list, err := n.list()
		if err != nil {
			return err
		}
		left := 0
		for _, p := range list {
			if p.starting {
				continue
			}
			left++
			if err := syscall.Kill(p.pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
				return fmt.Errorf("cannot kill process %d: %w", p.pid, err)
			}
		}
		if left == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%d processes did not die within %v", left, stopTime)
		}
	}
}

func (n *podNode) sign(nodes []netip.Addr) error { return n.firewall.sign(nodes) }

func (n *podNode) stopNew() error {
	list, err := n.list()
	for _, p := range list {
		if !p.stopped && !p.starting {
			err = errors.Join(err, syscall.Kill(p.pid, syscall.SIGSTOP))
		}
	}
	if errors.Is(err, syscall.ESRCH) {
		return nil
	}
	return err
}

func (n *podNode) renew() (lapsed bool, err error) {
	now := time.Now()
	err = os.Chtimes(n.record, now, now)
	if errors.Is(err, fs.ErrNotExist) { // the guard has undone the faults
		lapsed, err = true, keepRecord(n.record)
	}
	if err != nil {
		return lapsed, err
	}
	late, err := n.firewall.renew()
	return lapsed || late, err
}
