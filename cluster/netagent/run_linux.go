package netagent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"schism/cluster/disk"
	"schism/cluster/wallclock"
)

// Run runs the agent. It sets up the firewall of its network namespace, writes Ready to stdout, and
// serves the requests on stdin until ctx ends. At the end of stdin it undoes all faults and then
// stays idle, so that people can still examine the namespaces. It returns an error only if the
// set-up fails.
func Run(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer) error {
	a, err := open()
	if err != nil {
		return tellFailure(stdout, err)
	}
	return a.serve(ctx, stdin, stdout, stderr)
}

// RunOnThread runs an agent that only acts on links, in the network namespace of the calling
// thread. The goroutine must be locked to it. This agent has no dead-man's switch, because its
// namespace and the node end with schism.
func RunOnThread(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer) error {
	q := new(queue)
	firewall, err := openTables(q.set)
	if err != nil {
		return tellFailure(stdout, err)
	}
	firewall.term = 0
	return (&agent{firewall: firewall, held: q.countHeld, ticks: make(chan time.Time)}).serve(ctx, stdin, stdout, stderr)
}

func tellFailure(stdout io.Writer, err error) error {
	return errors.Join(err, json.NewEncoder(stdout).Encode(Message{Event: Ready, Error: err.Error()}))
}

// serve opens the probes and runs the loop.
func (a *agent) serve(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer) error {
	prober, err := listenProbes()
	if err == nil {
		err = growBuffer(prober.socket)
	}
	if err != nil {
		return tellFailure(stdout, err)
	}
	if a.ticks == nil {
		a.ticks = time.Tick(tick)
	}
	a.prober, a.out, a.stderr = prober, json.NewEncoder(stdout), stderr
	// Orphans become children of the first process of a namespace, and stay zombies until it reads
	// their status.
	if os.Getpid() == 1 {
		a.orphaned = make(chan os.Signal, 1)
		signal.Notify(a.orphaned, syscall.SIGCHLD)
		defer signal.Stop(a.orphaned)
	}
	return a.loop(ctx, stdin)
}

func open() (*agent, error) {
	processes, err := openProcesses("/proc")
	if err != nil {
		return nil, err
	}
	q := new(queue)
	firewall, err := openFirewall(runCommand, q.set)
	if err != nil {
		return nil, err
	}
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		return nil, err
	}
	if err := closeIPv6(runCommand, addresses); err != nil {
		return nil, err
	}
	return &agent{firewall: firewall, held: q.countHeld, processes: processes, mountDisk: mountDisk,
		clocks: &wallclock.Clocks{List: processes.started}}, nil
}

func mountDisk(req Request) (faultyDisk, error) {
	if err := os.MkdirAll(DiskPoint, 0o755); err != nil {
		return nil, err
	}
	d, err := disk.Mount(DiskFolder, DiskPoint)
	if err != nil {
		return nil, err
	}
	for _, folder := range req.Folders {
		err = errors.Join(err, os.MkdirAll(filepath.Join(d.Data(), folder), 0o755))
	}
	return d, err
}

// probeBuffer is the size of the receive buffer for probes. It holds the datagrams that arrive
// while the agent waits for the CPU. With the usual 200 kB, a loaded machine itself drops
// datagrams, and a healthy link looks lossy.
const probeBuffer = 4 << 20

// growBuffer sets a buffer size beyond the machine's normal limit. NET_ADMIN allows this to the
// agent, unless the engine runs in a user namespace. Then the limit applies.
func growBuffer(socket *net.UDPConn) error {
	if err := control(socket, func(fd int) error { return setBuffer(fd, probeBuffer) }); err != nil {
		return fmt.Errorf("cannot widen the buffer for probes: %w", err)
	}
	return nil
}

func setBuffer(socket, size int) error {
	err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_RCVBUFFORCE, size)
	if errors.Is(err, syscall.EPERM) {
		err = syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_RCVBUF, size)
	}
	return err
}
