package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"os"

	"schism/cluster"
	"schism/internal/lazy"
	"schism/internal/nodeset"
)

// Options say where and with what a Runtime works.
type Options struct {
	API       *API
	Namespace string // for everything that a Runtime creates
	// Pods is the namespace of nodes that schism does not start; "": Namespace.
	Pods string
	// Image has a shell and its usual commands. schism runs in it, and nodes that are binaries.
	Image string
	// Binary is schism itself. It needs no shared libraries.
	Binary string
	// PullSecrets are the names of secrets in Namespace for private images, with spaces between them.
	PullSecrets string
	// Architectures are those of the machines of the nodes, with spaces between them; "": that of this
	// process. For each other one, schism is at ProgramFor(Binary, architecture).
	Architectures string
}

// Runtime starts clusters. It implements cluster.Runtime.
type Runtime struct{ Options }

// Environment of a schism that runs in a pod: see Options.
const (
	envImage         = "SCHISM_IMAGE"
	envPods          = "SCHISM_PODS"
	envPullSecrets   = "SCHISM_PULL_SECRETS"
	envArchitectures = "SCHISM_ARCHITECTURES"
)

// New returns the runtime for a schism that runs in a pod.
func New(binary string) (*Runtime, error) {
	api, namespace, err := ownAPI()
	if err != nil {
		return nil, err
	}
	return &Runtime{Options{API: api, Namespace: namespace, Image: os.Getenv(envImage), Pods: os.Getenv(envPods),
		Binary: binary, PullSecrets: os.Getenv(envPullSecrets), Architectures: os.Getenv(envArchitectures)}}, nil
}

// Name implements cluster.Runtime.
func (*Runtime) Name() string { return "kubernetes" }

// Available implements an interface of package run.
func (r *Runtime) Available(ctx context.Context) (string, error) {
	var version struct{ GitVersion string }
	if err := r.API.call(ctx, "GET", "/version", nil, &version); err != nil {
		return "", err
	}
	return fmt.Sprintf("Kubernetes %s, namespace %s", version.GitVersion, r.Namespace), nil
}

var validRun = lazy.Regexp(`^[a-z0-9-]{1,40}$`)

// Start implements cluster.Runtime.
func (r *Runtime) Start(ctx context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	if !validRun().MatchString(spec.Run) {
		return nil, fmt.Errorf("kubernetes: invalid run name %q: want 1 to 40 characters of a-z, 0-9 and -", spec.Run)
	}
	if spec.FaultyDisks && spec.Program.Running {
		return nil, fmt.Errorf("kubernetes: %w", ErrForeignDisk)
	}
	spec.Program = compiled(spec.Program)
	if err := CheckProgram(spec.Program, spec.Nodes); err != nil {
		return nil, fmt.Errorf("kubernetes: %w", err)
	}
	c := newCluster(r, spec)
	if err := c.bringUp(ctx); err != nil {
		// The caller's context may be what ended the start.
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), answerTime)
		defer cancel()
		return nil, errors.Join(fmt.Errorf("kubernetes: start of run %s: %w", spec.Run, err), c.Close(undo))
	}
	return c, nil
}

// Locate finds pods that already run, for clients alone: the cluster knows their addresses, but it
// has no agents, and needs no Close.
func (r *Runtime) Locate(ctx context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	c := newCluster(r, spec)
	defer c.end()
	return c, nodeset.Each(c.nodes, func(n *node) error {
		seen, err := c.awaitPod(ctx, c.namespace, n.Name)
		if err != nil {
			return err
		}
		return n.learn(seen)
	})
}
