// Package memory is a cluster, a system and a driver that need no process, socket or real time.
// With them, a test of runs, suites or hunts can use testing/synctest. It is then fast, and its
// verdict does not depend on how busy the machine is.
//
// Call Register in TestMain, name one of the systems in the scenario, and give Start to
// run.Options.
package memory

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/history"
)

// Cluster is a replicated store for every workload. Its nodes can be killed, paused and cut off.
type Cluster struct {
	Probes atomic.Int64 // counts the readiness checks that nodes have answered

	cluster.Cluster // nil: it has no other faults

	spec    cluster.Spec
	defects []string

	mu      sync.Mutex // guards the rest
	nodes   map[string]*node
	members []string
	dropped bool // a change of the members
	// committed are the members that the next write brings back; nil: they stay.
	committed []string
	cut       []cluster.Link
	log       []entry   // what is committed
	term      uint64    // of the last election
	leader    string    // empty: no node leads a majority
	vacant    time.Time // when the election began
	copied    bool      // a leader has stayed for copyTime
	broken    broken
}

// clusters has each running Cluster by its address. Clients find it there, even if a run has
// wrapped it.
var clusters sync.Map

// Start is for run.Options.Start. It starts a *Cluster, whatever the runtime is.
func Start(ctx context.Context, _ cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
	c := &Cluster{spec: spec, defects: spec.Program.Args(cluster.View{}), nodes: make(map[string]*node)}
	for _, name := range spec.Nodes {
		c.nodes[name] = &node{state: cluster.Stopped, data: make(data)}
	}
	c.members = c.founders()
	for _, name := range c.members {
		if err := c.StartNode(ctx, name); err != nil {
			return nil, err
		}
	}
	clusters.Store(c.Address("", ""), c)
	return c, nil
}

// Close makes the cluster unreachable.
func (c *Cluster) Close(context.Context) error {
	clusters.Delete(c.Address("", ""))
	return nil
}

// Nodes returns the names of the nodes.
func (c *Cluster) Nodes() []string { return c.spec.Nodes }

// Address is the same for all nodes and ports.
func (c *Cluster) Address(_, _ string) string { return fmt.Sprintf("%p", c) }

// with calls f while it holds the lock. Before and after that, the nodes do all that is due.
func (c *Cluster) with(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.step()
	f()
	c.step()
}

// StartNode starts a node as a follower, and says so in its log.
func (c *Cluster) StartNode(_ context.Context, name string) error {
	crashes, line := false, "started"
	c.with(func() {
		n := c.nodes[name]
		crashes = n.crashes
		if crashes {
			line = "cannot read the data"
			return
		}
		n.state, n.leader, n.starts = cluster.Running, "", n.starts+1
	})
	log, err := c.spec.OpenLog(name)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(log, line)
	if crashes {
		c.spec.Report(cluster.Exit{Status: "exit status 1", Words: line}.Incident(name))
	}
	return errors.Join(err, log.Close())
}

// LogFile implements cluster.Logs.
func (c *Cluster) LogFile(name string) string { return history.RunDir(c.spec.Dir).NodeLog(name) }

// KillNode stops a node.
func (c *Cluster) KillNode(_ context.Context, name string) error {
	c.set(name, cluster.Stopped)
	return nil
}

// StopNode implements cluster.Stopper.
func (c *Cluster) StopNode(ctx context.Context, name string, _ time.Duration) (*cluster.Exit, error) {
	return &cluster.Exit{Status: "exit status 0"}, c.KillNode(ctx, name)
}

// PauseNode freezes a node.
func (c *Cluster) PauseNode(_ context.Context, name string) error {
	c.set(name, cluster.Paused)
	return nil
}

// ResumeNode lets a node continue.
func (c *Cluster) ResumeNode(_ context.Context, name string) error {
	c.set(name, cluster.Running)
	return nil
}

// Exit lets a node exit by itself.
func (c *Cluster) Exit(name string, how cluster.Exit) {
	c.set(name, cluster.Stopped)
	c.spec.Report(how.Incident(name))
}

// Hang makes a node silent, although it runs.
func (c *Cluster) Hang(name string) { c.with(func() { c.nodes[name].hangs = true }) }

// ClosePorts makes a node refuse all connections, although it runs.
func (c *Cluster) ClosePorts(name string) { c.with(func() { c.nodes[name].closed = true }) }

// Wake ends what Hang began.
func (c *Cluster) Wake(name string) { c.with(func() { c.nodes[name].hangs = false }) }

// Refuse makes a node refuse all operations of clients, although it is ready.
func (c *Cluster) Refuse(name string) { c.with(func() { c.nodes[name].refuses = true }) }

func (c *Cluster) set(name string, s cluster.State) { c.with(func() { c.nodes[name].state = s }) }

// State returns the state of a node.
func (c *Cluster) State(_ context.Context, name string) (s cluster.State, _ error) {
	c.with(func() { s = c.nodes[name].state })
	return s, nil
}

// SetCuts cuts exactly these links.
func (c *Cluster) SetCuts(_ context.Context, cut []cluster.Link) error {
	c.with(func() { c.cut = slices.Clone(cut) })
	return nil
}

// Probe reports at once which links are not cut.
func (c *Cluster) Probe(_ context.Context, links []cluster.Link, _ time.Duration) (map[cluster.Link]bool, error) {
	arrived := make(map[cluster.Link]bool)
	c.with(func() {
		for _, l := range links {
			arrived[l] = !slices.Contains(c.cut, l)
		}
	})
	return arrived, nil
}

// Impair can only end impairments, as each run does at its end.
func (c *Cluster) Impair(_ context.Context, links map[cluster.Link]cluster.Impairment) error {
	if len(links) > 0 {
		return errors.ErrUnsupported
	}
	return nil
}

// SetWallClock can only make a clock right, as each run does at its end.
func (c *Cluster) SetWallClock(_ context.Context, _ string, s cluster.ClockShift) error {
	if s != (cluster.ClockShift{}) {
		return errors.ErrUnsupported
	}
	return nil
}

// Traffic is that of a leader which replicates to its followers.
func (c *Cluster) Traffic(_ context.Context, during time.Duration) (map[cluster.Link]uint64, error) {
	time.Sleep(during)
	sent := make(map[cluster.Link]uint64)
	c.with(func() {
		for _, name := range c.members {
			if c.served(name) && name != c.leader {
				sent[cluster.Link{From: c.leader, To: name}], sent[cluster.Link{From: name, To: c.leader}] = 100, 10
			}
		}
	})
	return sent, nil
}
