package run

import (
	"context"
	"slices"

	"schism/cluster"
	"schism/scenario"
)

// Kept is a cluster that keeps running after its run, because Options.Keep is set. It has no faults
// and no clients.
type Kept struct {
	Run   string // the id of the run, which is part of the names of its containers
	Nodes []KeptNode
	// Alone is true if the cluster keeps running when this process ends, until Clean removes it.
	// Otherwise it ends with this process.
	Alone bool
	// Close removes the cluster now.
	Close func(context.Context) error
}

// KeptNode is a node of a Kept cluster.
type KeptNode struct {
	Name    string
	Address string // the address for clients
	Hint    string // how a person gets into the node; empty: not possible
}

// kept returns nil unless Options.Keep is set.
func (r *run) kept() *Kept {
	if !r.o.Keep || r.cluster == nil {
		return nil
	}
	k := &Kept{Run: r.id, Alone: outlives(r.runtime.Name()), Close: r.cluster.Close}
	for _, name := range r.s.Nodes() {
		k.Nodes = append(k.Nodes, KeptNode{
			Name: name, Address: r.cluster.Address(name, cluster.ClientPort), Hint: r.cluster.Hint(name),
		})
	}
	return k
}

// outlives reports whether clusters of this runtime keep running after the process that started
// them has ended.
func outlives(runtime string) bool {
	return slices.ContainsFunc(scenario.Runtimes(),
		func(k scenario.RuntimeKind) bool { return k.Name == runtime && k.Outlives })
}
