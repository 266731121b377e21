package scenario

import (
	"slices"

	"gopkg.in/yaml.v3"

	"schism/clients"
	"schism/configs/strictyaml"
	"schism/kubernetes"
	"schism/kubernetes/remote"
	"schism/systems/commands"
	"schism/systems/pods"
)

// kubernetesRuntime is the name of the runtime that has pods.
var kubernetesRuntime = new(kubernetes.Runtime).Name()

// decodePods reads a cluster of pods that already run, or that manifests describe. It returns false
// for any other.
func (c *ClusterSpec) decodePods(n *yaml.Node, d *strictyaml.Document) bool {
	is := func(name string) func(strictyaml.Field) bool {
		return func(f strictyaml.Field) bool { return f.Key.Value == name }
	}
	fields := d.Fields(n)
	i := slices.IndexFunc(fields, is("kubernetes"))
	if i < 0 || fields[i].Value.Kind != yaml.MappingNode || !slices.ContainsFunc(d.Fields(fields[i].Value), is("pods")) {
		return false
	}
	p := new(pods.Pods)
	d.Place(p, n)
	for _, f := range fields {
		switch f.Key.Value {
		case "runtime":
			d.Value(f.Value, &c.Runtime)
		case "kubernetes":
			d.Value(withNames(f.Value, d), &c.Kubernetes)
			for i, path := range c.Kubernetes.Manifests {
				c.Kubernetes.Manifests[i] = d.Path(path)
			}
		case "leader":
			d.Value(f.Value, &p.Leader)
		case "state":
			d.Value(f.Value, &p.State)
		case "settled":
			d.Value(f.Value, &p.Settled)
		case "setup":
			d.Value(f.Value, &p.Setup)
		default:
			d.Unknown(f.Key, "field of a cluster with pods",
				[]string{"runtime", "kubernetes", "leader", "state", "settled", "setup"})
		}
	}
	if c.Runtime == AutoRuntime {
		c.Runtime = kubernetesRuntime
	}
	p.Names = c.Kubernetes.Pods
	c.Nodes, c.System, c.Options = len(p.Names), "", commands.Give(p)
	return true
}

// withNames replaces a label selector by the names of the pods that it selects now.
func withNames(place *yaml.Node, d *strictyaml.Document) *yaml.Node {
	var context, namespace string
	var selector *yaml.Node
	for _, f := range d.Fields(place) {
		switch {
		case f.Key.Value == "context":
			d.Value(f.Value, &context)
		case f.Key.Value == "namespace":
			d.Value(f.Value, &namespace)
		case f.Key.Value == "pods" && f.Value.Kind == yaml.ScalarNode:
			selector = f.Value
		}
	}
	if selector == nil {
		return place
	}
	names, err := remote.Select(context, namespace, selector.Value)
	if err != nil {
		d.Fail(selector, "name them instead: pods: [db-0, db-1]", "cannot find the pods: %v", err)
	}
	list := *selector
	list.Kind, list.Tag, list.Value = yaml.SequenceNode, "!!seq", ""
	for _, name := range names {
		one := *selector
		one.Tag, one.Value = "!!str", name
		list.Content = append(list.Content, &one)
	}
	named := *place
	named.Content = slices.Clone(place.Content)
	named.Content[slices.Index(named.Content, selector)] = &list
	return &named
}

// checkPods reports what cannot be with pods that schism did not start.
func (s *Scenario) checkPods(d *strictyaml.Document) {
	place := &s.Cluster.Kubernetes
	p, ok := commands.Without(s.Cluster.Options).(*pods.Pods)
	if !ok {
		if place.Namespace != "" || len(place.Manifests) > 0 {
			d.Errorf("add pods, or remove it", []any{place, &s.Cluster}, "namespace and manifests are for pods that schism "+
				"does not start itself")
		}
		return
	}
	p.Port = s.Client.Port
	if s.Cluster.Runtime != kubernetesRuntime {
		d.Errorf("runtime: "+kubernetesRuntime, []any{&s.Cluster.Runtime, &s.Cluster}, "the runtime %s has no pods",
			s.Cluster.Runtime)
	}
	if (place.Namespace == "") == (len(place.Manifests) == 0) {
		d.Errorf("write namespace for pods that run already, or manifests for new ones", []any{place, &s.Cluster},
			"the cluster needs either a namespace or manifests")
	}
}

// checkTraces reports a driver that would leave something in a database that stays. It keeps the
// keys of the other drivers apart from the data there.
func (s *Scenario) checkTraces(d *strictyaml.Document) {
	if s.Cluster.Kubernetes.Namespace == "" {
		return
	}
	switch driver := s.Client.Options.(type) {
	case clients.Prefixer:
		driver.UsePrefix()
	case clients.Remover, nil:
	default:
		d.Errorf("use manifests, which get a namespace of their own", []any{&s.Client.Driver, &s.Client},
			"the driver %s cannot remove what it writes to a database that stays", s.Client.Driver)
	}
}

// CheckNodes returns why the program of the nodes cannot start. binary is schism itself.
func (s *Scenario) CheckNodes(binary string) error {
	program := s.Cluster.Options.Program(binary)
	if s.Cluster.Runtime == kubernetesRuntime {
		return kubernetes.CheckProgram(program, s.Nodes())
	}
	return program.Check()
}

// Writes says what clients write to, in a database that stays.
func (s *Scenario) Writes() string {
	driver, _ := s.Client.Options.(clients.Remover) // checkTraces made sure
	return driver.Writes()
}

// marshalPods writes what decodePods reads.
func (c ClusterSpec) marshalPods(p *pods.Pods) any {
	return struct {
		Runtime    string           `yaml:"runtime"`
		Kubernetes kubernetes.Place `yaml:"kubernetes"`
		*pods.Pods `yaml:",inline"`
	}{c.Runtime, c.Kubernetes, p}
}
