package scenario

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/clients"
	"schism/configs/strictyaml"
	"schism/docker"
	"schism/internal/lazy"
	"schism/internal/yamlnode"
	"schism/kubernetes"
	"schism/kubernetes/remote"
	"schism/systems/pods"
)

// kubernetesRuntime is the name of the runtime that has pods.
var kubernetesRuntime = new(kubernetes.Runtime).Name()

// hasPods reports whether the nodes are pods that already run, or that manifests describe.
func (c *ClusterSpec) hasPods() bool { return len(c.Kubernetes.Pods) > 0 }

// selection is a label selector that the scenario has in place of the names of the pods.
type selection struct {
	selector *yaml.Node
	pods     *pods.Pods // gets the names
}

// decodePlace reads cluster.kubernetes. It returns the label selector, if pods is one.
func (c *ClusterSpec) decodePlace(n *yaml.Node, d *strictyaml.Document) (selector *yaml.Node) {
	if value := yamlnode.Field(n, "pods"); value != nil && value.Kind == yaml.ScalarNode {
		unnamed := *n
		unnamed.Content = slices.Clone(n.Content)
		unnamed.Content[slices.Index(n.Content, value)] = &yaml.Node{Kind: yaml.SequenceNode}
		selector, n = value, &unnamed
		if value.Tag == "!!null" || strings.TrimSpace(value.Value) == "" {
			d.Fail(value, "name them, as in pods: [db-0, db-1], or write a label selector, as in pods: app=postgres",
				"pods is empty")
		}
	}
	d.Value(n, &c.Kubernetes)
	for i, path := range c.Kubernetes.Manifests {
		c.Kubernetes.Manifests[i] = d.Path(path)
	}
	return selector
}

// findPods asks kubectl for the names of the pods that the label selector selects now.
func (c *ClusterSpec) findPods(d *strictyaml.Document) {
	if c.selection == nil {
		return
	}
	names, err := remote.Select(c.Kubernetes.Context, c.Kubernetes.Namespace, c.selection.selector.Value)
	if err != nil {
		d.Fail(c.selection.selector, "name them instead: pods: [db-0, db-1]", "cannot find the pods: %v", err)
		return
	}
	c.Kubernetes.Pods, c.selection.pods.Names, c.Nodes = names, names, len(names)
	c.selection = nil
}

var secretPath = lazy.Regexp(`^[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9.-]*$`)

// checkPods reports what cannot be in cluster.kubernetes.
func checkPods(s *Scenario, d *strictyaml.Document) {
	place := &s.Cluster.Kubernetes
	for i, secret := range place.PullSecrets {
		if !secretPath().MatchString(secret) {
			d.Errorf("write shop/registry for the secret registry in the namespace shop", []any{&place.PullSecrets[i], place},
				"the pull secret %q is not NAMESPACE/NAME", secret)
		}
	}
	if !slices.Contains([]string{"", "amd64", "arm64"}, place.Architecture) {
		d.Errorf("write amd64 or arm64", []any{&place.Architecture, place}, "unknown architecture %q", place.Architecture)
	}
	if !s.Cluster.hasPods() {
		if place.Namespace != "" || len(place.Manifests) > 0 {
			d.Errorf("add pods, or remove it", []any{place, &s.Cluster}, "namespace and manifests are for pods that schism "+
				"does not start itself")
		}
		return
	}
	if s.Cluster.Runtime != kubernetesRuntime {
		d.Errorf("runtime: "+kubernetesRuntime, []any{&s.Cluster.Runtime, &s.Cluster}, "the runtime %s has no pods",
			s.Cluster.Runtime)
	}
	if (place.Namespace == "") == (len(place.Manifests) == 0) {
		d.Errorf("write namespace for pods that run already, or manifests for new ones", []any{place, &s.Cluster},
			"the cluster needs either a namespace or manifests")
	}
}

// checkTraces reports a driver that would leave something in a database that stays.
func checkTraces(s *Scenario, d *strictyaml.Document) {
	if s.Cluster.Kubernetes.Namespace == "" {
		return
	}
	switch s.Client.Options.(type) {
	case clients.Prefixer, clients.Remover, nil:
	default:
		d.Errorf("use manifests, which get a namespace of their own", []any{&s.Client.Driver, &s.Client},
			"the driver %s cannot remove what it writes to a database that stays", s.Client.Driver)
	}
}

// CheckNodes returns why the program of the nodes cannot start. binary is schism itself.
func (s *Scenario) CheckNodes(binary string) error {
	program := s.Cluster.Options.Program(binary)
	if s.Cluster.Runtime == kubernetesRuntime {
		err := kubernetes.CheckProgram(program, s.Nodes())
		return cmp.Or(err, docker.CheckStatic(binary))
	}
	err := program.Check()
	for _, next := range s.Upgrades(binary) {
		err = cmp.Or(err, next.Check())
	}
	return err
}

// Writes says what clients write to, in a database that stays.
func (s *Scenario) Writes() string {
	driver, _ := s.Client.Options.(clients.Remover) // checkTraces made sure
	return driver.Writes()
}
