package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/cluster"
	"schism/kubernetes"
)

// Runtime is the runtime of package kubernetes as seen from outside of a cluster.
type Runtime struct{}

var _ cluster.Remote = Runtime{}

// Name implements cluster.Runtime.
func (Runtime) Name() string { return new(kubernetes.Runtime).Name() }

// Lacks implements cluster.Runtime. Only the run in the cluster knows what its machines lack.
func (Runtime) Lacks(string) error { return nil }

// Send implements cluster.Remote. The job's Place must be a kubernetes.Place.
func (Runtime) Send(ctx context.Context, job cluster.Job) error {
	place, ok := job.Place.(kubernetes.Place)
	if !ok {
		return fmt.Errorf("the place of the run is a %T, want a kubernetes.Place", job.Place)
	}
	if job.Nodes.Binary != job.Binary {
		place.Architecture = cmp.Or(place.Architecture, builtFor(job.Nodes.Binary))
	}
	return Run{
		ID: job.Run, Place: place, Scenario: job.Scenario, Args: job.Args, Dir: job.Dir, Progress: job.Progress,
		Programs: func(ctx context.Context, architecture string) ([]Program, error) {
			return programs(ctx, job, architecture)
		},
	}.Do(ctx)
}

// programs returns what the pod of the run needs from this machine. schism is the last one, because
// the run begins when it arrives.
func programs(ctx context.Context, job cluster.Job, architecture string) (all []Program, err error) {
	log := func(format string, args ...any) { fmt.Fprintf(job.Progress, format+"\n", args...) }
	switch nodes := job.Nodes; {
	case nodes.Module.Command != "":
		binary, err := nodes.Module.Compile(ctx, architecture, log)
		if err != nil {
			return nil, err
		}
		all = append(all, Program{From: binary, To: kubernetes.ModulePath(nodes.Module)})
	case nodes.Binary != "" && nodes.Binary != job.Binary: // the scenario has its path, or a name on the PATH
		all = append(all, Program{From: nodes.Binary, To: nodes.Binary})
	}
	for _, file := range slices.Concat(job.Nodes.Tools, job.Files) {
		all = append(all, Program{From: file, To: file})
	}
	schism, err := job.Static(ctx, job.Binary, architecture, log)
	return append(all, Program{From: schism, To: kubernetes.Program}), err
}

// Start returns an error. It exists because a table of runtimes holds a cluster.Runtime.
//
// Deprecated: Use Send.
func (Runtime) Start(context.Context, cluster.Spec) (cluster.Cluster, error) {
	return nil, errors.New("a cluster of pods is started from a pod")
}

// Available implements an interface of package run.
func (Runtime) Available(ctx context.Context) (string, error) {
	known, err := contexts(ctx)
	if err != nil {
		return "", err
	}
	return "kubectl knows " + strings.Join(known, ", "), nil
}
