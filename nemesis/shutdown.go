package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/logline"
	"schism/internal/nodeset"
)

// Shutdown asks nodes to exit, all at once, as a service manager does. They start again, with their
// data, when the fault ends.
type Shutdown struct{ OfNodes }

// shutdownGrace is how long a node may take to exit before it is killed, as in `docker stop`.
const shutdownGrace = 10 * time.Second

// Aim chooses the nodes.
func (s *Shutdown) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	kill, err := aimKill(ctx, pick, s.Nodes)
	return &stopNodes{kill, kill.nodes, make([]string, len(kill.nodes))}, err
}

// stopNodes is the strike of Shutdown.
type stopNodes struct {
	Strike // a kill of the same nodes
	nodes  []string
	exits  []string // by position in nodes
}

func (s *stopNodes) Describe() history.Fault {
	about := s.Strike.Describe()
	about.Effects[history.ShutDown] = s.nodes
	return about
}

// Apply takes no lock while it waits, so other faults can begin and end meanwhile.
func (s *stopNodes) Apply(ctx context.Context, e *Env) error {
	e.down.add(s.nodes, +1)
	e.shutDown.add(s.nodes, +1)
	return nodeset.Each(s.nodes, func(node string) (err error) {
		s.exits[slices.Index(s.nodes, node)], err = e.stop(ctx, node)
		return err
	})
}

// stop shuts a node down, and says how that went. Any exit status is right, but a crash is not.
func (e *Env) stop(ctx context.Context, node string) (seen string, err error) {
	stopper, ok := e.Cluster.(cluster.Stopper)
	if !ok {
		return "", errors.New("this runtime cannot shut nodes down")
	}
	if up, err := e.running(ctx, node); !up {
		return node + " was already down", err
	}
	began := clock.Now(ctx)
	exit, err := stopper.StopNode(ctx, node, shutdownGrace)
	if exit == nil {
		return fmt.Sprintf("%s still ran after %v, and was killed", node, shutdownGrace), err
	}
	words, _, _ := strings.Cut(exit.Words, logline.After)
	if e.Report != nil && (history.Exit{Signal: exit.Signal, Words: words}).Crashed() {
		crash := exit.Incident(node)
		crash.What = strings.Replace(crash.What, "unexpectedly", "unexpectedly during its shutdown", 1)
		e.Report(crash)
	}
	return fmt.Sprintf("%s exited after %v (%s)", node, clock.Since(ctx, began).Round(time.Millisecond), exit.Status), err
}

func (s *stopNodes) Bites(ctx context.Context, e *Env) (bool, string, error) {
	gone, seen, err := s.Strike.Bites(ctx, e)
	if gone {
		seen = strings.Join(s.exits, "; ")
	}
	return gone, seen, err
}

func (s *stopNodes) Undo(ctx context.Context, e *Env) error {
	e.shutDown.add(s.nodes, -1)
	return s.Strike.Undo(ctx, e)
}
