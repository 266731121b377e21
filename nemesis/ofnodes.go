package nemesis

import (
	"context"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/history"
)

// OfNodes is the common part of faults that a scenario describes only by their nodes: "kill:
// leader".
type OfNodes struct {
	Nodes Group
	kind  string
}

func ofNodes(kind string, n *yaml.Node, d *strictyaml.Document) OfNodes {
	f := OfNodes{kind: kind}
	d.Value(n, &f.Nodes)
	return f
}

// decodeNodes returns the function that reads a fault F, which has nothing but nodes.
func decodeNodes[F ~struct{ OfNodes }, P faultPointer[F]](kind string) func(*yaml.Node, *strictyaml.Document) Fault {
	return func(n *yaml.Node, d *strictyaml.Document) Fault { return P(&F{ofNodes(kind, n, d)}) }
}

// Kind is the name of the fault.
func (f *OfNodes) Kind() string { return f.kind }

// String is the YAML that reads as this fault.
func (f *OfNodes) String() string { return f.kind + ": " + f.Nodes.String() }

// MarshalYAML writes the nodes.
func (f *OfNodes) MarshalYAML() (any, error) { return f.Nodes.MarshalYAML() }

// Check reports nodes that do not exist.
func (f *OfNodes) Check(nodes []string, d *strictyaml.Document) { f.Nodes.check(nodes, d) }

// OfOne is the same for faults that strike a single node.
type OfOne struct{ OfNodes }

// Check reports everything but a single node.
func (f *OfOne) Check(nodes []string, d *strictyaml.Document) {
	f.OfNodes.Check(nodes, d)
	if g := f.Nodes; len(g) > 0 && (len(g) > 1 || g[0].size(len(nodes)) != 1) {
		d.Errorf("name one node", []any{&g[0]}, "%s selects several nodes, but only one can lead", g)
	}
}

// victims are the nodes that a strike hits, and which selector chose which of them.
type victims struct {
	nodes   []string
	targets map[string][]string
}

// Describe names the nodes.
func (v *victims) Describe() history.Fault { return v.struckBy() }

// struckBy names the nodes, and the effects that the fault has on each of them.
func (v *victims) struckBy(effects ...history.Effect) history.Fault {
	return history.Fault{Nodes: v.nodes, Targets: v.targets, What: strings.Join(v.nodes, " "),
		Effects: history.On(v.nodes, effects...)}
}

// victims chooses the nodes of a strike.
func (p *Picker) victims(ctx context.Context, g Group) (victims, error) {
	nodes, err := p.Nodes(ctx, g)
	return victims{nodes, p.Targets()}, err
}

// where asks the nodes in turn, and returns those whose answer is the wanted one. It stops at the
// first error.
func where(
	ctx context.Context, nodes []string, ask func(context.Context, string) (bool, error), want bool,
) (found []string, err error) {
	for _, node := range nodes {
		is, err := ask(ctx, node)
		if err != nil {
			return nil, err
		}
		if is == want {
			found = append(found, node)
		}
	}
	return found, nil
}
