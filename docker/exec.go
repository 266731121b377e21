package docker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"schism/cluster"
	"schism/internal/wait"
)

// Exec implements cluster.Cluster in the same way as docker exec.
func (c *Cluster) Exec(ctx context.Context, name string, command []string) (output string, err error) {
	err = c.at(name, func(n *node) error {
		output, err = n.exec(ctx, command)
		return err
	})
	return output, err
}

// View implements cluster.Cluster.
func (c *Cluster) View(name string) (cluster.View, error) {
	n, err := c.node(name)
	if err != nil {
		return cluster.View{}, err
	}
	return c.view(n), nil
}

func (n *node) exec(ctx context.Context, command []string) (output string, err error) {
	if len(command) == 0 {
		return "", errors.New("there is no command to run")
	}
	state, err := n.state(ctx)
	if err != nil {
		return "", err
	}
	if state != cluster.Running {
		return "", fmt.Errorf("%s cannot run: the node is %s", command[0], state)
	}
	inside := command
	if tool := n.runs.Load().Tool(command); tool != "" {
		inside = append([]string{toolPath(tool)}, command[1:]...)
	} else if n.runs.Load().Calls(command) || n.cluster.spec.Program.Calls(command) {
		inside = append([]string{binaryPath}, command[1:]...)
	}
	engine := n.cluster.runtime.engine
	options := container.ExecOptions{Cmd: inside, AttachStdout: true, AttachStderr: true}
	created, err := engine.ContainerExecCreate(ctx, n.id(), options)
	if err != nil {
		return "", fmt.Errorf("%s cannot run: %w", command[0], err)
	}
	stream, err := engine.ContainerExecAttach(ctx, created.ID, container.ExecAttachOptions{})
	if err != nil {
		return "", fmt.Errorf("%s cannot run: %w", command[0], err)
	}
	stdout, stderr, err := n.readOutput(ctx, stream)
	if err != nil {
		return stdout, fmt.Errorf("%s did not end: %w", command[0], err)
	}
	status, err := n.execStatus(ctx, created.ID)
	if err == nil && status != 0 {
		err = cluster.CommandError(command, fmt.Sprintf("exit status %d", status), stdout, stderr)
	}
	return stdout, err
}

// readOutput reads the output of a command to its end. If a node is killed, so are its commands,
// but the engine leaves their streams open.
func (n *node) readOutput(ctx context.Context, stream types.HijackedResponse) (stdout, stderr string, err error) {
	defer stream.Close()
	n.mu.Lock()
	node := n.current
	n.mu.Unlock()
	var out, complaints bytes.Buffer
	copied := make(chan error, 1)
	go func() {
		_, err := stdcopy.StdCopy(&out, &complaints, stream.Reader)
		copied <- err
	}()
	select {
	case err = <-copied:
		return out.String(), complaints.String(), err
	case <-node.done:
		err = fmt.Errorf("the node ended, %s", node.exit.Status)
	case <-ctx.Done():
		err = ctx.Err()
	}
	stream.Close()
	<-copied
	return out.String(), complaints.String(), err
}

// execStatus waits until a command has exited. This is a moment after the end of its output.
func (n *node) execStatus(ctx context.Context, id string) (int, error) {
	for {
		seen, err := n.cluster.runtime.engine.ContainerExecInspect(ctx, id)
		if err != nil {
			return 0, fmt.Errorf("the status of a command is unknown: %w", err)
		}
		if !seen.Running {
			return seen.ExitCode, nil
		}
		if !wait.For(ctx, 5*time.Millisecond) {
			return 0, ctx.Err()
		}
	}
}
