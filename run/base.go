package run

import (
	"schism/cluster"
	"schism/history"
	"schism/nemesis"
	"schism/scenario"
	"schism/workload"
)

// base is what all parts of a run share. Only the goroutine of Run changes its fields.
type base struct {
	s       *scenario.Scenario // resolved: it has the seed and the runtime of this run
	o       Options
	bounds  bounds
	roster  *nemesis.Roster
	dir     history.RunDir
	log     *runLog         // nil if the run takes place elsewhere
	cluster cluster.Cluster // nil if it did not start, or was removed after an error
}

func (b *base) kind() workload.Kind {
	kind, _ := workload.Find(b.s.Workload.Name) // Parse has checked the name
	return kind
}

func (b *base) node(name string) cluster.Node { return cluster.Node{Name: name, Cluster: b.cluster} }

// serving are the nodes that serve clients.
func (b *base) serving() []string { return b.s.Layout().Serving(b.s.Nodes()) }
