package scenario

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
	"schism/systems"
	"schism/systems/commands"
	"schism/systems/compose"
)

// dataGroups are the nodes that hold data. In YAML a single group needs no brackets of its own.
type dataGroups []nemesis.Group

// DecodeYAML reads nodes, or lists of nodes.
func (g *dataGroups) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if slices.ContainsFunc(n.Content, func(item *yaml.Node) bool { return item.Kind == yaml.SequenceNode }) {
		d.Value(n, (*[]nemesis.Group)(g))
		return
	}
	*g = make(dataGroups, 1)
	d.Value(n, &(*g)[0])
}

// MarshalYAML writes what DecodeYAML reads.
func (g dataGroups) MarshalYAML() (any, error) {
	if len(g) == 1 {
		return names(g[0]), nil
	}
	return g.names(), nil
}

func (g dataGroups) names() (all [][]string) {
	for _, group := range g {
		all = append(all, names(group))
	}
	return all
}

func names(g nemesis.Group) (all []string) {
	for _, name := range g {
		all = append(all, string(name))
	}
	return all
}

// Layout says which nodes serve clients, which hold data, and which services the faults name.
func (s *Scenario) Layout() history.Layout {
	l := s.Cluster.layout()
	l.Services = s.services
	return l
}

// StrikesClients reports whether a fault cuts or delays links between clients and nodes.
func (s *Scenario) StrikesClients() bool {
	return slices.Contains(s.Nemesis.Outsiders(s.Nodes()), history.Clients)
}

// findServices finds the services of a compose file that are no nodes, and that faults name.
func (s *Scenario) findServices() {
	if file, ok := commands.As[*compose.Project](s.Cluster.Options); ok {
		named := s.Nemesis.Outsiders(s.Nodes())
		s.services = file.UseServices(slices.DeleteFunc(named, func(n string) bool { return n == history.Clients }))
	}
}

func (c *ClusterSpec) layout() history.Layout {
	return history.Layout{ClientsAt: names(c.clientsAt), DataAt: c.dataAt.names(), Spares: c.spareNames()}
}

// serving are the nodes that serve clients.
func (s *Scenario) serving() []string { return s.Layout().Serving(s.Nodes()) }

// Program says how the nodes are run. Only nodes that serve clients need to open the port for
// clients, and only nodes with data the other ports. binary is schism itself.
func (s *Scenario) Program(binary string) cluster.Program {
	p, layout := s.Cluster.labelled(binary), s.Layout()
	p.Ports = slices.Clone(p.Ports)
	_, external := s.Cluster.external() // schism knows no other port of it
	for i := range p.Ports {
		port := &p.Ports[i]
		port.At = slices.Concat(layout.DataAt...)
		if external || port.Name == s.clientPortName() {
			port.At = s.serving()
		}
	}
	return p
}

// labelled returns the program with the name and the version that the scenario gives it.
func (c *ClusterSpec) labelled(binary string) cluster.Program {
	p := c.Options.Program(binary)
	p.System, p.Version = c.name, c.version
	return p
}

// clientPortName is the name of the port to which clients connect.
func (s *Scenario) clientPortName() string {
	if port := s.Client.namedPort(); port != nil {
		return *port
	}
	return cluster.ClientPort
}

// checkLayout reports clients-at and data-at that name no nodes, or that do not fit together.
func checkLayout(s *Scenario, d *strictyaml.Document) {
	c := &s.Cluster
	checkList(s, c.clientsAt, nil, d)
	for i, group := range c.dataAt {
		checkList(s, group, slices.Concat(c.dataAt[:i]...), d)
	}
	if len(c.clientsAt) > 0 && len(c.dataAt) == 0 {
		d.Errorf("add data-at: [a, b, c], or data-at: [[a, b, c], [d, e, f]] if the system needs a majority of each list",
			[]any{&c.clientsAt, c}, "clients-at needs data-at, the nodes that hold data")
	}
	if _, compared := c.Options.(systems.State); compared && len(c.dataAt) > 1 {
		d.Errorf("make them one group, or remove state", []any{&c.dataAt, c},
			"schism compares the states of all nodes with data, but these are %d groups", len(c.dataAt))
	}
}

// checkList reports names that are no nodes, or that are there twice.
func checkList(s *Scenario, list, earlier nemesis.Group, d *strictyaml.Document) {
	for i := range list {
		switch at := []any{&list[i], &s.Cluster}; {
		case !slices.Contains(s.Nodes(), string(list[i])):
			d.Errorf("the nodes are "+strings.Join(s.Nodes(), ", "), at, "there is no node %q", list[i])
		case slices.Contains(list[:i], list[i]), slices.Contains(earlier, list[i]):
			d.Errorf("write it once", at, "%s is named twice", list[i])
		}
	}
}
