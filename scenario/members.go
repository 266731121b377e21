package scenario

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/kubernetes"
	"schism/nemesis"
	"schism/systems"
	"schism/systems/commands"
	"schism/systems/program"
)

// spareNodes are the nodes that start only when a step adds them. A scenario has their number, or
// in a compose file their names.
type spareNodes struct {
	count int
	names []string
}

// DecodeYAML reads a number or a list.
func (s *spareNodes) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if n.Kind == yaml.SequenceNode {
		d.Value(n, &s.names)
	} else {
		d.Value(n, &s.count)
	}
}

// MarshalYAML writes what DecodeYAML reads.
func (s spareNodes) MarshalYAML() (any, error) {
	if s.names != nil {
		return s.names, nil
	}
	return s.count, nil
}

// IsZero leaves it out of a written scenario.
func (s spareNodes) IsZero() bool { return s.count == 0 && len(s.names) == 0 }

// numbered returns the names of all nodes of a system that does not name them itself.
func (c *ClusterSpec) numbered() []string {
	return cluster.Names(min(max(c.Nodes, 0), MaxNodes) + min(max(c.spares.count, 0), MaxNodes))
}

func (c *ClusterSpec) spareNames() []string {
	if c.spares.count <= 0 || !c.sized() {
		return c.spares.names
	}
	return c.numbered()[c.Nodes:]
}

// Membership returns what adds and removes members, or nil if the system has no such thing.
func (s *Scenario) Membership() nemesis.Membership {
	if system, can := s.Cluster.Options.(systems.Changeable); can {
		return system.Membership()
	}
	return nil
}

// checkMembers reports spares and steps for a cluster whose members cannot change.
func checkMembers(s *Scenario, d *strictyaml.Document) {
	c := &s.Cluster
	_, external := c.external()
	switch at := []any{&c.spares, c}; {
	case c.spares.IsZero():
	case external && c.spares.names == nil:
		d.Errorf("write spares: [db4], with services of the compose file", at, "the spares need names")
	case !external && c.spares.names != nil:
		d.Errorf("write spares: 1", at, "spares are named automatically, after the last node")
	case c.spares.count < 0 || len(s.Nodes()) > MaxNodes:
		d.Errorf(fmt.Sprintf("with the nodes, up to %d", MaxNodes), at, "a cluster with %d spares", c.spares.count)
	case len(s.Layout().Founders(s.Nodes()).Nodes) == 0:
		d.Errorf("remove one from the spares", at, "all nodes are spares")
	default:
		checkChangeable(s, "spares", at, d)
	}
	if p, ok := commands.As[*program.Settings](c.Options); ok && s.Membership() != nil && d.Failures() == 0 {
		p.CheckAdded(d)
	}
	free := !c.spares.IsZero()
	s.Nemesis.Each(func(step *nemesis.Step) { free = free || step.Fault != nil && step.Fault.Kind() == "remove" })
	s.Nemesis.Each(func(step *nemesis.Step) {
		if _, changes := step.Fault.(*nemesis.Change); !changes {
			return
		}
		at := []any{step.Fault, step}
		if checkChangeable(s, step.Fault.String(), at, d) && step.Fault.Kind() == "add" && !free {
			d.Errorf("write spares: 1 under cluster, or remove a node first", at, "%s: all nodes are members", step.Fault)
		}
	})
	if r := &s.Require; r.Changes < 0 || r.Changes > 0 && !s.Nemesis.ChangesMembers() {
		d.Errorf("add a step add, remove or replace", []any{&r.Changes, r}, "the members cannot change %d times", r.Changes)
	}
}

func checkChangeable(s *Scenario, what string, at []any, d *strictyaml.Document) bool {
	c := &s.Cluster
	_, described := c.Options.(interface{ Name() string })
	_, controlled := c.Options.(systems.Controllable)
	switch can := s.Membership() != nil; {
	case c.hasPods():
		d.Errorf("let schism start the nodes", at, "%s: %v", what, kubernetes.ErrForeignPods)
	case len(c.dataAt) > 0:
		d.Errorf("remove data-at and clients-at", at, "%s: the members can change only if all nodes are alike", what)
	case can:
		return true
	case described:
		d.Errorf("write members: {add: COMMAND, remove: COMMAND, list: COMMAND} under cluster", at,
			"%s: the scenario does not say how nodes join and leave %s", what, c.Name())
	case controlled:
		d.Errorf("write control: true under cluster.options", at, "%s: needs the control port of the nodes", what)
	default:
		d.Errorf("describe it as an image, with cluster.members", at, "%s: schism cannot change the members of %s", what,
			c.Name())
	}
	return false
}

// withSpares returns the nodes of a compose file, which need not repeat the spares.
func (c *ClusterSpec) withSpares(nodes []string) []string {
	for _, name := range c.spares.names {
		if !slices.Contains(nodes, name) {
			nodes = append(nodes, name)
		}
	}
	return nodes
}
