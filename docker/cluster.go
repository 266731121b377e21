package docker

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/nodeset"
)

// Cluster is the containers of a run. It implements cluster.Cluster.
type Cluster struct {
	*mesh.Mesh
	runtime *Runtime
	spec    cluster.Spec
	images  map[string]string // of the nodes, by upgrade
	data    string            // the directory in a node at which its volume is mounted
	nodes   []*node
	folders *newFolders

	networks []string // ids of those that were created
	pool     *Pool    // gets the network and the holders when the cluster is closed; nil: they are removed

	project    *types.Project // the compose file that this run uses; nil: none
	projecting sync.Mutex     // guards its services

	forwarder netip.Addr // where the engine publishes the nodes' ports; zero: nowhere
	self      string     // id of the container in which schism runs; empty: none of this engine

	// life ends when the cluster is closed. Background goroutines end with it.
	life context.Context
	end  context.CancelFunc
}

func newCluster(r *Runtime, spec cluster.Spec) *Cluster {
	c := &Cluster{Mesh: mesh.New("docker", spec), runtime: r, spec: spec}
	c.folders = &newFolders{known: make(map[folderKey]*tar.Header)}
	c.life, c.end = context.WithCancel(context.Background())
	for _, n := range c.Members() {
		one := &node{Node: n, cluster: c, name: n.Name}
		one.runs.Store(&installed{Program: spec.Program})
		c.nodes = append(c.nodes, one)
	}
	return c
}

// name returns the name of the run's network (for node "") or of a node's container and volume.
func (c *Cluster) name(node string) string {
	if node == "" {
		return "schism-" + c.spec.Run
	}
	return "schism-" + c.spec.Run + "-" + node
}

func (c *Cluster) holderName(node string) string { return c.name(node) + "-net" }

func (c *Cluster) labels(node, role string) map[string]string {
	labels := map[string]string{c.runtime.label: c.spec.Run}
	if node != "" {
		labels[labelNode] = node
	}
	if role != "" {
		labels[labelRole] = role
	}
	if c.spec.Keep {
		labels[labelKept] = "yes"
	}
	return labels
}

// Address implements cluster.Cluster. It returns "" if the node or the port does not exist.
func (c *Cluster) Address(name, port string) string {
	i := slices.IndexFunc(c.spec.Program.Ports, func(p cluster.Port) bool { return p.Name == port })
	n, err := c.node(name)
	if i < 0 || err != nil {
		return ""
	}
	if c.Forwarded() {
		return n.published[n.number(i)]
	}
	return n.address(i)
}

// number returns the number of the node's i-th port.
func (n *node) number(i int) int {
	p := n.cluster.spec.Program.Ports[i]
	return cmp.Or(p.Numbers[n.name], p.Number, firstPort+i)
}

// address returns where other nodes reach the node's i-th port.
func (n *node) address(i int) string {
	return net.JoinHostPort(n.ip.String(), strconv.Itoa(n.number(i)))
}

func (c *Cluster) node(name string) (*node, error) { return nodeset.Find("docker", c.nodes, name) }

// StartNode implements cluster.Cluster.
func (c *Cluster) StartNode(ctx context.Context, name string) error {
	return c.at(name, func(n *node) error { return n.start(ctx) })
}

// KillNode implements cluster.Cluster. It does nothing if the node is not running.
func (c *Cluster) KillNode(ctx context.Context, name string) error {
	return c.at(name, func(n *node) error { return n.kill(ctx) })
}

// StopNode implements cluster.Stopper.
func (c *Cluster) StopNode(ctx context.Context, name string, grace time.Duration) (exit *cluster.Exit, err error) {
	err = c.at(name, func(n *node) error {
		exit, err = n.stop(ctx, grace)
		return err
	})
	return exit, err
}

// State implements cluster.Cluster. The engine knows whether the container is running. The agent
// inside knows whether the node's processes are running or stopped.
func (c *Cluster) State(ctx context.Context, name string) (state cluster.State, err error) {
	err = c.at(name, func(n *node) error {
		state, err = n.state(ctx)
		return err
	})
	return state, err
}

// Hint implements cluster.Cluster.
func (c *Cluster) Hint(name string) string {
	logs := c.name(name)
	if n, err := c.node(name); err == nil && len(n.former) > 0 {
		logs = fmt.Sprintf("%.12s", n.id()) // it has another container now
	}
	return fmt.Sprintf("docker logs %[2]s\ndocker exec %[1]s-net iptables -nvL\n"+
		"docker run --rm -it --network container:%[1]s-net --pid container:%[1]s-net busybox", c.name(name), logs)
}

// at calls do for the node of this name, and adds the name to its error.
func (c *Cluster) at(name string, do func(*node) error) error {
	return nodeset.At("docker", c.nodes, name, do)
}

// Close implements cluster.Cluster.
func (c *Cluster) Close(ctx context.Context) error {
	c.Closing.Store(true)
	defer c.end()
	err := nodeset.Each(c.nodes, func(n *node) error { return n.remove(ctx) })
	if err == nil && c.pool != nil {
		c.pool.keep(c)
	}
	if c.spec.Program.Compose != nil && len(c.networks) > 0 { // else the run's name may be another one's
		err = errors.Join(err, c.removeServices(ctx))
	}
	err = errors.Join(err, nodeset.Each(c.nodes, func(n *node) error { return n.removeHolder(ctx) }))
	c.networks = slices.DeleteFunc(c.networks, func(id string) bool {
		removeErr := c.runtime.removeNetwork(ctx, id)
		if removeErr == nil || errdefs.IsNotFound(removeErr) {
			return true
		}
		err = errors.Join(err, fmt.Errorf("cannot remove the run's network: %w", removeErr))
		return false
	})
	if err != nil {
		return fmt.Errorf("docker: run %s was not removed completely: %w; `schism clean` removes the rest", c.spec.Run,
			err)
	}
	return nil
}

// learnAddresses reads the addresses that the engine gave the holder. The controller uses that on
// the network main.
func (n *node) learnAddresses(ctx context.Context, main string) error {
	seen, err := n.cluster.runtime.engine.ContainerInspect(ctx, n.holder)
	if err != nil {
		return fmt.Errorf("cannot inspect its holder: %w", err)
	}
	if n.cluster.Forwarded() {
		if err := n.learnPublished(seen.NetworkSettings.Ports); err != nil {
			return err
		}
	}
	n.Addresses = make(map[string]netip.Addr)
	for network, endpoint := range seen.NetworkSettings.Networks {
		if n.Addresses[network], err = netip.ParseAddr(endpoint.IPAddress); err != nil {
			return fmt.Errorf("its holder's address %q in network %s: %w", endpoint.IPAddress, network, err)
		}
		if endpoint.IPAMConfig == nil {
			continue
		}
		for _, text := range endpoint.IPAMConfig.LinkLocalIPs {
			if ip, err := netip.ParseAddr(text); err == nil && ip.Is4() {
				n.LinkLocal = append(n.LinkLocal, ip)
			}
		}
	}
	n.ip = n.Addresses[main]
	if !n.ip.IsValid() {
		return fmt.Errorf("its holder is not in network %s", main)
	}
	return nil
}

// removal removes a container even if it is running.
var removal = container.RemoveOptions{Force: true, RemoveVolumes: true}
