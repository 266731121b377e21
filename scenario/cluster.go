package scenario

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/clients/inline"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/internal/yamlnode"
	"schism/kubernetes"
	"schism/nemesis"
	"schism/systems"
	"schism/systems/commands"
	"schism/systems/compose"
	"schism/systems/pods"
	"schism/systems/program"
)

// ClusterSpec is the system under test and where it runs.
type ClusterSpec struct {
	Runtime    string // a name of Runtimes, or auto
	Kubernetes kubernetes.Place
	Nodes      int
	System     string         // a name of Systems; empty: the scenario itself describes a program
	Options    systems.System // its settings
	// GuessLeader lets faults aim at the leader of a system that does not always say who that is.
	GuessLeader bool
	// Supervise starts a node again that exits by itself.
	Supervise bool

	// name and version are what the scenario calls a system that schism does not know.
	name, version string

	network string // of child processes: one of networkNames, or empty

	clientsAt nemesis.Group // the nodes that serve clients; none: all
	dataAt    dataGroups    // the nodes that hold data; none: all

	spares   spareNodes
	upgrades []*upgrade

	questions inline.Questions // the requests in place of commands
	selection *selection       // until findPods has found the pods
}

// external is a system that is described elsewhere: in a compose file, or in Kubernetes. Its nodes
// have names of their own, and the scenario gives the port for clients.
type external interface {
	NodeNames() []string
	SetPort(port int)
}

// composed is an external system with a compose file.
type composed interface {
	Load(d *strictyaml.Document)
	CheckDisks(d *strictyaml.Document)
}

func (c *ClusterSpec) external() (external, bool) {
	return commands.As[external](c.Options)
}

// sized reports whether the number of nodes is valid.
func (c *ClusterSpec) sized() bool { return c.Nodes >= 1 && c.Nodes <= MaxNodes }

func (c *ClusterSpec) portNames() (names []string) {
	for _, p := range c.Options.Program("schism").Ports {
		names = append(names, p.Name)
	}
	return names
}

// The fields of a cluster with an external system.
var (
	composeFields = []string{"runtime", "compose", "nodes", "clients-at", "data-at", "allow", "empty", "leader",
		"state", "settled", "setup", "spares", "members", "upgrades", "image", "command", "env", "guess-leader",
		"name", "version", "transfer", "maintenance", "supervise"}
	podsFields = []string{"runtime", "kubernetes", "clients-at", "data-at", "leader", "state", "settled", "setup",
		"guess-leader", "name", "version", "transfer", "maintenance", "supervise"}
)

// DecodeYAML reads the cluster. A system that schism knows has its settings under options. A
// compose file, pods and a program have theirs beside the other fields.
func (c *ClusterSpec) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if upgrades := yamlnode.Field(n, "upgrades"); upgrades != nil {
		defaults, before := *c, d.Failures()
		defer func() {
			if d.Failures() == before { // else each upgrade would repeat the errors
				c.decodeUpgrades(upgrades, n, defaults, d)
			}
		}()
	}
	ofCompose := yamlnode.Field(n, "compose") != nil
	ofPods := !ofCompose && yamlnode.At(n, "kubernetes.pods") != nil
	var options, system, selector *yaml.Node
	var version strictyaml.Field
	own := &yaml.Node{Kind: yaml.MappingNode, Tag: n.Tag, Line: n.Line, Column: n.Column} // the settings beside
	for _, f := range d.Fields(n) {
		switch key := f.Key.Value; {
		case ofCompose && !slices.Contains(composeFields, key):
			d.Unknown(f.Key, "field of a cluster with a compose file", composeFields)
		case ofPods && !slices.Contains(podsFields, key):
			d.Unknown(f.Key, "field of a cluster with pods", podsFields)
		case key == "runtime":
			d.Value(f.Value, &c.Runtime)
		case key == "network":
			d.Value(f.Value, &c.network)
		case key == "guess-leader":
			d.Value(f.Value, &c.GuessLeader)
		case key == "supervise":
			d.Value(f.Value, &c.Supervise)
		case key == "kubernetes":
			selector = c.decodePlace(f.Value, d)
		case key == "nodes" && !ofCompose:
			d.Value(f.Value, &c.Nodes)
		case key == "system" || key == "target": // target: its name in older recorded runs
			system = f.Value
			d.Value(f.Value, &c.System)
		case key == "clients-at":
			d.Value(f.Value, &c.clientsAt)
		case key == "data-at":
			d.Value(f.Value, &c.dataAt)
		case key == "spares":
			d.Value(f.Value, &c.spares)
		case key == "upgrades":
		case key == "options":
			options = f.Value
		case key == "version":
			version = f
		case key == "name":
			d.Value(f.Value, &c.name)
		default:
			own.Content = append(own.Content, f.Key, f.Value)
		}
	}
	switch described := len(own.Content) > 0 || ofPods; {
	case version.Key == nil:
	case described && c.name == "": // it could be taken for the tag of an image
		d.Fail(version.Key, "write name: beside it, or remove it", "the version of your own system selects nothing, and "+
			"is only a label in reports")
	case described:
		d.Value(asText(version.Value), &c.version)
	default:
		options = withVersion(options, version)
	}
	switch {
	case ofCompose:
		p := &compose.Project{Layout: c.layout()}
		c.Options = c.decodeDescribed(own, p, d)
		d.Place(p, n) // only n knows whether it comes from --set
		p.File, p.Nodes = d.Path(p.File), c.withSpares(p.Nodes)
		c.Nodes, c.System = len(p.Nodes), p.Name()
	case ofPods:
		p := &pods.Pods{Names: c.Kubernetes.Pods}
		c.Options = c.decodeDescribed(own, p, d)
		d.Place(p, n)
		c.Nodes, c.System = len(p.Names), ""
		if selector != nil {
			c.selection = &selection{selector, p}
		}
	case len(own.Content) > 0:
		c.program(own, cmp.Or(system, options), d)
	default:
		c.known(system, options, d)
	}
}

// asText returns a scalar as the text that was written: a version such as 1.10 is no number.
func asText(n *yaml.Node) *yaml.Node {
	text := *n
	if n.Kind == yaml.ScalarNode {
		text.Tag = "!!str"
	}
	return &text
}

// known reads the options of a system that schism knows.
func (c *ClusterSpec) known(system, options *yaml.Node, d *strictyaml.Document) {
	i := slices.Index(systemNames(), c.System)
	if i < 0 {
		d.Unknown(system, "system", systemNames())
		return
	}
	c.Options = table[i].New()
	if options != nil {
		d.Value(options, c.Options)
	}
}

// withVersion adds the version, which stands beside the system's name, to the system's options.
func withVersion(options *yaml.Node, version strictyaml.Field) *yaml.Node {
	all := yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: version.Key.Line, Column: version.Key.Column}
	if options != nil {
		all = *options
	}
	all.Content = append(slices.Clone(all.Content), version.Key, version.Value)
	return &all
}

// program reads the settings of a program. None of them can stand beside the name of a system.
func (c *ClusterSpec) program(own, system *yaml.Node, d *strictyaml.Document) {
	fields := d.Fields(own)
	if !slices.ContainsFunc(fields, func(f strictyaml.Field) bool { return slices.Contains(sourceFields, f.Key.Value) }) {
		for _, f := range fields {
			d.Unknown(f.Key, "field", append(slices.Clone(sourceFields), "runtime", "network", "nodes", "spares", "system",
				"options", "upgrades", "name", "version"))
		}
		return
	}
	if system != nil {
		d.Fail(system, "remove it, or the fields of the program", "a cluster runs either a system that schism knows or a "+
			"program")
		return
	}
	p := program.New(cluster.Names(max(1, len(c.numbered())))) // checkSize reports a wrong number
	c.System, c.Options = "", c.decodeDescribed(own, p, d)
}

// Name returns the name of the system for messages, with the version that the scenario gives it.
func (c ClusterSpec) Name() string {
	name := c.System
	if described, ok := c.Options.(interface{ Name() string }); ok {
		name = described.Name()
	}
	return strings.TrimSpace(cmp.Or(c.name, name) + " " + c.version)
}

// MarshalYAML writes what DecodeYAML reads.
func (c ClusterSpec) MarshalYAML() (any, error) {
	head := struct {
		Name       string           `yaml:"name,omitempty"`
		Version    string           `yaml:"version,omitempty"`
		Runtime    string           `yaml:"runtime"`
		Network    string           `yaml:"network,omitempty"`
		Kubernetes kubernetes.Place `yaml:"kubernetes,omitempty"`
		Nodes      *int             `yaml:"nodes,omitempty"`
		Spares     spareNodes       `yaml:"spares,flow,omitempty"`
		ClientsAt  []string         `yaml:"clients-at,flow,omitempty"`
		DataAt     dataGroups       `yaml:"data-at,flow,omitempty"`
		Guess      bool             `yaml:"guess-leader,omitempty"`
		Supervise  bool             `yaml:"supervise,omitempty"`
		System     string           `yaml:"system,omitempty"`
		Options    *systems.System  `yaml:"options,omitempty"`

		Upgrades map[string]*yaml.Node `yaml:"upgrades,omitempty"`
	}{Runtime: c.Runtime, Network: c.network, Kubernetes: c.Kubernetes, ClientsAt: names(c.clientsAt), DataAt: c.dataAt}
	upgrades, err := c.writtenUpgrades()
	if err != nil {
		return nil, err
	}
	head.Spares, head.Upgrades, head.Guess = c.spares, upgrades, c.GuessLeader
	head.Name, head.Version, head.Supervise = c.name, c.version, c.Supervise
	if _, external := c.external(); !external {
		head.Nodes, head.System = &c.Nodes, c.System
	}
	if head.System != "" {
		head.Options = &c.Options
		return head, nil
	}
	var all, own yaml.Node
	err = errors.Join(all.Encode(head), own.Encode(c.Options))
	all.Content = append(all.Content, own.Content...)
	return &all, err
}
