package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"github.com/docker/docker/api/types"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/pkg/stdcopy"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/executable"
	"schism/internal/lazy"
	"schism/internal/nodeset"
	"schism/internal/pending"
)

// firstPort is that of a program's first port; the others follow. Every node has an address of its
// own, so all use the same ones.
const firstPort = 7001

// undoTime bounds what is not ended with the caller's context: the removal of what a failed Start
// had made, and the creation or start of one thing. Engines have taken more than half a minute for
// one of twenty containers that were started at once on two processors.
const undoTime = 2 * time.Minute

var validRun = lazy.Regexp(`^[a-z0-9-]{1,40}$`)

// Start implements cluster.Runtime. It first removes what dead runs left, so that runs that were
// killed never use up the engine's networks.
func (r *Runtime) Start(ctx context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	return r.start(ctx, spec, nil)
}

// start takes the holders from a pool, unless that is nil.
func (r *Runtime) start(ctx context.Context, spec cluster.Spec, pool *Pool) (cluster.Cluster, error) {
	if spec.Log == nil {
		spec.Log = func(string, ...any) {}
	}
	if spec.Report == nil {
		spec.Report = func(cluster.Incident) {}
	}
	if spec.Prepared == nil {
		spec.Prepared = func() {}
	}
	if !validRun().MatchString(spec.Run) {
		return nil, fmt.Errorf("docker: invalid run name %q: want 1 to 40 characters of a-z, 0-9 and -", spec.Run)
	}
	c := newCluster(r, spec)
	if pool == nil || !pool.equip(ctx, c) {
		if err := r.prepare(ctx, spec); err != nil {
			return nil, err
		}
	}
	var err error
	for _, program := range spec.Programs() {
		err = errors.Join(err, program.Check())
	}
	if err == nil && spec.Program.Running {
		err = spec.Program.NeedsContainers()
	}
	if err == nil {
		pending.Next(ctx, "Docker to prepare the images and the network")
		err = c.bringUp(ctx)
	}
	if err != nil {
		pending.Next(ctx, "Docker to remove the cluster, which did not start")
		// The caller's context may be what ended the start.
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTime)
		defer cancel()
		return nil, errors.Join(fmt.Errorf("docker: start of run %s: %w", spec.Run, err), c.Close(undo))
	}
	c.pool = pool
	return c, nil
}

// prepare makes sure that the engine can take a new network with its holders.
func (r *Runtime) prepare(ctx context.Context, spec cluster.Spec) error {
	if _, err := r.Available(ctx); err != nil {
		return err
	}
	if spec.FaultyDisks {
		if err := r.checkFUSE(ctx, fuseDevice); err != nil {
			return err
		}
	}
	pending.Next(ctx, "Docker to remove what dead runs have left")
	if err := r.sweep(ctx, spec.Log); err != nil {
		spec.Log("not all leftovers of dead runs could be removed: %v", err)
	}
	return nil
}

func (c *Cluster) bringUp(ctx context.Context) error {
	if c.spec.Program.Compose != nil {
		return c.composeUp(ctx)
	}
	provide := c.newHolders
	if len(c.networks) > 0 {
		provide = c.inheritedHolders
	}
	if err := provide(ctx); err != nil {
		return err
	}
	if err := nodeset.Each(c.nodes, func(n *node) error { return c.createNode(ctx, n) }); err != nil {
		return err
	}
	return c.allReady(ctx, func(n *node, ctx context.Context) error {
		if err := n.start(ctx); err != nil {
			return err
		}
		return n.awaitReady(ctx)
	})
}

// newHolders prepares the images, and creates the network with its holders.
func (c *Cluster) newHolders(ctx context.Context) error {
	var holderImage string
	err := mesh.Together(
		func() (err error) { holderImage, err = c.runtime.holderImage(ctx, c.spec.Log); return err },
		func() error { return c.chooseImages(ctx) },
	)
	if err != nil {
		return err
	}
	c.spec.Prepared()
	// Not before the images, which may take long: see startTime.
	err = c.createNetwork(ctx, c.name(""), network.CreateOptions{Driver: "bridge"})
	if err != nil {
		return err
	}
	for _, n := range c.nodes {
		n.volume = c.name(n.name)
	}
	return c.startHolders(ctx, holderImage, c.usualHolder)
}

// allReady calls ready for each node, and returns when every node is ready.
func (c *Cluster) allReady(ctx context.Context, ready func(*node, context.Context) error) error {
	pending.Next(ctx, "Docker to start the nodes")
	if err := c.join(ctx); err != nil {
		return err
	}
	return c.spec.StartAll(ctx, func(ctx context.Context, name string) error {
		n, _ := c.node(name) // the nodes are those of the spec
		if err := ready(n, ctx); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	})
}

// createNetwork comes before all containers and volumes: the engine refuses a second network of the
// same name, so that of two runs with one name only the first goes on, and owns what is named after
// it. No network has IPv6, whatever the engine's defaults are: agents cut only IPv4.
func (c *Cluster) createNetwork(ctx context.Context, name string, options network.CreateOptions) error {
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	options.Labels, options.EnableIPv6 = c.labels("", ""), new(bool)
	created, err := c.runtime.engine.NetworkCreate(ctx, name, options)
	if err != nil {
		return fmt.Errorf("cannot create the run's network: %w", err)
	}
	c.networks = append(c.networks, created.ID)
	return nil
}

// holderSetup is what the holder of a node has in place of the node: names and addresses.
type holderSetup struct {
	hostname, domain string
	host             container.HostConfig // names and DNS
	networks         []endpoint           // the controller uses the first one
	volumes          map[string]string    // names by folder on the node's disk, if this can fail
	ownProfile       bool                 // the node does not have the engine's usual AppArmor profile
}

// endpoint connects a container to a network.
type endpoint struct {
	network  string
	settings *network.EndpointSettings
}

func (c *Cluster) usualHolder(n *node) holderSetup {
	settings := &network.EndpointSettings{Aliases: []string{n.name}}
	return holderSetup{hostname: n.name, networks: []endpoint{{c.name(""), settings}},
		volumes: map[string]string{"": n.volume}}
}

// startHolders returns when all agents are ready, and this machine can reach them.
func (c *Cluster) startHolders(ctx context.Context, image string, setup func(*node) holderSetup) error {
	pending.Next(ctx, "Docker to start the agents of the nodes")
	defer pending.Next(ctx, "Docker to create the containers of the nodes")
	var err error
	if c.self, err = c.runtime.ownContainer(ctx); err != nil {
		return err
	}
	if c.forwarder, err = c.publishAt(ctx, setup(c.nodes[0]).networks[0].network); err != nil {
		return err
	}
	if err := nodeset.Each(c.nodes, func(n *node) error { return c.startHolder(ctx, n, image, setup(n)) }); err != nil {
		return err
	}
	return c.checkReachable(ctx)
}

// startHolder starts the container that owns the node's network, and talks to the agent in it.
func (c *Cluster) startHolder(ctx context.Context, n *node, image string, h holderSetup) (err error) {
	engine := c.runtime.engine
	config := &container.Config{
		Image:    image,
		Hostname: h.hostname, Domainname: h.domain,
		Labels: c.labels(n.name, roleHolder),
		Cmd:    append([]string{binaryPath}, c.runtime.options.AgentArgs...),
		// StdinOnce is what makes the engine close the agent's input when a killed controller's
		// connection closes; without it the input stays open for somebody else to attach.
		OpenStdin: true, StdinOnce: true, AttachStdin: true, AttachStdout: true, AttachStderr: true,
	}
	main := h.networks[0]
	host := h.host
	host.NetworkMode = container.NetworkMode(main.network)
	host.CapDrop = []string{"ALL"}
	// KILL: the program in the node may run as any user. The last two let the agent change its clock.
	host.CapAdd = []string{"NET_ADMIN", "NET_RAW", "KILL", "SYS_PTRACE", "DAC_OVERRIDE"}
	host.SecurityOpt = []string{"no-new-privileges"}
	if h.ownProfile || c.spec.FaultyDisks {
		// The usual profile forbids mounts, and to signal or trace a process that has another one.
		host.SecurityOpt = append(host.SecurityOpt, "apparmor=unconfined")
	}
	host.ReadonlyRootfs = true
	host.Tmpfs = map[string]string{"/run": ""} // the lock file of the legacy iptables
	host.LogConfig = boundedLog
	if c.Forwarded() {
		n.publish(config, &host)
	}
	if c.spec.FaultyDisks {
		if err := n.prepareDisk(ctx, &host); err != nil {
			return err
		}
	}
	networks := &network.NetworkingConfig{
		EndpointsConfig: map[string]*network.EndpointSettings{main.network: main.settings}}
	if n.holder, err = c.create(ctx, c.holderName(n.name), config, &host, networks); err != nil {
		return fmt.Errorf("cannot create its holder: %w", err)
	}
	for _, e := range h.networks[1:] { // older engines take only one when they create a container
		if err := engine.NetworkConnect(ctx, e.network, n.holder, e.settings); err != nil {
			return fmt.Errorf("cannot connect its holder to network %s: %w", e.network, err)
		}
	}
	stream, err := c.attachContainer(ctx, n.holder, true)
	if err != nil {
		return fmt.Errorf("cannot attach to its holder: %w", err)
	}
	c.Attach(n.Node, stream.Conn, func(stdout, stderr io.Writer) error {
		// stdcopy separates the engine's frames into standard output and standard error.
		_, err := stdcopy.StdCopy(stdout, stderr, stream.Reader)
		return err
	})
	if err := c.startContainer(ctx, n.holder); err != nil {
		return fmt.Errorf("cannot start its holder: %w", err)
	}
	if n.ProbePort, err = n.Agent.AwaitReady(ctx); err != nil {
		return err
	}
	go c.Watch(n.Node)
	return n.useHolder(ctx, h)
}

// useHolder gets the node's disk and addresses from its holder.
func (n *node) useHolder(ctx context.Context, h holderSetup) error {
	if n.cluster.spec.FaultyDisks {
		if err := n.mountDisk(ctx, h.volumes); err != nil {
			return err
		}
	}
	return n.learnAddresses(ctx, h.networks[0].network)
}

// boundedLog keeps what the engine stores of a container's output small; the run's own copy is
// whole.
var boundedLog = container.LogConfig{Type: "json-file", Config: map[string]string{"max-size": "16m", "max-file": "1"}}

// checkReachable fails early if clients could not reach the nodes.
func (c *Cluster) checkReachable(ctx context.Context) error {
	switch {
	case c.Forwarded() && c.runtime.remote != nil:
		c.spec.Log("clients reach the nodes through ports of 127.0.0.1, which ssh forwards")
		return c.tunnel(ctx)
	case c.Forwarded():
		c.spec.Log("clients reach the nodes through ports of %v, which the engine forwards", c.forwarder)
		return nil // awaitReady connects to them
	case c.self != "":
		return nil // join connects this container later
	}
	return c.tryAddress(ctx)
}

// createNode prepares the node's own container and log; n.start starts it.
func (c *Cluster) createNode(ctx context.Context, n *node) error {
	if err := n.openLog(); err != nil {
		return err
	}
	return n.createContainer(ctx, c.spec.Program.Setup(c.view(n)))
}

// createContainer creates the first container of a node, with its volume and its files.
func (n *node) createContainer(ctx context.Context, setup cluster.Setup) error {
	c := n.cluster
	// The volume keeps the data outside of the container's file system, whose driver may be slow or
	// ignore fsync. Podman would leave out its labels if it created it along with the container.
	if !c.spec.FaultyDisks { // else mountDisk has created it
		if _, err := n.createVolume(ctx, n.volume, "", nil); err != nil {
			return err
		}
	}
	config, host := n.configure(setup)
	id, err := c.create(ctx, c.name(n.name), config, host, nil)
	if err != nil {
		return fmt.Errorf("cannot create its container: %w", err)
	}
	n.setID(id)
	n.made = setup
	if err := n.mountVolumes(ctx); err != nil {
		return err
	}
	if err := n.place(ctx, setup.Files); err != nil || !c.spec.FaultyDisks {
		return err
	}
	return n.saveDisk(ctx)
}

// placeForGood places files so that they survive a power loss.
func (n *node) placeForGood(ctx context.Context, files map[string]string) error {
	if err := n.place(ctx, files); err != nil || len(files) == 0 || !n.cluster.spec.FaultyDisks {
		return err
	}
	return n.saveDisk(ctx)
}

// configure describes the node's own container.
func (n *node) configure(setup cluster.Setup) (*container.Config, *container.HostConfig) {
	c, runs := n.cluster, n.runs.Load()
	config := &container.Config{
		Image:  c.images[runs.upgrade],
		Labels: c.labels(n.name, roleNode),
		Cmd:    setup.Args,
		Env:    executable.LineByLine(runs.Binary, setup.Env),
		// The image's own check would start processes in a paused node.
		Healthcheck: &container.HealthConfig{Test: []string{"NONE"}},
	}
	inHolder := "container:" + n.holder
	host := &container.HostConfig{
		NetworkMode: container.NetworkMode(inHolder),
		PidMode:     container.PidMode(inHolder), // so that the agent can stop and continue it
		Mounts:      []mount.Mount{{Type: mount.TypeVolume, Source: n.volume, Target: c.data}},
		LogConfig:   boundedLog,
	}
	if !runs.InContainer() {
		config.Entrypoint, config.WorkingDir = []string{binaryPath}, c.data
		host.CapDrop, host.SecurityOpt = []string{"ALL"}, []string{"no-new-privileges"}
	}
	return config, host
}

func (c *Cluster) create(ctx context.Context, name string, config *container.Config, host *container.HostConfig,
	networks *network.NetworkingConfig) (id string, err error) {
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	created, err := c.runtime.engine.ContainerCreate(ctx, config, host, networks, nil, name)
	return created.ID, err
}

// attachContainer connects to the streams of a container before it starts. Podman sets it up
// now. If that fails, the client library drops the reason, and only a start reports it.
func (c *Cluster) attachContainer(ctx context.Context, id string, stdin bool) (types.HijackedResponse, error) {
	stream, err := c.runtime.engine.ContainerAttach(ctx, id,
		container.AttachOptions{Stream: true, Stdin: stdin, Stdout: true, Stderr: true})
	if err == nil || !strings.HasSuffix(err.Error(), "received 409") {
		return stream, err
	}
	if reason := c.startContainer(ctx, id); reason != nil {
		return stream, reason
	}
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	return stream, errors.Join(err, c.runtime.killContainer(ctx, id))
}

// startContainer starts it, or does nothing if ctx is over. A container that is removed while a
// start of it goes on that was given up can leave an endpoint of nobody in the run's network
// (errHeldByEngine).
func (c *Cluster) startContainer(ctx context.Context, id string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	return c.runtime.engine.ContainerStart(ctx, id, container.StartOptions{})
}

// toTheEnd makes a context for a call that creates or starts something: if it were given up
// half-way, the engine might still do it, and nobody would know its id, or that it runs.
func toTheEnd(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), undoTime)
}

// view is the cluster as n sees it: every address is the node's own, there is nothing in between.
func (c *Cluster) view(n *node) cluster.View {
	v := cluster.View{
		Node:   n.name,
		Nodes:  c.Nodes(),
		Spares: c.spec.Spares,
		Data:   c.data,
		Dial:   make(map[string]map[string]string),
	}
	for _, peer := range c.nodes {
		v.Dial[peer.name] = make(map[string]string)
		for i, port := range c.spec.Program.Ports {
			v.Dial[peer.name][port.Name] = peer.address(i)
		}
	}
	v.Listen = maps.Clone(v.Dial[n.name])
	return v
}
