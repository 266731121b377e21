package run

import "schism/cluster"

// serving are the nodes that serve clients.
func (r *run) serving() []string { return r.s.Layout().Serving(r.s.Nodes()) }

// forClients returns a node as drivers and client programs see it.
func (r *run) forClients(name string) cluster.Node {
	if len(r.s.Layout().ClientsAt) == 0 {
		return r.node(name)
	}
	return cluster.Node{Name: name, Cluster: clientSide{r.cluster, r}}
}

// clientSide is the cluster without the nodes that serve no clients.
type clientSide struct {
	cluster.Cluster
	r *run
}

func (c clientSide) Nodes() []string { return c.r.serving() }
