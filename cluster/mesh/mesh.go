// Package mesh is schism's side of the net agents. Each node of a cluster has an agent, and a Mesh
// orders them to drop or delay packets, to stop processes, and to change clocks.
//
// Docker and Kubernetes use it, and so do child processes that have network namespaces.
package mesh

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"schism/cluster"
	"schism/cluster/netagent"
	"schism/cluster/wallclock"
	"schism/internal/nodeset"
)

// Mesh is all nodes of a cluster. It implements the parts of cluster.Cluster that the agents carry
// out.
type Mesh struct {
	runtime string // begins each error
	spec    cluster.Spec
	nodes   []*Node

	// Closing is set before the agents are ended: their end is no incident then.
	Closing atomic.Bool

	cutting sync.Mutex // held during SetCuts and Impair, so that two calls do not mix

	impaired atomic.Pointer[map[cluster.Link]cluster.Impairment] // as last ordered

	probes sync.Map // each *probe that is under way, by its nonce
}

// Node is what a Mesh knows about a node. A runtime sets the fields before the first fault.
type Node struct {
	Name      string
	Agent     *Conn
	ProbePort uint16
	Addresses map[string]netip.Addr // by the names of the networks
	LinkLocal []netip.Addr          // more addresses from which it can send
}

// String returns the name of the node.
func (n *Node) String() string { return n.Name }

// New returns the mesh of a cluster whose agents do not run yet.
func New(runtime string, spec cluster.Spec) *Mesh {
	m := &Mesh{runtime: runtime, spec: spec}
	m.impaired.Store(new(map[cluster.Link]cluster.Impairment))
	for _, name := range slices.Concat(spec.Nodes, spec.Services) {
		m.nodes = append(m.nodes, &Node{Name: name})
	}
	return m
}

// Members returns all nodes in the order of the Spec, and then its services.
func (m *Mesh) Members() []*Node { return m.nodes }

// LogFile implements cluster.Logs.
func (m *Mesh) LogFile(node string) string { return m.spec.LogFile(node) }

// Nodes implements cluster.Cluster.
func (m *Mesh) Nodes() []string { return slices.Clone(m.spec.Nodes) }

func (m *Mesh) errorf(format string, args ...any) error {
	return fmt.Errorf(m.runtime+": "+format, args...)
}

func (m *Mesh) node(name string) (*Node, error) { return nodeset.Find(m.runtime, m.nodes, name) }

// ask sends a request to the agent of a node, and adds the node's name to an error.
func (m *Mesh) ask(ctx context.Context, name string, req netagent.Request) (answer netagent.Message, err error) {
	err = nodeset.At(m.runtime, m.nodes, name, func(n *Node) error {
		answer, err = n.Agent.Ask(ctx, req)
		return err
	})
	return answer, err
}

// order is ask for a request whose answer has no content.
func (m *Mesh) order(ctx context.Context, name string, req netagent.Request) error {
	_, err := m.ask(ctx, name, req)
	return err
}

// PauseNode implements cluster.Cluster. It stops all processes of the node, including its children.
func (m *Mesh) PauseNode(ctx context.Context, name string) error {
	return m.order(ctx, name, netagent.Request{Do: netagent.Stop})
}

// ResumeNode implements cluster.Cluster.
func (m *Mesh) ResumeNode(ctx context.Context, name string) error {
	return m.order(ctx, name, netagent.Request{Do: netagent.Continue})
}

// State returns the state of the node's processes.
func (n *Node) State(ctx context.Context) (cluster.State, error) {
	answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.Look})
	if err != nil {
		return "", err
	}
	switch found := answer.Processes; {
	case found.Held:
		return cluster.Stopped, nil
	case found.Running > 0:
		return cluster.Running, nil
	case found.Stopped > 0:
		return cluster.Paused, nil
	}
	return cluster.Stopped, nil
}

// heard handles the events that an agent sends.
func (m *Mesh) heard(n *Node, said netagent.Message) {
	switch said.Event {
	case netagent.Arrived:
		m.arrived(said.Nonce, cluster.Link{From: said.From, To: n.Name})
	case netagent.Back:
		m.spec.Log("%s: its net agent is connected to this process again", n.Name)
	case netagent.DeadMan:
		if said.Error == "" && said.Undone.Nothing() {
			// There were no faults, so the history is still correct.
			m.spec.Log("%s: %s; no fault was in force", n.Name, said.Undone.Why)
			return
		}
		if said.Undone.Why == wallclock.WasRight {
			m.spec.Report(cluster.Incident{Node: n.Name, Kind: cluster.DeadMan, What: said.Undone.Why})
			return
		}
		did := "undid"
		if said.Error != "" {
			did = "could not undo (" + said.Error + ")"
		}
		what := fmt.Sprintf("%s: its net agent %s the faults on this node: links cut: %d, impaired: %d, processes "+
			"stopped: %v, disk failing: %v, clock wrong: %v",
			said.Undone.Why, did, said.Undone.Blocked, said.Undone.Impaired, said.Undone.Stopped, said.Undone.Disk,
			said.Undone.Clock)
		m.spec.Report(cluster.Incident{Node: n.Name, Kind: cluster.DeadMan, What: what})
	}
}

// Watch reports an agent that exits before the cluster is closed. Either it lost the connection to
// us and undid the faults, or its namespaces are gone, and with them the node.
func (*Mesh) Watch(n *Node) {
	agent := n.Agent.stream
	<-agent.gone
	if owner := agent.owner.Load(); !owner.mesh.Closing.Load() {
		owner.mesh.spec.Report(cluster.Incident{Node: owner.node.Name, Kind: cluster.DeadMan,
			What: fmt.Sprintf("%v: the faults on this node have been undone", agent.cause)})
	}
}
