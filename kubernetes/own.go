package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/cluster/netagent"
	"schism/internal/secrets"
	"schism/internal/wait"
)

// ownProgram is a program that schism starts in a pod of its own. It runs beside the first process
// of the pod, so the kubelet has no part in a kill or a start.
type ownProgram struct {
	*node
	id      string // of its container
	runs    atomic.Pointer[cluster.Program]
	current *life // the last start; nil before the first
}

// life is one run of the program, from its start to its exit.
type life struct {
	ordered atomic.Bool   // schism ordered its end
	done    chan struct{} // closed when it has ended and its output is in the log
	logged  int64         // where its output begins in the node's log
}

func (l *life) over() bool { return l == nil || wait.Over(l.done) }

func (p *ownProgram) ended() <-chan struct{} { return p.current.done }

// begin puts the program into the pod, and starts it unless it is a spare.
func (p *ownProgram) begin(ctx context.Context) error {
	prepare := p.prepare
	if p.cluster.spec.FaultyDisks {
		prepare = p.prepareOnDisk
	}
	if err := prepare(ctx); err != nil || slices.Contains(p.cluster.spec.Spares, p.Name) {
		return err
	}
	return p.node.start(ctx)
}

// prepareOnDisk first puts a disk that can fail at the data folder. The files of the program
// survive a power loss.
func (p *ownProgram) prepareOnDisk(ctx context.Context) error {
	into := netagent.Place{Container: p.id, Folder: p.cluster.data()}
	if _, err := p.Agent.Ask(ctx, netagent.Request{Do: netagent.MountDisk, Into: into}); err != nil {
		return err
	}
	if err := p.prepare(ctx); err != nil {
		return err
	}
	_, err := p.Agent.Ask(ctx, netagent.Request{Do: netagent.SaveDisk})
	return err
}

// prepare puts the program and its files into the pod.
func (p *ownProgram) prepare(ctx context.Context) error {
	c := p.cluster
	for _, program := range c.programs() {
		install := netagent.Request{Do: netagent.Install, From: c.atAgents(program),
			Into: netagent.Place{Container: p.id, Folder: folder}}
		if _, err := p.Agent.Ask(ctx, install); err != nil {
			return fmt.Errorf("cannot copy %s into its pod: %w", program, err)
		}
	}
	return p.place(ctx, c.spec.Program.Setup(p.view()).Files)
}

func (p *ownProgram) place(ctx context.Context, files map[string]string) error {
	c := p.cluster
	for name, content := range files {
		if !path.IsAbs(name) {
			name = path.Join(c.data(), name)
		}
		script := `mkdir -p "$1" && cat >"$0"`
		if strings.HasPrefix(name, c.data()+"/") && secrets.In(content) { // servers refuse a key that others may read
			script += ` && chmod 600 "$0"`
		}
		_, err := c.run(ctx, c.namespace, p.pod, p.container, strings.NewReader(content),
			[]string{"sh", "-c", script, name, path.Dir(name)})
		if err != nil {
			return fmt.Errorf("cannot place the file %s: %w", name, err)
		}
	}
	return nil
}

// programs are those that each pod gets from this machine.
func (c *Cluster) programs() []string {
	if c.spec.Program.Binary == "" {
		return nil
	}
	return append([]string{c.spec.Program.Binary}, c.spec.Program.Tools...)
}

// atAgents is where the agent pods have one of the programs. It goes to each machine only once,
// because the way through the API server is slow.
func (c *Cluster) atAgents(program string) string {
	if program == c.runtime.Binary {
		return Program
	}
	return path.Join(folder, "nodes", filepath.Base(program))
}

// command gives a command the environment and the folder of the program.
func (p *ownProgram) command(given []string) []string {
	return p.commandWith(p.runs.Load().Setup(p.view()).Env, given)
}

func (p *ownProgram) commandWith(env, given []string) []string {
	c := p.cluster
	dir, script := c.data(), `cd "$0" && exec env "$@"`
	if c.spec.Program.InContainer() {
		dir = "." // an image has its own
	}
	if len(c.spec.Program.Tools) > 0 {
		script = `PATH=` + folder + `:$PATH; ` + script
	}
	all := append([]string{"sh", "-c", script, dir}, env...)
	brought := c.spec.Program.Tool(given)
	if c.spec.Program.Calls(given) {
		brought = c.spec.Program.Binary
	}
	if brought != "" {
		all, given = append(all, path.Join(folder, path.Base(c.atAgents(brought)))), given[1:]
	}
	return append(all, given...)
}

// startCommand returns the command that starts the program now.
func (p *ownProgram) startCommand() []string {
	program := p.runs.Load()
	setup := program.Start(p.view(), p.current != nil)
	if program.Binary != "" {
		setup.Args = append([]string{program.Binary}, setup.Args...)
	}
	return p.commandWith(setup.Env, setup.Args)
}

func (p *ownProgram) start(ctx context.Context) error {
	if !p.current.over() {
		return errors.New("cannot start it: it is already running")
	}
	c := p.cluster
	s, err := c.runtime.API.exec(ctx, c.namespace, p.pod, p.container, p.startCommand())
	if err != nil {
		return fmt.Errorf("cannot start it: %w", err)
	}
	l := &life{done: make(chan struct{}), logged: cluster.LogSize(p.log)}
	p.current = l
	go p.watch(l, s)
	for !l.over() {
		if state, err := p.State(ctx); err != nil || state != cluster.Stopped {
			return err
		}
		time.Sleep(time.Millisecond)
	}
	return nil
}

// watch waits until the program has exited, and reports this if schism did not order it.
func (p *ownProgram) watch(l *life, s *stream) {
	defer s.Close()
	err := s.copy(p.log, p.log)
	status := exitError(0)
	var exit cluster.Exit
	if err == nil || errors.As(err, &status) {
		exit = cluster.Exit{Status: status.Error(), Signal: cluster.SignalOf(int(status))}
	} else {
		exit = p.cluster.spec.PollExit(p.cluster.life, p.Name, err, func(ctx context.Context) bool {
			state, err := p.State(ctx)
			return err == nil && state == cluster.Stopped
		})
	}
	exit.Words = cluster.LastWords(p.log, l.logged, cluster.LogSize(p.log))
	ordered := l.ordered.Load() || p.cluster.Closing.Load()
	close(l.done)
	if !ordered {
		p.cluster.spec.Report(exit.Incident(p.Name))
	}
}

// killAgain is the time after which a kill is repeated: the container engine may still have been
// about to start the program, or a command beside it.
const killAgain = 200 * time.Millisecond

func (p *ownProgram) kill(ctx context.Context) error {
	if p.current.over() {
		return nil
	}
	p.current.ordered.Store(true)
	for {
		if _, err := p.Agent.Ask(ctx, netagent.Request{Do: netagent.Kill}); err != nil {
			return fmt.Errorf("cannot kill it: %w", err)
		}
		select {
		case <-p.current.done:
			return nil
		case <-time.After(killAgain):
		case <-ctx.Done():
			return fmt.Errorf("it did not exit after SIGKILL: %w", ctx.Err())
		}
	}
}

// create makes the pod of the node.
func (n *node) create(ctx context.Context) error {
	c := n.cluster
	program := &ownProgram{node: n}
	program.runs.Store(&c.spec.Program)
	n.pod, n.container, n.program = c.spec.Run+"-"+n.Name, roleNode, program
	image := cmp.Or(c.spec.Program.Image, c.runtime.Image)
	if err := c.create(ctx, nodePod(n.pod, c.spec.Run, n.Name, image, c.data())); err != nil {
		return err
	}
	seen, err := c.awaitPod(ctx, c.namespace, n.pod)
	if err != nil {
		return err
	}
	program.id = seen.status(roleNode).id()
	return n.learn(seen)
}
