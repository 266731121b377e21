package docker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/go-connections/nat"
)

// envPublish makes every cluster publish its ports, whatever this machine can reach.
const envPublish = "SCHISM_DOCKER_PUBLISH"

// mustPublish reports whether this machine reaches the nodes of a network only through published
// ports. If the engine runs on this machine, so does the gateway of its networks. Docker Desktop
// has both in a virtual machine, and a rootless engine has its own network namespace.
func (c *Cluster) mustPublish(ctx context.Context, name string) (bool, error) {
	switch {
	case c.runtime.options.Publish || os.Getenv(envPublish) != "":
		return true, nil
	case c.self != "":
		return false, nil
	case c.runtime.remote != nil || c.runtime.rootless(ctx):
		return true, nil
	}
	seen, err := c.runtime.engine.NetworkInspect(ctx, name, network.InspectOptions{})
	if err != nil {
		return false, fmt.Errorf("cannot inspect the run's network: %w", err)
	}
	own, err := net.InterfaceAddrs()
	if err != nil {
		return false, err
	}
	elsewhere := false
	for _, config := range seen.IPAM.Config {
		gateway := net.ParseIP(config.Gateway)
		elsewhere = elsewhere || gateway != nil
		for _, address := range own {
			if ip, ok := address.(*net.IPNet); ok && ip.IP.Equal(gateway) {
				return false, nil
			}
		}
	}
	return elsewhere, nil
}

// publish makes the engine forward a free port of 127.0.0.1 to each port of the node. The traffic
// reaches the node from the gateway of its network, and not from another node. So no cut drops it.
func (n *node) publish(config *container.Config, host *container.HostConfig) {
	config.ExposedPorts, host.PortBindings = make(nat.PortSet), make(nat.PortMap)
	for i := range n.cluster.spec.Program.Ports {
		port := nat.Port(strconv.Itoa(n.number(i)) + "/tcp")
		config.ExposedPorts[port] = struct{}{}
		host.PortBindings[port] = []nat.PortBinding{{HostIP: loopback}}
	}
}

const loopback = "127.0.0.1"

// learnPublished reads which ports the engine chose.
func (n *node) learnPublished(ports nat.PortMap) error {
	n.published = make(map[int]string)
	for port, bindings := range ports {
		for _, b := range bindings {
			n.published[port.Int()] = net.JoinHostPort(loopback, b.HostPort)
		}
	}
	if len(n.published) < len(n.cluster.spec.Program.Ports) {
		return errors.New("the engine did not publish all its ports")
	}
	return nil
}

// Forwarded implements cluster.Forwarder.
func (c *Cluster) Forwarded() bool { return c.forwarded }
