package cluster

import (
	"context"
	"io"
)

// Remote is a Runtime whose nodes this process cannot reach, such as Kubernetes from outside. The
// whole run takes place there, with its clients and faults: a caller uses Send in place of Start.
type Remote interface {
	Runtime
	// Send carries out a run, and returns when its files are in job.Dir. If ctx ends, it asks the run
	// to end early, as an interrupt does.
	Send(ctx context.Context, job Job) error
}

// Job is a run that a Remote carries out.
type Job struct {
	Run      string   // as in Spec
	Place    any      // the runtime's own section of the scenario, such as a kubernetes.Place
	Scenario []byte   // with everything chosen
	Args     []string // more arguments of schism run
	Nodes    Program
	Files    []string // that the run reads, at the same paths as on this machine
	Binary   string   // schism on this machine
	// Static returns the path of a build of binary that runs on any Linux of this architecture.
	Static func(ctx context.Context, binary, architecture string, log func(string, ...any)) (string, error)

	Dir      string    // an empty folder for the files of the run
	Progress io.Writer // receives what the run prints, a line at a time
}
