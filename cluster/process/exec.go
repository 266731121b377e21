package process

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
	"schism/internal/secrets"
)

// outputTime is how long Exec waits for the output of processes that a command left running.
const outputTime = time.Second

// Exec implements cluster.Cluster.
func (c *running) Exec(ctx context.Context, node string, command []string) (string, error) {
	n, err := c.open(node)
	if err != nil {
		return "", err
	}
	if !c.enter() {
		return "", errClosed
	}
	defer c.reaping.Done()
	c.commands.begin()
	defer c.commands.end()
	output, err := n.exec(ctx, command)
	if err != nil {
		return output, fmt.Errorf("node %s: %w", node, err)
	}
	return output, nil
}

// View implements cluster.Cluster.
func (c *running) View(node string) (cluster.View, error) {
	n, err := c.find(node)
	if err != nil {
		return cluster.View{}, err
	}
	return n.view, nil
}

// enter makes Close wait until the caller calls c.reaping.Done. It returns false if the cluster is
// already closed.
func (c *running) enter() bool {
	c.closing.Lock()
	defer c.closing.Unlock()
	if !c.closed {
		c.reaping.Add(1)
	}
	return !c.closed
}

// exec runs the command in the process group of the node.
func (n *node) exec(ctx context.Context, command []string) (string, error) {
	if len(command) == 0 {
		return "", errors.New("there is no command to run")
	}
	state, err := n.state()
	if err != nil {
		return "", err
	}
	if state != cluster.Running {
		return "", fmt.Errorf("%s cannot run: the node is %s", command[0], state)
	}
	own := n.runs.Load()
	program := cmp.Or(own.Tool(command), command[0])
	if own.Calls(command) || n.cluster.spec.Program.Calls(command) { // an upgrade may have another name
		program = own.Binary
	}
	var stdout, stderr bytes.Buffer
	cmd := n.command(ctx, program, command[1:])
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.WaitDelay = outputTime
	for _, tool := range own.Tools { // a script finds them by their names, as in a container
		cmd.Env = append(cmd.Env, "PATH="+filepath.Dir(tool)+":"+lastPath(cmd.Env))
	}
	if err := n.current().join(n.cluster.forker, cmd); err != nil {
		return "", fmt.Errorf("%s cannot run: %w", command[0], err)
	}
	wallclock.AwaitExit(cmd.Process.Pid)
	err = cmd.Wait()
	switch {
	case ctx.Err() != nil:
		return stdout.String(), fmt.Errorf("%s did not end in time: %w", command[0], ctx.Err())
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		return stdout.String(), cluster.CommandError(command, cmd.ProcessState.String(), stdout.String(), stderr.String())
	}
	return stdout.String(), nil
}

// lastPath returns the value of PATH in an environment, in which the last one counts.
func lastPath(env []string) (path string) {
	for _, variable := range env {
		if value, ok := strings.CutPrefix(variable, "PATH="); ok {
			path = value
		}
	}
	return path
}

// command prepares a process that runs in the node's data directory.
func (n *node) command(ctx context.Context, program string, args []string) *exec.Cmd {
	folder := n.view.Data
	if n.disk != nil {
		// Not with cmd.Dir: see disk.Disk.
		program, args = "/bin/sh", append([]string{"-c", `cd "$0" && exec "$@"`, folder, program}, args...)
		folder = ""
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env = folder, n.environment(n.runs.Load().setup)
	return n.enter(cmd)
}

// place writes the program's files into the data directory.
func (n *node) place(files map[string]string) error {
	for path, content := range files {
		if !filepath.IsLocal(path) {
			return fmt.Errorf("file %s of node %s: the process runtime writes only to the data folder: "+
				"use a relative path, or choose `runtime: docker`", path, n.name)
		}
		path = filepath.Join(n.view.Data, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		mode := os.FileMode(0o644)
		if secrets.In(content) { // servers refuse a key that others may read
			mode = 0o600
		}
		if err := os.WriteFile(path, []byte(content), mode); err != nil {
			return err
		}
	}
	return nil
}
