package docker

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strconv"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/go-connections/nat"
)

// envPublish makes every cluster publish its ports, whatever this machine can reach.
const envPublish = "SCHISM_DOCKER_PUBLISH"

// publishAt returns the address at which the engine must publish the ports of the nodes, or none if
// this machine reaches their network directly. Docker Desktop has its networks in a virtual
// machine, and a rootless engine has its own network namespace.
func (c *Cluster) publishAt(ctx context.Context, name string) (at netip.Addr, err error) {
	forced := c.runtime.options.Publish || os.Getenv(envPublish) != ""
	if c.self != "" && !forced {
		return at, nil
	}
	own, err := ownAddresses()
	if err != nil {
		return at, err
	}
	if at, err = c.runtime.otherMachine(ctx, own); err != nil || at.IsValid() {
		return at, err
	}
	if !forced && c.runtime.remote == nil && !c.runtime.rootless(ctx) {
		seen, err := c.runtime.engine.NetworkInspect(ctx, name, network.InspectOptions{})
		if err != nil {
			return at, fmt.Errorf("cannot inspect the run's network: %w", err)
		}
		if isHere(seen.IPAM.Config, own) {
			return at, nil
		}
	}
	return netip.MustParseAddr(loopback), nil
}

const loopback = "127.0.0.1"

// ownAddresses returns the addresses of this machine, each with the length of its subnet.
func ownAddresses() (own []netip.Prefix, err error) {
	all, err := net.InterfaceAddrs()
	for _, address := range all {
		if p, err := netip.ParsePrefix(address.String()); err == nil {
			own = append(own, p)
		}
	}
	return own, err
}

// otherMachine returns the address of an engine that is reached over TCP, unless it is one of own.
func (r *Runtime) otherMachine(ctx context.Context, own []netip.Prefix) (netip.Addr, error) {
	engine, err := url.Parse(r.engine.DaemonHost())
	if err != nil || engine.Scheme == "unix" || engine.Hostname() == "" {
		return netip.Addr{}, nil
	}
	all, err := net.DefaultResolver.LookupNetIP(ctx, "ip", engine.Hostname())
	if err != nil {
		return netip.Addr{}, fmt.Errorf("clients need the address of the engine's machine: %w", err)
	}
	at := slices.MinFunc(all, func(a, b netip.Addr) int { return a.Unmap().Compare(b.Unmap()) }).Unmap() // IPv4 first
	if at.IsLoopback() || at.IsUnspecified() || slices.ContainsFunc(own, func(p netip.Prefix) bool {
		return p.Addr() == at
	}) {
		return netip.Addr{}, nil
	}
	return at, nil
}

// isHere reports whether this machine is the gateway of a network. The engine names no gateway if
// it was given only a subnet. A network without either gets the benefit of the doubt.
func isHere(pools []network.IPAMConfig, own []netip.Prefix) bool {
	return len(pools) == 0 || slices.ContainsFunc(pools, func(pool network.IPAMConfig) bool {
		subnet, _ := netip.ParsePrefix(pool.Subnet) // an invalid one equals no subnet of this machine
		return slices.ContainsFunc(own, func(p netip.Prefix) bool {
			return p.Addr().String() == pool.Gateway || pool.Gateway == "" && p.Masked() == subnet.Masked()
		})
	})
}

// publish makes the engine forward a free port to each port of the node. The traffic does not come
// from another node, so no cut drops it.
func (n *node) publish(config *container.Config, host *container.HostConfig) {
	config.ExposedPorts, host.PortBindings = make(nat.PortSet), make(nat.PortMap)
	for i := range n.cluster.spec.Program.Ports {
		config.ExposedPorts[n.port(i)] = struct{}{}
		host.PortBindings[n.port(i)] = []nat.PortBinding{{HostIP: n.cluster.forwarder.String()}}
	}
}

// port is the engine's name for the node's i-th port.
func (n *node) port(i int) nat.Port { return nat.Port(strconv.Itoa(n.number(i)) + "/tcp") }

// learnPublished reads which ports the engine chose. Several names may stand for one number.
func (n *node) learnPublished(ports nat.PortMap) error {
	n.published = make(map[int]string)
	for i := range n.cluster.spec.Program.Ports {
		bindings := ports[n.port(i)]
		if len(bindings) == 0 {
			return fmt.Errorf("the engine did not publish its port %d, which clients need; a node must be on a "+
				"bridge network without `internal: true`", n.number(i))
		}
		n.published[n.number(i)] = net.JoinHostPort(n.cluster.forwarder.String(), bindings[0].HostPort)
	}
	return nil
}

// Forwarded implements cluster.Forwarder.
func (c *Cluster) Forwarded() bool { return c.forwarder.IsValid() }
