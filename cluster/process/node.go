package process

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"schism/cluster"
	"schism/cluster/disk"
	"schism/internal/executable"
	"schism/internal/wait"
)

const (
	// settle is how long a restart waits until the node is ready. Then it returns anyway, because the
	// node may not become ready while others are down or cut off.
	settle = 500 * time.Millisecond
	// startTries limits the attempts to start a node whose ports were taken after their reservation.
	startTries = 5
)

// node is one member of a cluster, over all its restarts.
type node struct {
	name    string
	cluster *running
	view    cluster.View
	runs    atomic.Pointer[installed]
	log     string // path
	ports   []*reservation
	disk    *disk.Disk // nil: its data lie in an ordinary directory

	clock  clock
	orders sync.Mutex // held during a start or a kill
	ended  bool       // Close was called: no more starts
	mu     sync.Mutex
	life   *proc // the latest process; nil before the first start
}

// exitError means that a node exited while it was starting.
type exitError struct {
	node, log string
	exit      cluster.Exit
}

func (e *exitError) Error() string {
	return fmt.Sprintf("node %s exited during startup: %s; last lines of its log:%s", e.node, e.exit.Status, e.log)
}

// portTaken guesses from the node's log: there is no other sign.
func portTaken(err error) bool {
	e, ok := errors.AsType[*exitError](err)
	return ok && strings.Contains(strings.ToLower(e.log), "address already in use")
}

func (n *node) current() *proc {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.life
}

// start starts the node with its old data, and returns when ready returns nil.
func (n *node) start(ctx context.Context, ready func(context.Context, *proc) error) error {
	n.orders.Lock()
	defer n.orders.Unlock()
	if n.ended {
		return errClosed
	}
	setup := n.runs.Load().Start(n.view, n.current() != nil)
	for try := 1; ; try++ {
		err := n.tryStart(ctx, setup, ready)
		if !portTaken(err) || try == startTries || !wait.For(ctx, 50*time.Millisecond) {
			return err
		}
	}
}

func (n *node) tryStart(ctx context.Context, setup cluster.Setup, ready func(context.Context, *proc) error) error {
	if p := n.current(); p != nil && !p.gone() {
		return fmt.Errorf("node %s is already running as process %d", n.name, p.pid())
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("node %s: %w", n.name, err)
	}
	p, err := n.fork(setup)
	if err != nil {
		return fmt.Errorf("cannot start node %s: %w", n.name, err)
	}
	err = ready(ctx, p)
	if p.expect(false) {
		return err
	}
	return &exitError{node: n.name, exit: n.exit(p), log: excerpt(n.log, p.logged, cluster.LastLines)}
}

// fork starts the process.
func (n *node) fork(setup cluster.Setup) (*proc, error) {
	log, err := n.cluster.spec.OpenLog(n.name)
	if err != nil {
		return nil, err
	}
	defer log.Close() // the child has its own copy
	logged := cluster.LogSize(log)
	cmd := n.command(context.Background(), n.runs.Load().Binary, setup.Args)
	cmd.Env = executable.LineByLine(n.runs.Load().Binary, n.environment(setup))
	cmd.Stdout, cmd.Stderr = log, log
	releaseAll(n.ports)
	if spaces := n.cluster.spaces; spaces != nil {
		err = spaces.Started(n.name)
	}
	if err == nil {
		err = n.cluster.forker.start(cmd, 0)
	}
	if err != nil {
		n.holdPorts()
		return nil, err
	}
	p := &proc{cmd: cmd, logged: logged, exited: make(chan struct{}), expects: true}
	n.mu.Lock()
	n.life = p
	n.mu.Unlock()
	n.cluster.reaping.Go(func() { n.reap(p) })
	if err := n.cluster.watchdog.Add(p.pid()); err != nil {
		return nil, errors.Join(err, p.kill(context.Background()))
	}
	return p, nil
}

// reap waits until one process of the node has ended.
func (n *node) reap(p *proc) {
	surprise := p.reap(n.holdPorts)
	_ = n.cluster.watchdog.Remove(p.pid()) // if the watchdog is dead, the next start reports it
	if surprise {
		n.cluster.spec.Report(n.exit(p).Incident(n.name))
	}
}

// exit says how a process of the node has ended.
func (n *node) exit(p *proc) cluster.Exit {
	exit := cluster.Exit{Status: p.cmd.ProcessState.String(), Words: excerpt(n.log, p.logged, cluster.LastWords)}
	if status, ok := p.cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		exit.Signal = int(status.Signal())
	} else {
		exit.Signal = cluster.SignalOf(p.cmd.ProcessState.ExitCode())
	}
	return exit
}

// holdPorts reserves the ports of a node that is down. If another program already took one, the
// next start reports this.
func (n *node) holdPorts() {
	if spaces := n.cluster.spaces; spaces != nil {
		_ = spaces.Ended(n.name) // the end of the network is an incident of its own
	}
	for _, r := range n.ports {
		_ = r.hold(true)
	}
}

// awaitReady returns when the node is ready or has exited.
func (n *node) awaitReady(ctx context.Context, p *proc) error {
	err := n.cluster.spec.Program.AwaitReady(ctx, n.cluster, n.name, p.exited)
	if err != nil {
		lines := excerpt(n.log, p.logged, cluster.LastLines)
		return fmt.Errorf("node %s is %w; the last lines of its log:%s", n.name, err, lines)
	}
	return nil
}

// settled returns when the node is ready, has exited, or has used up the time settle.
func (n *node) settled(ctx context.Context, p *proc) error {
	ctx, cancel := context.WithTimeout(ctx, settle)
	defer cancel()
	_ = n.cluster.spec.Program.AwaitReady(ctx, n.cluster, n.name, p.exited)
	return nil
}

// kill kills the node if it runs.
func (n *node) kill(ctx context.Context) error {
	n.orders.Lock()
	defer n.orders.Unlock()
	return n.killLocked(ctx)
}

// stop asks the node to exit, and kills it after grace. A kill may come in between.
func (n *node) stop(ctx context.Context, grace time.Duration) (exit *cluster.Exit, err error) {
	n.orders.Lock()
	p := n.current()
	runs := p != nil && p.expect(true)
	n.orders.Unlock()
	if !runs {
		return nil, fmt.Errorf("cannot shut node %s down: it is not running", n.name)
	}
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // it may have just exited
	select {
	case <-p.exited:
		exit = new(n.exit(p))
	case <-time.After(grace):
	case <-ctx.Done():
	}
	return exit, n.kill(ctx)
}

// end kills the node and prevents further starts.
func (n *node) end(ctx context.Context) error {
	n.orders.Lock()
	defer n.orders.Unlock()
	n.ended = true
	return n.killLocked(ctx)
}

func (n *node) killLocked(ctx context.Context) error {
	p := n.current()
	if p == nil {
		return nil
	}
	if err := p.kill(ctx); err != nil {
		return fmt.Errorf("kill node %s: %w", n.name, err)
	}
	return nil
}

// freeze stops or continues the node, and returns when the operating system confirms it.
func (n *node) freeze(ctx context.Context, s syscall.Signal, want cluster.State) error {
	n.orders.Lock()
	defer n.orders.Unlock()
	p := n.current()
	if p == nil {
		return fmt.Errorf("node %s was never started", n.name)
	}
	n.clock.mu.Lock() // it also stops processes
	defer n.clock.mu.Unlock()
	if err := p.signal(s); err != nil {
		return fmt.Errorf("node %s: %v: %w", n.name, s, err)
	}
	if err := p.await(ctx, want); err != nil {
		return fmt.Errorf("node %s: %v: %w", n.name, s, err)
	}
	return nil
}

func (n *node) state() (cluster.State, error) {
	p := n.current()
	if p == nil || p.gone() {
		return cluster.Stopped, nil
	}
	n.clock.mu.Lock() // it stops processes for a moment
	defer n.clock.mu.Unlock()
	state, err := p.state()
	if err != nil {
		return "", fmt.Errorf("state of node %s: %w", n.name, err)
	}
	return state, nil
}
