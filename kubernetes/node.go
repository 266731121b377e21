package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"strconv"
	"sync"
	"sync/atomic"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/wait"
)

// node is one node: its pod, its agent, its program and its log.
type node struct {
	*mesh.Node
	cluster    *Cluster
	pod        string // its name
	container  string // in which commands run
	uid        string
	machine    string
	containers []string               // ids of those that belong to the node
	ip         atomic.Pointer[string] // at which clients reach it
	log        *os.File
	program    program
	replaced   atomic.Bool // a new pod with its name runs, which has no agent

	mu sync.Mutex // held during a start or a kill
}

// program is what runs in the pod of a node.
type program interface {
	// begin is called once, when all pods have an agent.
	begin(ctx context.Context) error
	// start returns when it runs, or has exited again.
	start(ctx context.Context) error
	// kill returns when it has exited. It does nothing if the program does not run.
	kill(ctx context.Context) error
	// ended is closed when the program ends that was started last; nil: this is not known.
	ended() <-chan struct{}
	// command is what runs in the pod for a command that is given to Exec.
	command(given []string) []string
}

func (n *node) openLog() (err error) {
	n.log, err = n.cluster.spec.OpenLog(n.Name)
	return err
}

// startAgent runs the net agent of the node in the agent pod of its machine.
func (n *node) startAgent(ctx context.Context) error {
	r, pod := n.cluster.runtime, n.cluster.agents[n.machine]
	s, err := r.API.exec(ctx, r.Namespace, pod, roleAgent,
		append([]string{Program, "pod", "agent", n.uid, recordsFolder}, n.containers...))
	if err != nil {
		return fmt.Errorf("its net agent did not start: %w", err)
	}
	n.cluster.Attach(n.Node, s, s.copy)
	if n.ProbePort, err = n.Agent.AwaitReady(ctx); err != nil {
		return err
	}
	go n.cluster.Watch(n.Node)
	return nil
}

// learn reads what the cluster decided about the pod.
func (n *node) learn(seen *pod) error {
	n.uid, n.machine = seen.Metadata.UID, seen.Spec.NodeName
	n.Addresses = make(map[string]netip.Addr)
	n.ip.Store(&seen.Status.PodIP)
	for _, given := range append([]struct{ IP string }{{seen.Status.PodIP}}, seen.Status.PodIPs...) {
		ip, err := netip.ParseAddr(given.IP)
		if err != nil {
			return fmt.Errorf("its pod has the address %q: %w", given.IP, err)
		}
		family := "IPv4"
		if ip.Is6() {
			family = "IPv6"
		}
		n.Addresses[family] = ip
	}
	return nil
}

// firstPort is that of a program's first port; the others follow. Every node has an address of its
// own, so all use the same ones.
const firstPort = 7001

// address returns where everything in the cluster reaches the node's i-th port.
func (n *node) address(i int) string {
	p := n.cluster.spec.Program.Ports[i]
	return net.JoinHostPort(*n.ip.Load(), strconv.Itoa(cmp.Or(p.Numbers[n.Name], p.Number, firstPort+i)))
}

func (n *node) view() cluster.View {
	c := n.cluster
	v := cluster.View{Node: n.Name, Nodes: c.Nodes(), Spares: c.spec.Spares, Data: c.data(),
		Dial: make(map[string]map[string]string)}
	for _, peer := range c.nodes {
		v.Dial[peer.Name] = make(map[string]string)
		for i, port := range c.spec.Program.Ports {
			v.Dial[peer.Name][port.Name] = peer.address(i)
		}
	}
	v.Listen = maps.Clone(v.Dial[n.Name])
	return v
}

// errReplaced is why a fault cannot strike, or be measured.
var errReplaced = errors.New("its pod was replaced, and faults do not reach the new one")

// State asks the agent, unless that watches a pod which is gone.
func (n *node) State(ctx context.Context) (cluster.State, error) {
	if n.replaced.Load() {
		return cluster.Running, nil
	}
	return n.Node.State(ctx)
}

// start starts the program of the node.
func (n *node) start(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cluster.Closing.Load() {
		return errors.New("cannot start it: the cluster is closed")
	}
	return n.program.start(ctx)
}

func (n *node) kill(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.program.kill(ctx)
}

// awaitReady is called after the first start.
func (n *node) awaitReady(ctx context.Context) error {
	began := cluster.LogSize(n.log)
	err := n.cluster.spec.Program.AwaitReady(ctx, n.cluster, n.Name, n.program.ended())
	if wait.Over(n.program.ended()) {
		err = errors.New("it exited during startup")
	}
	if err != nil {
		return fmt.Errorf("%w; the last lines of its log:%s", err,
			cluster.LastLines(n.log, 0, max(began, cluster.LogSize(n.log))))
	}
	return nil
}

// end ends a program of schism, and all faults.
func (n *node) end(ctx context.Context) {
	if n.Agent != nil {
		if _, own := n.program.(*ownProgram); own {
			_ = n.kill(ctx) // without its agent, it ends with its pod
		}
		n.Agent.Close()
	}
	if n.log != nil {
		n.log.Close()
	}
}
