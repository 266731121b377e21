package run

import (
	"context"
	"io"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/run/internal/hooks"
)

// bounds are the time limits of the phases of a run that wait.
type bounds struct {
	startup time.Duration // how long a new cluster has needed until it served; 0 until then
	ready   time.Duration // from the start of the nodes to a cluster that is ready
	recover time.Duration // from the last heal until the nodes have caught up
	final   time.Duration // to read states that can be compared; also to read every key
	remove  time.Duration // to undo leftover faults; also to remove the cluster
}

func usualBounds() bounds {
	return bounds{ready: time.Minute, recover: 30 * time.Second, final: 30 * time.Second, remove: 30 * time.Second}
}

// Options change how a scenario is run. The command line sets them.
type Options struct {
	Runtime string // replaces the runtime of the scenario, unless it is empty
	Context string // names the Kubernetes cluster of the run, unless it is empty: a context of kubectl
	Seed    uint64 // replaces the seed of the scenario, unless it is 0
	// Remote executes the whole run elsewhere, in place of the scenario's runtime, unless it is
	// nil.
	Remote cluster.Remote
	// Yes allows faults and writes in a namespace of Kubernetes that schism did not create.
	Yes bool
	// Store is the directory in which the run creates its own directory. If Out is set, it is the
	// run's directory itself.
	Store, Out string
	// Binary is the path of the program schism, which runs the nodes. If it is empty, this program
	// is used. Other programs use the tool schism/cmd/schism of their module.
	Binary string
	// Progress receives lines for the user during the run; nil discards them. It may be a Viewer.
	Progress io.Writer
	// Keep leaves the cluster running after the run.
	Keep bool
	// MaxData limits the copy of the nodes' data that a run keeps after an anomaly, in bytes. 0
	// means 500 MB, and a negative value no copy.
	MaxData int64
	// StopOnAnomaly ends the run at the first certain anomaly: the clients and faults stop, and the
	// run finishes as usual.
	StopOnAnomaly bool

	// The remaining options serve the hunt, which makes hundreds of short runs. No flag sets them,
	// and their zero values change nothing. They are public, so they must stay where they are. Do
	// not extend this list: further hooks belong into Hunt.

	Hunt hooks.Hunt

	// StopAt is like StopOnAnomaly, but only for the anomaly with this name. Runs in Kubernetes
	// ignore it.
	StopAt string
	// GiveUp interrupts the last reads after this time, and likewise the wait for a system that
	// does not serve. Such a run is not valid, but does not prove that the system is stuck. With
	// StopAt, the time without a write since the last fault counts too. Runs in Kubernetes ignore it.
	GiveUp time.Duration
	// Finishing is called when the clients have stopped, or the system is not back. Another run can
	// then start while this one only waits. The run calls done when the wait is over.
	Finishing func() (done func())

	// With these four, several runs use one cluster in turn.

	// Start replaces the runtime's own Start.
	Start func(context.Context, cluster.Runtime, cluster.Spec) (cluster.Cluster, error)
	// Stop replaces the cluster's own Close.
	Stop func(context.Context) error
	// Round is how many runs have used the cluster before. Each of them has keys of its own.
	Round int
	// Started gets the time that the cluster needed to accept the set-up of the clients. It returns
	// the time that a new cluster needs, which is longer if this one was used before.
	Started func(took time.Duration) time.Duration
}

// Outcome is the result of a run that has a verdict.
type Outcome struct {
	Dir    history.RunDir
	Result *checker.Result
	// Unwritten names the result files that could not be written. It is usually nil.
	Unwritten error
	Kept      *Kept // nil unless Options.Keep is set
}
