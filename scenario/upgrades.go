package scenario

import (
	"bytes"
	"reflect"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/internal/yamlnode"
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
		under, over := yamlnode.Without(base, "upgrades"), yamlnode.Without(f.Value, "reversible")
		if c.System == "" || yamlnode.Field(base, "compose") != nil {
			under = yamlnode.Without(under, "version") // it is only a label, and describes the first program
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
				under = yamlnode.Without(under, sourceFields...)
			}
		}
		if d.Failures() == before {
			d.Value(yamlnode.Merged(under, over), &u.ClusterSpec)
			d.Place(u, f.Key)
			c.upgrades = append(c.upgrades, u)
		}
	}
}

func versionInOptions(n *yaml.Node) *yaml.Node {
	i := yamlnode.Index(n, "version")
	if i < 0 {
		return n
	}
	name := *n.Content[i]
	name.Value = "options"
	moved := yamlnode.Without(n, "version", "options")
	moved.Content = append(moved.Content, &name,
		withVersion(yamlnode.Field(n, "options"), strictyaml.Field{Key: n.Content[i], Value: n.Content[i+1]}))
	return moved
}

// writtenUpgrades returns the upgrades as the scenario has them, with absolute paths; or nil.
func (c ClusterSpec) writtenUpgrades() (all map[string]*yaml.Node, err error) {
	for _, u := range c.upgrades {
		var whole yaml.Node
		if err := whole.Encode(u.ClusterSpec); err != nil {
			return nil, err
		}
		written := yamlnode.Without(u.given)
		for _, key := range pathFields {
			if value := yamlnode.Field(&whole, key); value != nil && yamlnode.Field(written, key) != nil {
				yamlnode.Put(written, key, value)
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
func checkUpgrades(s *Scenario, d *strictyaml.Document) {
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
