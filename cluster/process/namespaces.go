package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"

	"schism/cluster"
	"schism/cluster/internal/netns"
)

// ServeNamespaces is the command `schism agent --namespaces`, which holds the network namespaces of
// one cluster until stdin ends. Runtime starts it from the binary Agent.
func ServeNamespaces(stdin io.Reader, stdout, stderr io.Writer) error {
	return netns.Serve(stdin, stdout, stderr)
}

// connect builds the network: namespaces if r allows them and the machine has them, else proxies.
func (c *running) connect(ctx context.Context, r Runtime) error {
	why := r.whyProxies()
	if why == nil {
		why = c.separate(ctx, r.Agent)
	}
	about, err := r.describe(why)
	if err != nil || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	c.spec.Log("network %s", about)
	c.detours.found = make(map[detour]string)
	if c.spaces != nil {
		c.detours.sockets.apart = true
		return nil
	}
	if port := fixedPort(c.spec.Program); port != 0 {
		return fmt.Errorf("with proxies, all nodes share 127.0.0.1, so they cannot all listen on port %d", port)
	}
	if name := udpPort(c.spec.Program); name != "" {
		return fmt.Errorf("the port %s is for UDP, which proxies do not carry: use namespaces or containers", name)
	}
	if c.network, err = newNetwork(c.spec.Nodes, c.spec.Program.Ports, c.Address); err != nil {
		return err
	}
	c.targets, c.detours.changed = c.knownTargets(), make(chan struct{}, 1)
	return nil
}

// separate gives each node a namespace.
func (c *running) separate(ctx context.Context, agent string) (err error) {
	if len(c.guards) == 0 {
		return errors.New("the program has no ports")
	}
	id := c.guards[0].port // no other run has it
	c.spaces, err = netns.Start(ctx, agent, c.spec, id, func(node, port string) int { return c.ports[node][port].port })
	return err
}

// view returns the cluster as one node sees it. With proxies, it dials those for the peer ports of
// other nodes.
func (c *running) view(name, data string) cluster.View {
	v := cluster.View{Node: name, Nodes: c.spec.Nodes, Spares: c.spec.Spares, Data: data,
		Dial: map[string]map[string]string{}}
	for _, to := range c.spec.Nodes {
		v.Dial[to] = map[string]string{}
		for _, p := range c.spec.Program.Ports {
			switch {
			case c.spaces != nil:
				v.Dial[to][p.Name], _ = c.spaces.Addresses(to, p.Name)
			case p.Peer && to != name:
				v.Dial[to][p.Name] = c.network.address(cluster.Link{From: name, To: to}, p.Name)
			default:
				v.Dial[to][p.Name] = c.Address(to, p.Name)
			}
		}
	}
	v.Listen = maps.Clone(v.Dial[name])
	return v
}

// enter makes a command run in the node's namespace, if it has one.
func (n *node) enter(cmd *exec.Cmd) *exec.Cmd {
	if n.cluster.spaces == nil || cmd.Err != nil {
		return cmd
	}
	program := cmd.Path
	if !filepath.IsAbs(program) {
		program = filepath.Join(cmd.Dir, program)
	}
	_, cmd.Err = exec.LookPath(program)
	if cmd.Err == nil { // else it would look like a command that failed
		cmd.Args = append(append(n.cluster.spaces.Enter(n.name), cmd.Path), cmd.Args[1:]...)
		cmd.Path = cmd.Args[0]
	}
	return cmd
}
