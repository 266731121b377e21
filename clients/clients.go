// Package clients defines what a driver must do: execute the operations of a workload on one node
// of a system. Each driver has a folder below this one. A driver knows the protocol of a system,
// and not how its nodes are started, which is the matter of package systems.
package clients

import (
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// Driver is a way to talk to a system, with its settings. It must be a pointer to a struct, whose
// `yaml` tags are the scenario's client.options.
type Driver interface {
	// Operations are those that the driver can execute. `schism plan` refuses a workload that needs
	// others.
	Operations() Operations
	// Dial makes a client of a node, which connects with its first operation.
	Dial(n cluster.Node) workload.Client
}

// Checker is an optional ability of a Driver with settings: it reports invalid ones.
type Checker interface {
	Driver
	Check(d *strictyaml.Document)
}

// Sizer is an optional ability of a Driver: it stores values as Op.Pad returns them. Without it, a
// scenario cannot choose the size of values.
type Sizer interface {
	Driver
	StoresPadding()
}

// Aborter is an optional ability of a Driver: its clients execute all parts of a transaction with
// Op.Abort, and then make the system undo them. Without it, a scenario cannot ask for aborts.
type Aborter interface {
	Driver
	Aborts()
}

// Remover is an optional ability of a Driver: it can remove what clients wrote. A run needs it for
// a database that it did not start.
type Remover interface {
	Driver
	// Writes says for people what clients write to: "the tables a and b".
	Writes() string
	// Remove removes this, and nothing else.
	Remove(ctx context.Context, nodes []cluster.Node) error
}

// Prefix is reserved for the keys of schism in a database that has other data.
const Prefix = "schism-scratch/"

// Prefixer is a Remover for a database in which all users share one space of keys.
type Prefixer interface {
	Remover
	// UsePrefix makes clients store each key behind Prefix. The history has the keys without it.
	UsePrefix()
}

// Operations are the functions that a driver supports, such as history.Read, by the model of the
// workload, such as history.ModelSet: a read of a register and a read of a set are different
// commands in most systems.
type Operations map[string][]string

// Of returns all operations of these models.
func Of(models ...string) Operations {
	all := make(Operations)
	for _, kind := range workload.Kinds() {
		if slices.Contains(models, kind.Model) {
			all[kind.Model] = slices.Sorted(maps.Keys(kind.Mix))
		}
	}
	return all
}

// Models are those of all workloads that are not optional.
func Models() []string {
	var models []string
	for _, kind := range workload.Kinds() {
		if !kind.Optional {
			models = append(models, kind.Model)
		}
	}
	return models
}

// NotSent is the answer to an operation that never left the client: it definitely had no effect.
func NotSent(why string) workload.Answer {
	return workload.Answer{Kind: history.Fail, Error: history.NotSent + why}
}

// Reason is the error of an attempt in a few words, without the addresses, which differ from run to
// run.
func Reason(ctx context.Context, err error) string {
	var network *net.OpError
	var request *url.Error
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(ctx.Err(), context.DeadlineExceeded):
		return "no answer in time"
	case errors.As(err, &network):
		return network.Op + ": " + network.Err.Error()
	case errors.As(err, &request):
		return request.Err.Error()
	}
	return err.Error()
}

// Starter is an optional ability of a Driver: its clients share something that lasts as long as a
// run, such as programs beside schism, or tables.
type Starter interface {
	Driver
	// Start is called before the cluster starts. Its error ends the run.
	Start(r Run) (Session, error)
}

// Run is what a driver may know about the run of its clients.
type Run struct {
	Dir string // for logs of the clients; it may not exist yet
	// Report takes what casts doubt on the run. The verdict is unknown at best then. It may be called
	// from any goroutine.
	Report func(cluster.Incident)
	// Consumers is true if the clients take messages from queues. Even an idle connection may then
	// take some.
	Consumers bool
	// Tried is true if a Checkup follows Setup, which then need not try the clients itself.
	Tried bool
	// Proven is true if the clients have got the right answers in an earlier run. Setup then only
	// waits until the nodes serve them.
	Proven bool
	// Stderr takes a copy of the messages of client programs. It may be nil.
	Stderr io.Writer
}

// Session makes the clients of one run.
type Session interface {
	// Setup prepares the system once, when the cluster is ready and no client has begun.
	Setup(ctx context.Context, nodes []cluster.Node) error
	// Dial makes a client of a node, as Driver.Dial does.
	Dial(n cluster.Node) workload.Client
	// Close ends all clients that are still there.
	Close()
}

// Start makes the session of any driver.
func Start(d Driver, r Run) (Session, error) {
	if s, ok := d.(Starter); ok {
		return s.Start(r)
	}
	return Alone(d), nil
}

// Alone returns the session of a driver whose clients share nothing.
func Alone(d Driver) Session { return alone{d} }

type alone struct{ Driver }

func (alone) Setup(context.Context, []cluster.Node) error { return nil }

func (alone) Close() {}
