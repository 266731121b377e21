// Package compose runs the services of a user's own compose file as a system under test.
//
// A run differs from docker compose up:
//
//   - A node that exits is not restarted, whatever restart says.
//   - An external network is replaced by an empty one. IPv6 is off, and no port is published.
//   - If the user's own stack has the subnet that the file names, a run has another subnet. That
//     does not work if services have fixed addresses.
//   - Images that the file builds get separate names. schism clean --images removes them.
//   - The rewritten compose file, with all variables expanded, is never written to disk.
package compose

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
	"schism/systems/commands"
)

// Project is a compose file. The services that Nodes names are the nodes, the others only run
// beside them.
type Project struct {
	File  string   `yaml:"compose"` // absolute, once read
	Nodes []string `yaml:"nodes,flow"`
	// Allow names the folders, volumes and services that a run may share with the user's own stack.
	Allow []string `yaml:"allow,omitempty,flow"`
	// Empty names the folders of this machine that are an empty volume in each run.
	Empty []string `yaml:"empty,omitempty,flow"`
	// Image and Command replace those of the nodes' services, and Env adds to their environments.
	Image   string                    `yaml:"image,omitempty"`
	Command templates.Command         `yaml:"command,omitempty"`
	Env     map[string]templates.Text `yaml:"env,omitempty"`
	// What follows is optional knowledge: see commands.Set.
	Leader  templates.Command `yaml:"leader,omitempty"`
	State   templates.Command `yaml:"state,omitempty"`
	Settled templates.Command `yaml:"settled,omitempty"`
	Setup   commands.Setup    `yaml:"setup,omitempty"`
	// Port serves the clients on each node; 0: each service has one of its own.
	Port int `yaml:"-"`
	// Layout says which nodes need that port, and which have data.
	Layout history.Layout `yaml:"-"`

	loaded  bool           // Load has run
	project *types.Project // nil before Load, and if it failed
}

var _ commands.Described = (*Project)(nil)

// Commands are the optional knowledge.
func (p *Project) Commands() commands.Set {
	return commands.Set{Leader: &p.Leader, State: &p.State, Settled: &p.Settled, Setup: &p.Setup}
}

// readyTime limits the start of a node. Some databases need minutes for their first one.
const readyTime = 3 * time.Minute

// Name is what the system is called in messages.
func (p *Project) Name() string { return filepath.Base(p.File) }

// NodeNames returns the names of the services that are nodes.
func (p *Project) NodeNames() []string { return p.Nodes }

// SetPort sets the port for clients. Call it before Load.
func (p *Project) SetPort(port int) { p.Port = port }

// Load reads the compose file, and replaces its data folders by volumes. It reports a file that
// cannot be read, and services that cannot be nodes.
func (p *Project) Load(d *strictyaml.Document) {
	p.loaded = true
	if len(p.Nodes) == 0 {
		d.Errorf("write nodes: [db1, db2, db3]: the services on which faults strike", []any{&p.Nodes, p},
			"the cluster has no nodes")
		return
	}
	project, err := load(context.Background(), p.File, p.Nodes)
	if err != nil {
		d.Errorf("check it with `docker compose config`", []any{&p.File, p}, "the compose file cannot be used: %v", err)
		return
	}
	before := d.Failures()
	for i := range p.Nodes {
		p.checkNode(&p.Nodes[i], p.Nodes[:i], project, d)
	}
	if d.Failures() > before {
		return
	}
	for _, name := range p.Nodes {
		if service := project.Services[name]; p.Image != "" {
			service.Image, service.Build = strictyaml.Expand(p.Image), nil
			project.Services[name] = service
		}
	}
	p.replaceFolders(project, d)
	p.project = project
}

// Check reports nodes without a common network, commands that cannot work, and everything by which
// a run could change the data of the user's own stack. It calls Load if the caller has not.
func (p *Project) Check(d *strictyaml.Document) {
	if !p.loaded {
		p.Load(d)
	}
	if p.project == nil {
		return // Load has reported why
	}
	for i := range p.Nodes {
		p.checkNetworks(&p.Nodes[i], p.Nodes[:i], d)
	}
	p.checkServices(d)
	p.checkShared(p.project, d)
	views := p.Program("").Sketch(p.Nodes)
	p.Commands().Check(p, views, d)
	for _, v := range views {
		if _, err := p.setup(v); err != nil {
			d.Errorf(templates.Hint(err), []any{&p.Command, &p.Env, p}, "%v", err)
			break
		}
	}
}

// setup returns what overrides the service of a node.
func (p *Project) setup(v cluster.View) (s cluster.Setup, err error) {
	s.Args, err = p.Command.Args(v)
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		value, failed := p.Env[name].Render(v)
		s.Env, err = append(s.Env, name+"="+value), cmp.Or(err, failed)
	}
	return s, err
}

func (p *Project) checkNode(name *string, others []string, project *types.Project, d *strictyaml.Document) {
	wrong := func(hint, format string, args ...any) { d.Errorf(hint, []any{name, &p.Nodes, p}, format, args...) }
	service, ok := project.Services[*name]
	switch {
	case !ok:
		known := slices.Sorted(maps.Keys(project.AllServices()))
		wrong(strictyaml.DidYouMean(*name, known), "%s has no service %q", p.Name(), *name)
	case slices.Contains(others, *name):
		wrong("name it once", "the node %s is named twice", *name)
	case slices.ContainsFunc(nemesis.Selectors(), func(s nemesis.SelectorKind) bool { return string(s.Name) == *name }):
		wrong("rename the service", "a node cannot be called %s: faults use this word to choose nodes", *name)
	case !p.checkAlone(name, service, d):
	case p.Port == 0 && p.Layout.Serves(*name):
		if nodePort(service) == 0 {
			wrong("write client: {port: 5432}, for example", "the port at which %s serves clients is unknown: "+
				"the compose file names %s", *name, portList(clientPorts(service)))
		}
	}
}

// checkAlone reports a service that no fault can strike alone, and returns false for it.
func (p *Project) checkAlone(name *string, service types.ServiceConfig, d *strictyaml.Document) bool {
	switch at := []any{name, &p.Nodes, p}; {
	case service.GetScale() != 1:
		d.Errorf("write a service for each node", at, "the service %s has %d containers, but a node is one", *name,
			service.GetScale())
	case service.NetworkMode != "" || service.Pid != "":
		d.Errorf("remove network_mode and pid from the service", at, "%s shares the network or the processes of "+
			"something else, so that no fault can strike it alone", *name)
	default:
		return true
	}
	return false
}

// checkNetworks reports the others that no network connects with a service: no fault could cut the
// link between them.
func (p *Project) checkNetworks(name *string, others []string, d *strictyaml.Document) {
	for _, other := range others {
		shared := false
		for network := range p.project.Services[*name].Networks {
			_, both := p.project.Services[other].Networks[network]
			shared = shared || both
		}
		if !shared {
			d.Errorf("put both on one network", []any{name, p}, "%s and %s have no network in common", other, *name)
		}
	}
}

// nodePort is the port at which a service serves clients: the only one that the file names, or what
// its other settings tell; 0: unknown.
func nodePort(s types.ServiceConfig) int {
	if ports := clientPorts(s); len(ports) == 1 {
		return ports[0]
	}
	return examine(s).port
}

// clientPorts are the published ports of a service; if there are none, those that it exposes.
func clientPorts(s types.ServiceConfig) (ports []int) {
	for _, port := range s.Ports {
		if port.Protocol != "udp" {
			ports = append(ports, int(port.Target))
		}
	}
	if len(ports) == 0 {
		for _, port := range s.Expose {
			var number int
			if _, err := fmt.Sscanf(port, "%d", &number); err == nil && !strings.Contains(port, "/udp") {
				ports = append(ports, number)
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

func portList(ports []int) string {
	if len(ports) == 0 {
		return "none"
	}
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(ports), " ", ", "), "[]")
}

// Program hands the loaded compose file to the runtime. schism's own binary plays no part.
func (p *Project) Program(string) cluster.Program {
	client := cluster.Port{Name: cluster.ClientPort, Numbers: make(map[string]int)}
	if p.project != nil { // else the run is over
		for _, node := range p.Nodes {
			client.Numbers[node] = p.Port
			if p.Port == 0 {
				client.Numbers[node] = nodePort(p.project.Services[node])
			}
		}
	}
	ports := []cluster.Port{client}
	if p.Port != 0 { // client programs call it by its number
		ports = append(ports, cluster.Port{Name: strconv.Itoa(p.Port), Number: p.Port})
	}
	setup := func(v cluster.View) cluster.Setup {
		s, _ := p.setup(v) // Check reports the error
		return s
	}
	return cluster.Program{
		Compose: p.project, Copies: p.copies(), Ports: ports,
		Args:    func(v cluster.View) []string { return setup(v).Args },
		Env:     func(v cluster.View) []string { return setup(v).Env },
		Restart: func(v cluster.View) cluster.Setup { v.Restart = true; return setup(v) },
		Ready:   cluster.Readiness{Setup: p.Setup.Run(), Check: healthy, Within: readyTime},
	}
}

// healthy runs the health check of the service, if it has one.
func healthy(ctx context.Context, n cluster.Node) error {
	if h, ok := n.Cluster.(cluster.Healther); ok {
		return h.Healthy(ctx, n.Name)
	}
	return nil
}
