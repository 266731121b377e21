package scenario

import (
	"bytes"
	"reflect"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/kubernetes"
	"schism/nemesis"
)

// upgrade is another program for the nodes, or other settings: some fields that are laid over those
// of the cluster.
type upgrade struct {
	name       string
	given      *yaml.Node
	reversible bool // the system promises that nodes can go back
	ClusterSpec
}

// upgradeFields are those that an upgrade can have. pathFields of them can name files.
var (
	upgradeFields = []string{"version", "options", "image", "build", "binary", "tools", "command", "env", "files",
		"compose", "reversible"}
	pathFields   = []string{"build", "binary", "tools", "files", "compose"}
	sourceFields = []string{"image", "build", "binary"}
)

// decodeUpgrades reads cluster.upgrades. base is the cluster, and defaults what it was before.
func (c *ClusterSpec) decodeUpgrades(all, base *yaml.Node, defaults ClusterSpec, d *strictyaml.Document) {
	for _, f := range d.Fields(all) {
		u, before := &upgrade{name: f.Key.Value, given: f.Value, ClusterSpec: defaults}, d.Failures()
		if u.name == nemesis.Original {
			d.Fail(f.Key, "choose another name", "%s stands for the cluster as it starts", u.name)
		}
		under, over := without(base, "upgrades"), without(f.Value, "reversible")
		if c.System == "" || field(base, "compose") != nil { // its version is only a label, and that of the start
			under = without(under, "version")
		} else {
			under, over = versionInOptions(under), versionInOptions(over)
		}
		for _, setting := range d.Fields(f.Value) {
			switch key := setting.Key.Value; {
			case !slices.Contains(upgradeFields, key):
				d.Unknown(setting.Key, "field of an upgrade", upgradeFields)
			case key == "reversible":
				d.Value(setting.Value, &u.reversible)
			case slices.Contains(sourceFields, key):
				under = without(under, sourceFields...)
			}
		}
		if d.Failures() == before {
			d.Value(laid(under, over), &u.ClusterSpec)
			d.Place(u, f.Key)
			c.upgrades = append(c.upgrades, u)
		}
	}
}

// without returns a copy of a mapping without some fields.
func without(n *yaml.Node, keys ...string) *yaml.Node {
	rest := *n
	rest.Content = nil
	for pair := range slices.Chunk(n.Content, 2) {
		if !slices.Contains(keys, pair[0].Value) {
			rest.Content = append(rest.Content, pair...)
		}
	}
	return &rest
}

// laid returns a copy of a mapping with another one over it, field by field.
func laid(base, over *yaml.Node) *yaml.Node {
	if base == nil || base.Kind != yaml.MappingNode || over.Kind != yaml.MappingNode {
		return over
	}
	all := without(base)
	for pair := range slices.Chunk(over.Content, 2) {
		all = without(all, pair[0].Value)
		all.Content = append(all.Content, pair[0], laid(field(base, pair[0].Value), pair[1]))
	}
	return all
}

func versionInOptions(n *yaml.Node) *yaml.Node {
	i := slices.Index(n.Content, field(n, "version"))
	if i < 0 {
		return n
	}
	name := *n.Content[i-1]
	name.Value = "options"
	moved := without(n, "version", "options")
	moved.Content = append(moved.Content, &name,
		withVersion(field(n, "options"), strictyaml.Field{Key: n.Content[i-1], Value: n.Content[i]}))
	return moved
}

// writtenUpgrades returns the upgrades as the scenario has them, with absolute paths; or nil.
func (c ClusterSpec) writtenUpgrades() (all map[string]*yaml.Node, err error) {
	for _, u := range c.upgrades {
		var whole yaml.Node
		if err := whole.Encode(u.ClusterSpec); err != nil {
			return nil, err
		}
		written := without(u.given)
		for i := 0; i < len(written.Content); i += 2 {
			key := written.Content[i].Value
			if value := field(&whole, key); value != nil && slices.Contains(pathFields, key) {
				written.Content[i+1] = value
			}
		}
		if all == nil {
			all = make(map[string]*yaml.Node)
		}
		all[u.name] = written
	}
	return all, nil
}

// UpgradeNames returns the names under cluster.upgrades, and whether nodes can go back from each.
func (s *Scenario) UpgradeNames() (reversible map[string]bool) {
	reversible = make(map[string]bool)
	for _, u := range s.Cluster.upgrades {
		reversible[u.name] = u.reversible
	}
	return reversible
}

// Upgrades returns the programs to which the schedule upgrades nodes. binary is schism itself.
func (s *Scenario) Upgrades(binary string) map[string]cluster.Program {
	all := make(map[string]cluster.Program)
	s.Nemesis.Each(func(step *nemesis.Step) {
		for _, u := range s.Cluster.upgrades {
			if f, ok := step.Fault.(*nemesis.Upgrade); ok && f.To == u.name {
				all[u.name] = u.labelled(binary)
			}
		}
	})
	return all
}

// checkUpgrades reports upgrades that are wrong or change nothing, and steps that name none.
func (s *Scenario) checkUpgrades(d *strictyaml.Document) {
	c, names := &s.Cluster, []string{nemesis.Original}
	for _, u := range c.upgrades {
		names = append(names, u.name)
		if !s.Client.recorded {
			u.Options.Check(d)
		}
		own, _ := yaml.Marshal(c.Options) // Encode reports an error
		next, _ := yaml.Marshal(u.Options)
		switch from, to := c.Options.Program("schism"), u.Options.Program("schism"); {
		case bytes.Equal(own, next):
			d.Errorf("give it another version, image, binary or setting", []any{u}, "the upgrade %s changes nothing", u.name)
		case from.InContainer() != to.InContainer():
			d.Errorf("use two images, or two binaries", []any{u}, "nodes cannot change between an image and a binary")
		case !slices.Equal(c.portNames(), u.portNames()):
			d.Errorf("keep the settings that open ports", []any{u}, "the upgrade %s has other ports", u.name)
		case !sameVolumes(from, to, s.Nodes()):
			d.Errorf("put new files into the image, or under configs in the compose file", []any{u},
				"the upgrade %s mounts other volumes or files, but a node keeps those that it has", u.name)
		}
	}
	s.Nemesis.Each(func(step *nemesis.Step) {
		switch f, ok := step.Fault.(*nemesis.Upgrade); {
		case !ok:
		case c.hasPods():
			d.Errorf("let schism start the nodes", []any{f}, "%s: %v", f, kubernetes.ErrForeignPods)
		case len(c.upgrades) == 0:
			d.Errorf("write upgrades: {new: {image: db:2}} under cluster, and to: new here", []any{f},
				"%s: the cluster has no upgrades", f)
		case !slices.Contains(names, f.To):
			d.Errorf(strictyaml.DidYouMean(f.To, names), []any{&f.To, f}, "there is no upgrade %q", f.To)
		}
	})
}

// sameVolumes reports whether the nodes mount the same in the compose files of two programs.
func sameVolumes(a, b cluster.Program, nodes []string) bool {
	return a.Compose == nil || b.Compose == nil || !slices.ContainsFunc(nodes, func(node string) bool {
		return !reflect.DeepEqual(a.Compose.Services[node].Volumes, b.Compose.Services[node].Volumes)
	})
}
