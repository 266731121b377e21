package run

import (
	"schism/cluster"
	"schism/history"
	"schism/internal/secrets"
	"schism/nemesis"
	"schism/workload"
)

// serving are the nodes that serve clients.
func (r *run) serving() []string { return r.s.Layout().Serving(r.s.Nodes()) }

// forClients returns a node as drivers and client programs see it. With links, they reach it
// through a proxy.
func (r *run) forClients(name string, links *nemesis.ClientLinks) cluster.Node {
	if links == nil && len(r.s.Layout().ClientsAt) == 0 {
		return r.node(name)
	}
	return cluster.Node{Name: name, Cluster: clientSide{r.cluster, r.serving(), links}}
}

// dial makes a client of the workload or the schedule.
func (r *run) dial(node string) workload.Client { return r.session.Dial(r.forClients(node, r.links)) }

// dialDirectly makes a client whose link no fault touches.
func (r *run) dialDirectly(node string) workload.Client {
	return r.session.Dial(r.forClients(node, nil))
}

// clientSide is the cluster as clients see it.
type clientSide struct {
	cluster.Cluster
	nodes []string             // that serve clients
	links *nemesis.ClientLinks // nil: there are no proxies
}

func (c clientSide) Nodes() []string { return c.nodes }

func (c clientSide) Address(node, port string) string {
	address := c.Cluster.Address(node, port)
	if c.links == nil || address == "" {
		return address
	}
	return c.links.Address(node, address)
}

// clientRecorder records the events of the clients that dial makes.
type clientRecorder struct{ r *run }

func (c clientRecorder) Record(e history.Event) (history.Event, error) {
	if c.r.links != nil {
		c.r.links.Note(e)
	}
	return masked{c.r.tally}.Record(e)
}

// masked hides secrets in the errors of operations: a server may quote a password.
type masked struct{ workload.Recorder }

func (m masked) Record(e history.Event) (history.Event, error) {
	e.Error = secrets.Mask(e.Error)
	return m.Recorder.Record(e)
}
