package docker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/pkg/stdcopy"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/nodeset"
	"schism/internal/pending"
)

// upTime bounds `docker compose up`, which waits for the dependencies between services.
const upTime = 5 * time.Minute

// composeUp brings up a user's compose file. Networks and holders come first, then docker compose
// makes and starts the containers.
func (c *Cluster) composeUp(ctx context.Context) error {
	if err := c.composeInstalled(ctx); err != nil {
		return err
	}
	if names := c.forwarders(); len(names) > 0 {
		c.spec.Log("a partition does not separate nodes that reach each other through another service: %s",
			strings.Join(names, ", "))
	}
	project := c.fitted(c.spec.Program.Compose)
	err := c.runtime.remote.checkMounts(project)
	if err != nil {
		return err
	}
	c.project = project
	var holderImage string
	err = mesh.Together(
		func() (err error) { holderImage, err = c.runtime.holderImage(ctx, c.spec.Log); return err },
		func() (err error) {
			for _, program := range c.spec.Programs() {
				err = errors.Join(err, c.composeImages(ctx, c.fitted(program.Compose)))
			}
			return err
		},
	)
	if err != nil {
		return err
	}
	c.spec.Prepared()
	for _, key := range c.spec.Program.Compose.NetworkNames() {
		if err := c.createComposeNetwork(ctx, key); err != nil {
			return err
		}
	}
	volumes := make(map[*node]map[string]string)
	if c.spec.FaultyDisks {
		if volumes, err = c.moveVolumes(ctx, project); err != nil {
			return err
		}
	}
	err = c.startHolders(ctx, holderImage, func(n *node) holderSetup {
		h := c.composeHolder(n)
		h.volumes = volumes[n]
		return h
	})
	if err != nil {
		return err
	}
	if err := c.createServices(ctx); err != nil {
		return err
	}
	for _, s := range c.spec.Program.Compose.Services {
		if err := c.copyFilesTo(ctx, s); err != nil {
			return err
		}
	}
	if err := c.startServices(ctx); err != nil {
		return err
	}
	if c.spec.FaultyDisks { // not earlier: docker compose writes configs and secrets when it starts a service
		if err := nodeset.Each(c.nodes, func(n *node) error { return n.saveDisk(ctx) }); err != nil {
			return err
		}
	}
	return c.allReady(ctx, (*node).awaitReady)
}

// leastMinor belongs to the first version 2 that has all options which this package uses.
const leastMinor = 22

// ComposeVersion returns the version of `docker compose`, or why it cannot be used.
func ComposeVersion(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, "docker", "compose", "version", "--short").CombinedOutput()
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	said := strings.TrimSpace(string(out))
	if err != nil {
		return "", fmt.Errorf("a compose file needs the command `docker compose`, version 2.%d or newer, which does not "+
			"work here: %w: %s; install the Docker Compose plugin", leastMinor, err, said)
	}
	var major, minor int
	_, err = fmt.Sscanf(strings.TrimPrefix(said, "v"), "%d.%d", &major, &minor)
	if err == nil && (major < 2 || major == 2 && minor < leastMinor) { // a developer may have another form
		return "", fmt.Errorf("version %s of Docker Compose is too old for a compose file, which needs version 2.%d or "+
			"newer; install a newer Docker Compose plugin", said, leastMinor)
	}
	return said, nil
}

func (c *Cluster) composeInstalled(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, networksTime)
	defer cancel()
	_, err := ComposeVersion(ctx)
	return err
}

// composeImages builds and pulls what the services need.
func (c *Cluster) composeImages(ctx context.Context, project *types.Project) error {
	if len(project.ServicesWithBuild()) > 0 {
		if err := c.composeWith(ctx, project, "build"); err != nil {
			return err
		}
	}
	for _, s := range project.Services {
		if _, err := c.runtime.engine.ImageInspect(ctx, s.Image); errdefs.IsNotFound(err) {
			c.spec.Log("the Docker engine has no image %s, and pulls it", s.Image)
			return c.composeWith(ctx, project, "pull", "--ignore-buildable", "--policy", "missing")
		}
	}
	return nil
}

// createServices makes all containers, and finds those of the nodes.
func (c *Cluster) createServices(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	whole, cancel := toTheEnd(ctx)
	defer cancel()
	for _, n := range c.nodes {
		if setup := c.spec.Program.Setup(c.view(n)); slices.Contains(c.spec.Nodes, n.name) &&
			len(setup.Args)+len(setup.Env) > 0 {
			n.setService(setup)
		}
	}
	if err := c.compose(whole, "create", "--no-build"); err != nil {
		return err
	}
	return nodeset.Each(c.nodes, func(n *node) error { return errors.Join(n.findContainer(ctx), n.openLog()) })
}

// findContainer finds the container that docker compose has made for the node.
func (n *node) findContainer(ctx context.Context) error {
	seen, err := n.cluster.runtime.engine.ContainerInspect(ctx, n.cluster.name(n.name))
	if err != nil {
		return fmt.Errorf("docker compose made no container for it: %w", err)
	}
	n.renewing.Lock()
	defer n.renewing.Unlock()
	n.container, n.tty = seen.ID, seen.Config.Tty
	if seen.Config.Healthcheck != nil {
		n.health = healthCommand(seen.Config.Healthcheck.Test, seen.Config.Shell)
	}
	return nil
}

// startServices starts everything but the spares, in the order of the dependencies.
func (c *Cluster) startServices(ctx context.Context) error {
	lives := make(map[*node]*life)
	args := []string{"up", "--detach", "--no-build", "--no-recreate"}
	if len(c.spec.Spares) > 0 {
		args = append(args, cluster.View{Nodes: c.project.ServiceNames(), Spares: c.spec.Spares}.Founders()...)
	}
	for _, n := range c.nodes {
		n.unstarted = slices.Contains(c.spec.Spares, n.name)
		if n.unstarted {
			continue
		}
		next, err := n.attach(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
		lives[n] = next
	}
	up, cancel := context.WithTimeoutCause(ctx, upTime,
		fmt.Errorf("a service on which others depend was not ready within %v", upTime))
	defer cancel()
	if err := c.compose(up, args...); err != nil {
		return errors.Join(err, c.composeFailures(ctx))
	}
	for n, l := range lives {
		n.begin(l)
	}
	return nil
}

// composeFailures are the last lines of the containers that ended with an error, or are unhealthy.
func (c *Cluster) composeFailures(ctx context.Context) error {
	all, err := c.containers(ctx)
	if err != nil {
		return nil // there is an error already
	}
	var errs []error
	for _, one := range all {
		seen, err := c.runtime.engine.ContainerInspect(ctx, one.ID)
		if err != nil {
			continue
		}
		name := strings.TrimPrefix(seen.Name, "/"+c.name("")+"-")
		if !seen.State.Running && seen.State.ExitCode != 0 {
			errs = append(errs, fmt.Errorf("%s exited with status %d; the last lines of its log:%s", name,
				seen.State.ExitCode, c.lastLines(ctx, seen)))
		} else if h := seen.State.Health; h != nil && h.Status == container.Unhealthy && len(h.Log) > 0 {
			errs = append(errs, fmt.Errorf("%s is unhealthy: its health check prints %q; the last lines of its log:%s", name,
				strings.TrimSpace(h.Log[len(h.Log)-1].Output), c.lastLines(ctx, seen)))
		}
	}
	return errors.Join(errs...)
}

func (c *Cluster) lastLines(ctx context.Context, of container.InspectResponse) string {
	var log mesh.Tail
	if err := c.runtime.copyLog(ctx, of.ID, of.Config.Tty, &log, lastLines); err != nil {
		return " " + err.Error()
	}
	text := log.String()
	return cluster.LastLines(strings.NewReader(text), 0, int64(len(text)))
}

// copyLog copies the last lines of what the engine keeps of a container's output.
func (r *Runtime) copyLog(ctx context.Context, id string, tty bool, to io.Writer, lines string) error {
	logs, err := r.engine.ContainerLogs(ctx, id, container.LogsOptions{ShowStdout: true, ShowStderr: true, Tail: lines})
	if err != nil {
		return err
	}
	defer logs.Close()
	return copyOutput(to, logs, tty)
}

// copyOutput copies what a container prints. Without a terminal, the engine sends it in frames.
func copyOutput(to io.Writer, from io.Reader, tty bool) (err error) {
	if tty {
		_, err = io.Copy(to, from)
	} else {
		_, err = stdcopy.StdCopy(to, to, from)
	}
	return err
}

// containers are all containers of the run but the holders.
func (c *Cluster) containers(ctx context.Context) ([]container.Summary, error) {
	ours := filters.NewArgs(filters.Arg("label", c.runtime.label+"="+c.spec.Run))
	all, err := c.runtime.engine.ContainerList(ctx, container.ListOptions{All: true, Filters: ours})
	return slices.DeleteFunc(all, func(one container.Summary) bool { return one.Labels[labelRole] == roleHolder }), err
}

// removeServices removes what docker compose made, after it has kept the logs of the services that
// are no nodes. A docker compose that was stopped may have left a request to the engine: so it is
// done until nothing is left.
func (c *Cluster) removeServices(ctx context.Context) error {
	err := c.keepLogs(ctx)
	for {
		stages, listErr := c.runtime.resources(ctx)
		if listErr != nil {
			return errors.Join(err, listErr)
		}
		removed, removeErr := removeRuns(ctx, stages, map[string]bool{c.spec.Run: true}, c.spec.Log)
		if removeErr != nil || len(removed) == 0 {
			return errors.Join(err, removeErr)
		}
	}
}

// keepLogs writes the logs of the services that are no nodes to the run's directory.
func (c *Cluster) keepLogs(ctx context.Context) error {
	all, err := c.containers(ctx)
	if err != nil {
		return err
	}
	folder := filepath.Join(c.spec.Dir, "services")
	for _, one := range all {
		if one.Labels[labelRole] == roleNode {
			continue
		}
		seen, err := c.runtime.engine.ContainerInspect(ctx, one.ID)
		if err != nil {
			return err
		}
		if err := os.MkdirAll(folder, 0o755); err != nil {
			return err
		}
		log, err := os.Create(filepath.Join(folder, strings.TrimPrefix(seen.Name, "/"+c.name("")+"-")+".log"))
		if err != nil {
			return err
		}
		if err := errors.Join(c.runtime.copyLog(ctx, seen.ID, seen.Config.Tty, log, "all"), log.Close()); err != nil {
			c.spec.Log("the log of %s is incomplete: %v", seen.Name, err)
		}
	}
	return nil
}

// compose runs `docker compose` on the run's own file.
func (c *Cluster) compose(ctx context.Context, args ...string) error {
	return c.composeWith(ctx, c.project, args...)
}

// composeWith gives `docker compose` a file on its standard input, because it may have passwords in
// it. The output goes to compose.log.
func (c *Cluster) composeWith(ctx context.Context, project *types.Project, args ...string) error {
	c.projecting.Lock()
	text, err := encodeProject(project)
	c.projecting.Unlock()
	if err != nil {
		return err
	}
	ctx, done := pending.For(ctx, "`docker compose "+args[0]+"`")
	defer done()
	log, err := os.OpenFile(filepath.Join(c.spec.Dir, "compose.log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	err = c.runtime.command(ctx, c.composeEnvironment(), bytes.NewReader(text), log,
		append([]string{"compose", "--progress", "plain", "--file", "-"}, args...)...)
	if err != nil {
		return fmt.Errorf("docker compose %s: %w", args[0], err)
	}
	return nil
}

// composeEnvironment has the variables that the compose file was loaded with, which secrets may
// need, but none that would choose another file or name.
func (c *Cluster) composeEnvironment() []string {
	return slices.DeleteFunc(append(os.Environ(), c.spec.Program.Compose.Environment.Values()...), func(v string) bool {
		return strings.HasPrefix(v, "COMPOSE_")
	})
}

// healthCommand is the command of a health check; nil: there is none.
func healthCommand(test, shell []string) []string {
	if len(test) < 2 {
		return nil
	}
	switch test[0] {
	case "CMD":
		return test[1:]
	case "CMD-SHELL":
		if len(shell) == 0 {
			shell = []string{"/bin/sh", "-c"}
		}
		return append(slices.Clone(shell), test[1])
	}
	return nil
}

// Healthy implements cluster.Healther.
func (c *Cluster) Healthy(ctx context.Context, name string) error {
	return c.at(name, func(n *node) error {
		n.renewing.Lock()
		check := n.health
		n.renewing.Unlock()
		if check == nil {
			return nil
		}
		_, err := n.exec(ctx, check)
		return err
	})
}
