// Package cluster defines what schism needs from a place where a replicated system can run: it must
// start nodes, kill and restart them, cut the links between them, and leave nothing behind. Such a
// place is a Runtime, and a system that it has started is a Cluster.
//
// There are three runtimes. Package cluster/process runs child processes, package docker runs
// containers, and package kubernetes runs pods. A runtime says itself which faults it lacks.
package cluster

import (
	"context"
	"fmt"
	"io"
	"time"
)

// Link is one direction of the connection between two nodes: what From sends to To.
type Link struct {
	From string `json:"from"`
	To   string `json:"to"`
}

func (l Link) String() string { return l.From + "→" + l.To }

// Spec describes a cluster to start.
type Spec struct {
	Run     string // identifies the run: 1 to 40 characters of [a-z0-9-]; it becomes a part of names and labels
	Nodes   []string
	Program Program
	// Spares are those of Nodes that Start leaves stopped.
	Spares []string
	// Upgrades are other programs with the same ports, by their names: see Renewer.
	Upgrades map[string]Program
	// Services are those of Program.Compose that are no nodes, but can be the ends of links.
	Services []string
	// Dir is the directory of the run. The log of each node is written to Dir/nodes/<name>/<name>.log,
	// and continues there after a restart.
	Dir string
	// FaultyDisks puts the nodes' data on disks that can fail: see the interface of this name.
	FaultyDisks bool
	// DataAt are the nodes that hold data; empty: all. No fault strikes the disks of the others.
	DataAt []string
	// Keep lets the cluster outlive schism, if the runtime supports this. Then only an explicit call
	// of Clean removes it.
	Keep bool
	// Report receives events that no call caused, such as a network that the dead-man's switch healed.
	// It may be called from any goroutine.
	Report func(Incident)
	// Log receives one line of progress at a time ("image schism/node:1a2b built in 0.9 s").
	Log func(format string, args ...any)
	// Prepared may be nil. Start calls it when it has built or pulled the images, so that this time
	// does not count as the time that the system needs to start.
	Prepared func()
}

// Incident is something that a runtime noticed by itself. It makes the verdict of a run unknown at
// best, because the faults were not exactly those in the history.
type Incident struct {
	Node string // empty: it concerns the whole cluster
	Kind IncidentKind
	What string // description for people
	Exit Exit   // if Kind is Exited
	// LastLine is the last line of the node's log, if that line does not name the cause.
	LastLine string
}

// IncidentKind says what went wrong.
type IncidentKind string

const (
	// DeadMan: the faults on a node were undone because schism seemed to be dead, although it was not.
	DeadMan IncidentKind = "dead-man"
	// Exited: a node exited by itself.
	Exited IncidentKind = "node-exited"
	// Disconnected: the connection broke over which schism waited for the exit of a node.
	Disconnected IncidentKind = "lost-connection"
)

// State is the state of a node according to the operating system.
type State string

const (
	Running State = "running"
	Stopped State = "stopped" // never started, killed, or exited by itself
	Paused  State = "paused"
)

// Runtime starts clusters, unless it is a Remote.
type Runtime interface {
	// Name is the name of the runtime in scenarios: "docker", "process" or "kubernetes".
	Name() string
	// Start prepares the network, starts all nodes, and returns when each one passes the program's
	// readiness check. If it fails, it leaves nothing behind.
	Start(ctx context.Context, spec Spec) (Cluster, error)
	// Lacks returns why clusters of this runtime cannot carry out faults of this kind, such as loss;
	// nil if they can. Their methods for such faults return an error, but can always end them.
	Lacks(fault string) error
}

// Cluster is a started system. Its methods may be called from several goroutines.
type Cluster interface {
	Nodes() []string
	// Address returns the address at which schism reaches a port of a node. It stays the same as long
	// as the cluster exists. While the node is down, nothing answers there.
	Address(node, port string) string

	// StartNode starts a node that is not running, with its old data. It does not wait for the
	// readiness check, because a node that is cut off may never pass it.
	StartNode(ctx context.Context, node string) error
	// KillNode ends a node with SIGKILL, even if it is paused, and returns when it is gone. Its cuts
	// stay.
	KillNode(ctx context.Context, node string) error
	// State asks the operating system. It does not rely on earlier orders.
	State(ctx context.Context, node string) (State, error)

	// SetCuts cuts exactly these links, and heals all others. Because the argument is the whole
	// desired state, a second call with the same links changes nothing, and nil heals everything.
	SetCuts(ctx context.Context, cut []Link) error
	// Probe sends a message over each link, and reports which messages arrived. The confirmation does
	// not use the faulty network, so each direction is measured separately. A link counts as silent if
	// nothing arrives within wait.
	Probe(ctx context.Context, links []Link, wait time.Duration) (map[Link]bool, error)

	Pauser
	Impairer
	Disks
	FaultyDisks
	Execer
	WallClocks

	// Hint shows people how to get into a node that was kept.
	Hint(node string) string

	// Close removes everything that Start created, including the data, but not the logs. It continues
	// if a part fails, and may be called twice.
	Close(ctx context.Context) error
}

// Remains is what a dead run left behind.
type Remains struct {
	Run  string
	What []string // description for people: "container schism-1a2b-n1"
}

// Cleaner is an optional interface of a Runtime.
type Cleaner interface {
	// Clean removes what dead runs left behind, and returns a list of it. It only touches runs whose
	// schism process is certainly dead, and only things that schism created. It reports each removal
	// to log.
	Clean(ctx context.Context, log io.Writer) ([]Remains, error)
}

// RunCleaner is an optional interface of a Cleaner. It removes what a single dead run left behind.
type RunCleaner interface {
	CleanRun(ctx context.Context, run string, log io.Writer) ([]Remains, error)
}

// AllLinks returns all links between different nodes, in order.
func AllLinks(nodes []string) []Link {
	var links []Link
	for _, from := range nodes {
		for _, to := range nodes {
			if from != to {
				links = append(links, Link{From: from, To: to})
			}
		}
	}
	return links
}

// Names returns the node names n1 … nN.
func Names(n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("n%d", i+1)
	}
	return names
}
