package cluster

import (
	"context"
	"maps"
	"slices"
)

// Renewer is an optional interface of a Cluster, for upgrades and for changes of the members.
type Renewer interface {
	// Renew changes what a stopped node runs from its next start on. It keeps its addresses.
	Renew(ctx context.Context, node string, r Renewal) error
}

// Renewal is all that can change about a node.
type Renewal struct {
	Upgrade string   // a name in Spec.Upgrades; empty: Spec.Program
	Changes *Changes // for its View; nil: it has been a member from the start
	Joining bool     // each start is like its first one
	Wipe    bool     // remove its data now
}

// Changes is what additions and removals have made of a cluster.
type Changes struct {
	Members []string       // in order, with the node that is being added
	Added   map[string]int // how often each node was added
	Answer  string         // of the system, when it accepted the node of the view
	Member  string         // the node that a command adds or removes
}

// Members returns the nodes that belong to the cluster, as far as the node was given them.
func (v View) Members() []string {
	if v.Changes != nil {
		return v.Changes.Members
	}
	return v.Founders()
}

// Founders returns the nodes with which the cluster started.
func (v View) Founders() []string {
	return slices.DeleteFunc(slices.Clone(v.Nodes), func(n string) bool { return slices.Contains(v.Spares, n) })
}

// Added returns how often a node was added to the running cluster, each time with an empty disk.
func (v View) Added(node string) int {
	if v.Changes == nil {
		return 0
	}
	return v.Changes.Added[node]
}

// Programs returns the program with which the nodes start, under the empty name, and the upgrades.
func (s Spec) Programs() map[string]Program {
	all := map[string]Program{"": s.Program}
	maps.Copy(all, s.Upgrades)
	return all
}

// Renewed returns the program of a node after a renewal.
func (s Spec) Renewed(r Renewal) Program {
	p := s.Programs()[r.Upgrade]
	if r.Joining {
		p.Restart = nil
	}
	p.Args, p.Env = r.Changes.seeing(p.Args), r.Changes.seeing(p.Env)
	p.Files, p.Restart = r.Changes.seeing(p.Files), r.Changes.seeing(p.Restart)
	return p
}

func (c *Changes) seeing[T any](f func(View) T) func(View) T {
	if f == nil {
		return nil
	}
	return func(v View) T {
		v.Changes = c
		return f(v)
	}
}

// Start returns the setup for one start of a node. again says that it has run before.
func (p Program) Start(v View, again bool) Setup {
	if again && p.Restart != nil {
		return p.Restart(v)
	}
	return p.Setup(v)
}

// Files returns the files to place for a renewal. The others stay as the node has left them: some
// programs rewrite their configuration.
func (r Renewal) Files(before, now Setup) map[string]string {
	files := maps.Clone(now.Files)
	maps.DeleteFunc(files, func(name, content string) bool { return !r.Wipe && before.Files[name] == content })
	return files
}
