// Package docker runs a cluster as containers of a Docker engine.
//
// Each node consists of two containers. The holder runs the net agent (package netagent) and stays
// for the whole run. It owns the node's address, and its network and process namespaces. The
// container of the node itself joins these namespaces, and can be killed and started again. This
// way the firewall rules survive: they belong to the holder's namespace, while a kill and start
// would delete the rules of the node's own namespace. A binary runs without privileges. An image
// runs with those that Docker gives it by default.
//
// All containers, networks and volumes carry labels. With these, a later run or Clean finds what a
// killed schism process left behind.
package docker

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/client"

	"schism/cluster"
	"schism/cluster/wallclock"
)

// Options configure the runtime. The zero value is right for the schism binary itself.
type Options struct {
	// AgentBinary runs in the holder containers; empty: the running executable.
	AgentBinary string
	// AgentArgs are the arguments with which AgentBinary calls netagent.Run; nil: "agent".
	AgentArgs []string
	// Publish makes clients connect to ports of 127.0.0.1 that the engine forwards. Without it,
	// clusters do so only if the nodes cannot be reached directly.
	Publish bool
}

// Runtime starts clusters on the engine that the command docker uses. It implements cluster.Runtime
// and cluster.Cleaner.
type Runtime struct {
	options Options
	engine  *client.Client
	remote  *remote // nil: the engine is not reached over ssh
	context string  // the docker context that names the engine; empty: none does
	label   string  // labelRun; a test has its own, so that other runs ignore what it creates

	podman atomic.Bool // set by Available: Podman can take seconds to report its version
}

// New returns a runtime. It does not connect to the engine yet.
func New(options Options) (*Runtime, error) {
	chosen, err := chosenEngine()
	if err != nil {
		return nil, fmt.Errorf("docker: %w", err)
	}
	engine, err := client.NewClientWithOpts(append(chosen.options, client.WithAPIVersionNegotiation())...)
	if err != nil && chosen.context != "" {
		return nil, fmt.Errorf("docker: the docker context %s names no usable engine: %w; choose another one with "+
			"`docker context use`", chosen.context, err)
	}
	if err != nil {
		return nil, fmt.Errorf("docker: the environment (DOCKER_HOST and the like) names no usable engine: %w", err)
	}
	if options.AgentArgs == nil {
		options.AgentArgs = []string{"agent"}
	}
	if options.AgentBinary == "" {
		if options.AgentBinary, err = os.Executable(); err != nil {
			return nil, fmt.Errorf("docker: cannot find the schism binary, which is also the net agent: %w", err)
		}
	}
	return &Runtime{options: options, engine: engine, remote: chosen.remote, context: chosen.context,
		label: labelRun}, nil
}

// Name implements cluster.Runtime.
func (r *Runtime) Name() string { return "docker" }

// Lacks implements cluster.Runtime. The agent has the architecture of this program. `schism doctor`
// tests what faults need from the kernel.
func (r *Runtime) Lacks(fault string) error {
	if fault == "wall-clock" && runtime.GOARCH != "amd64" {
		return wallclock.ErrSystem
	}
	return nil
}

// answerTime limits the wait for an engine that may not exist. On a busy machine, an engine has
// taken more than two seconds to answer.
const answerTime = 10 * time.Second

// networksTime limits the wait for the list of networks. An engine whose networks are locked
// answers everything else at once, but never this.
const networksTime = 30 * time.Second

// Available returns a description of the engine ("Docker Engine 20.10.24, API 1.41 at
// unix:///var/run/docker.sock"), or an error that says why schism cannot use one.
func (r *Runtime) Available(ctx context.Context) (engine string, err error) {
	answer, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	version, err := r.engine.ServerVersion(answer)
	if err != nil {
		return "", fmt.Errorf("no Docker engine answers at %s: %w; %s", r.address(), err, r.cure(err))
	}
	if version.Os != "linux" {
		return "", fmt.Errorf("the Docker engine at %s runs %s containers, but nodes need Linux containers",
			r.address(), version.Os)
	}
	list, cancel := context.WithTimeout(ctx, networksTime)
	defer cancel()
	if _, err := r.engine.NetworkList(list, network.ListOptions{}); err != nil {
		return "", fmt.Errorf("the Docker engine at %s hangs: it does not list its networks: %w; restart it",
			r.address(), err)
	}
	name := "Docker Engine " + version.Version
	for _, part := range version.Components {
		if part.Name == "Podman Engine" {
			name = "Podman " + version.Version
			r.podman.Store(true)
		}
	}
	if r.rootless(answer) {
		name += ", rootless"
	}
	return fmt.Sprintf("%s, API %s at %s", name, version.APIVersion, r.address()), nil
}

// rootless reports whether the engine runs as a normal user. Its networks are then not those of the
// machine.
func (r *Runtime) rootless(ctx context.Context) bool {
	about, err := r.engine.Info(ctx)
	return err == nil && slices.Contains(about.SecurityOptions, "name=rootless")
}

// Local reports whether the containers use the processors of this machine, and not those of a
// virtual or another one.
func (r *Runtime) Local(ctx context.Context) bool {
	about, err := r.engine.Info(ctx)
	here, _ := os.Hostname()
	return err == nil && r.remote == nil && about.Name == here
}

// cure says what to do if the engine does not answer.
func (r *Runtime) cure(err error) string {
	switch {
	case r.remote != nil:
		return "ssh must log in without a question, and the command docker must work there"
	case cluster.ContainerHere() != "" && strings.Contains(err.Error(), "permission denied"):
		return "leave out --user: files belong to the owner of the current folder anyway"
	case cluster.ContainerHere() != "" && r.engine.DaemonHost() == client.DefaultDockerHost:
		return "let the container use the engine: docker run -v /var/run/docker.sock:/var/run/docker.sock ..."
	case strings.Contains(err.Error(), "permission denied"):
		return "run `sudo usermod -aG docker $USER` and log in again"
	case r.context != "":
		return "start it, or choose another context with `docker context use`"
	}
	return "start one, or set DOCKER_HOST to its address"
}

// CanRun returns an error if no cluster can start although an engine answers.
func (r *Runtime) CanRun(ctx context.Context) error {
	if architecture := r.architecture(ctx); !native(architecture) {
		return canMake(architecture)
	}
	_, err := programFiles(ctx, r.options.AgentBinary)
	return err
}
