package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/container"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/wait"
)

// logTime limits the wait for the rest of a node's output after the node has exited.
const logTime = 5 * time.Second

// node is one node: its holder, its container, its volume and its log. Empty fields were not
// created yet.
type node struct {
	*mesh.Node
	cluster   *Cluster
	name      string
	holder    string // container id
	container string // container id
	volume    string
	disk      string         // the volume at which its disk is mounted; "": its disk cannot fail
	ip        netip.Addr     // the one at which the controller reaches it
	published map[int]string // port → address for clients; see publish
	log       *os.File
	tty       bool     // the container writes its output as a terminal does
	health    []string // the command of its health check; nil: none

	mu      sync.Mutex // held during a start or a kill
	current *life      // the last start; nil before the first

	runs      atomic.Pointer[installed]
	made      cluster.Setup // with which its container was created
	unstarted bool          // docker compose has made its container, but not started it
	placed    bool          // it has got its first files, so its folders may differ from those of the image
	renewing  sync.Mutex    // held while container changes: see refit
	former    []string      // its earlier containers
}

// life is one run of the node's container, from its start to its exit.
type life struct {
	ordered atomic.Bool   // schism ordered its end
	done    chan struct{} // closed when it has ended and its output is in the log
	exit    cluster.Exit  // set before done is closed
	logged  int64         // where its output begins in the node's log
	output  types.HijackedResponse
	copied  chan error // the end of the output
}

func (l *life) over() bool { return l == nil || wait.Over(l.done) }

// stopped reports whether the node's life is over. The agent and the engine know of an exit before
// the log is complete, so it waits for that. The caller must hold mu.
func (n *node) stopped() bool {
	if n.current.over() {
		return true
	}
	ctx, cancel := context.WithTimeout(n.cluster.life, answerTime+logTime)
	defer cancel()
	if state, err := n.state(ctx); err == nil && state == cluster.Stopped {
		select {
		case <-n.current.done:
		case <-ctx.Done():
		}
	}
	return n.current.over()
}

// start starts the container. It does not give up a start when ctx ends: the engine would still
// complete the start, but nothing would know of it.
func (n *node) start(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.stopped() {
		return errors.New("cannot start it: it is already running")
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	if err := n.refit(ctx, false); err != nil {
		return err
	}
	next, err := n.attach(ctx)
	if err != nil {
		return err
	}
	if n.unstarted {
		err = n.startService(ctx)
	} else {
		err = n.cluster.startContainer(ctx, n.container)
	}
	if err != nil {
		next.output.Close()
		return errors.Join(fmt.Errorf("cannot start it: %w", err), n.undoStart(ctx))
	}
	n.begin(next)
	return nil
}

// attach writes the output of the container's next life to the log. It is called before the
// container starts, so that not a byte is missed.
func (n *node) attach(ctx context.Context) (*life, error) {
	output, err := n.cluster.attachContainer(ctx, n.container, false)
	if err != nil {
		return nil, fmt.Errorf("cannot attach to it: %w", err)
	}
	next := &life{done: make(chan struct{}), logged: cluster.LogSize(n.log), output: output, copied: make(chan error, 1)}
	go func() {
		err := copyOutput(n.log, output.Reader, n.tty)
		output.Close()
		next.copied <- err
	}()
	return next, nil
}

// begin is called when the container has started.
func (n *node) begin(l *life) {
	n.current = l
	go n.watch(l, n.container)
}

// undoStart makes sure that the container is stopped after a failed start: the engine may have lost
// the answer but completed the start.
func (n *node) undoStart(ctx context.Context) error {
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	if err := n.cluster.runtime.killContainer(ctx, n.container); err != nil {
		return fmt.Errorf("and cannot make sure that it is not running: %w", err)
	}
	return nil
}

// watch waits until a container has exited, and reports this as an incident if schism did not order
// it.
func (n *node) watch(l *life, id string) {
	l.exit = n.awaitExit(id)
	select {
	case err := <-l.copied:
		if err != nil && !errors.Is(err, io.EOF) {
			n.cluster.spec.Log("%s: its log is incomplete: %v", n.name, err)
		}
	case <-time.After(logTime):
		n.cluster.spec.Log("%s: its log is incomplete: the engine has more output", n.name)
	}
	l.exit.Words = cluster.LastWords(n.log, l.logged, cluster.LogSize(n.log))
	ordered := l.ordered.Load() || n.cluster.Closing.Load()
	close(l.done)
	if !ordered {
		n.cluster.spec.Report(l.exit.Incident(n.name))
	}
}

func (n *node) awaitExit(id string) cluster.Exit {
	c := n.cluster
	exits, errs := c.runtime.engine.ContainerWait(c.life, id, container.WaitConditionNotRunning)
	var broke error
	select {
	case exit := <-exits:
		if exit.Error == nil || exit.Error.Message == "" {
			status := int(exit.StatusCode)
			return cluster.Exit{Status: fmt.Sprintf("exit status %d", status), Signal: cluster.SignalOf(status)}
		}
		broke = errors.New(exit.Error.Message)
	case broke = <-errs:
	}
	return c.spec.PollExit(c.life, n.name, broke, func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, answerTime)
		defer cancel()
		seen, err := c.runtime.engine.ContainerInspect(ctx, id)
		return errdefs.IsNotFound(err) || err == nil && !seen.State.Running
	})
}

func (n *node) openLog() (err error) {
	n.log, err = n.cluster.spec.OpenLog(n.name)
	return err
}

// awaitReady is called after the first start.
func (n *node) awaitReady(ctx context.Context) error {
	l := n.current
	err := n.cluster.spec.Program.AwaitReady(ctx, n.cluster, n.name, l.done)
	if l.over() {
		err = fmt.Errorf("it exited during startup: %s", l.exit.Status)
	}
	if err != nil {
		return fmt.Errorf("%w; the last lines of its log:%s", err,
			cluster.LastLines(n.log, l.logged, cluster.LogSize(n.log)))
	}
	return nil
}

// kill returns when the container has exited and its log is complete. Like start, it waits for a
// slow engine even if ctx ends.
func (n *node) kill(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.current.over() {
		return nil
	}
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	n.current.ordered.Store(true)
	if err := n.cluster.runtime.killContainer(ctx, n.container); err != nil {
		return fmt.Errorf("cannot kill it: %w", err)
	}
	select {
	case <-n.current.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("it did not exit after SIGKILL: %w", ctx.Err())
	}
}

// stop asks the node to exit, and kills it after grace. A kill may come in between.
func (n *node) stop(ctx context.Context, grace time.Duration) (*cluster.Exit, error) {
	n.mu.Lock()
	l, engine := n.current, n.cluster.runtime.engine
	n.mu.Unlock()
	if l.over() {
		return nil, errors.New("cannot shut it down: it is not running")
	}
	seen, err := engine.ContainerInspect(ctx, n.id())
	if err == nil {
		l.ordered.Store(true)
		err = engine.ContainerKill(ctx, seen.ID, cmp.Or(seen.Config.StopSignal, "SIGTERM"))
	}
	if err != nil && !errdefs.IsConflict(err) { // it may have just exited
		return nil, errors.Join(fmt.Errorf("cannot shut it down: %w", err), n.kill(ctx))
	}
	select {
	case <-l.done:
		return &l.exit, nil
	case <-time.After(grace):
	case <-ctx.Done():
	}
	return nil, n.kill(ctx)
}

// killContainer succeeds if the container is not running: it may have exited just before. Docker
// then reports a conflict; Podman may have only words for it.
func (r *Runtime) killContainer(ctx context.Context, id string) error {
	err := r.engine.ContainerKill(ctx, id, "SIGKILL")
	if err == nil || errdefs.IsConflict(err) || strings.Contains(err.Error(), "container state improper") {
		return nil
	}
	return err
}

func (n *node) state(ctx context.Context) (cluster.State, error) {
	id := n.id()
	seen, err := n.cluster.runtime.engine.ContainerInspect(ctx, id)
	if id == "" || errdefs.IsNotFound(err) && n.cluster.project != nil { // it is getting a new container
		return cluster.Stopped, nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot inspect it: %w", err)
	}
	switch {
	case !seen.State.Running:
		return cluster.Stopped, nil
	case seen.State.Paused:
		return cluster.Paused, nil
	}
	return n.State(ctx)
}

// remove removes the node's container and volume. It forgets what it has removed, so a second call
// only tries the rest.
func (n *node) remove(ctx context.Context) error {
	// This comes first, because the log is only complete if the container exits before it is removed.
	err := n.kill(ctx)
	err = errors.Join(err, n.removeContainers(ctx))
	if n.container == "" && len(n.former) == 0 {
		err = errors.Join(err, n.removeVolume(ctx, &n.volume))
	}
	if n.log != nil {
		n.log.Close()
	}
	return err
}

// removeHolder comes after everything that lives in the holder's namespaces: Podman refuses any
// other order.
func (n *node) removeHolder(ctx context.Context) error {
	err := n.removeContainer(ctx, &n.holder)
	if n.holder == "" {
		err = errors.Join(err, n.removeVolume(ctx, &n.disk))
	}
	if n.Agent != nil {
		n.Agent.Close()
	}
	return err
}

func (n *node) removeVolume(ctx context.Context, name *string) error {
	if *name == "" {
		return nil
	}
	err := n.cluster.runtime.engine.VolumeRemove(ctx, *name, false)
	if err != nil && !errdefs.IsNotFound(err) {
		return fmt.Errorf("cannot remove volume %s: %w", *name, err)
	}
	*name = ""
	return nil
}

func (n *node) removeContainer(ctx context.Context, id *string) error {
	if *id == "" {
		return nil
	}
	err := n.cluster.runtime.removeContainer(ctx, *id)
	if err != nil && !errdefs.IsNotFound(err) {
		return fmt.Errorf("cannot remove container %.12s: %w", *id, err)
	}
	*id = ""
	return nil
}
