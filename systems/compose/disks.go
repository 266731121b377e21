package compose

import (
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/configs/strictyaml"
)

// CheckDisks reports nodes whose data cannot lie on disks of their own, for faults that need them.
// Whether a node has a volume at all may depend on its image, which only the engine knows.
func (p *Project) CheckDisks(d *strictyaml.Document) {
	if p.project == nil {
		return // Load has reported why
	}
	for i := range p.Nodes {
		node := p.project.Services[p.Nodes[i]]
		if !p.Layout.Holds(node.Name) {
			continue
		}
		for _, other := range p.project.ServiceNames() {
			if what := p.sharedVolume(node, p.project.Services[other]); other != node.Name && what != "" {
				d.Errorf("give each a volume of its own; if it has no data of "+node.Name+", let "+node.Name+
					" mount it read-only", []any{&p.Nodes[i], p},
					"%s and %s share %s, so that the disk of %s cannot fail alone", node.Name, other, what, node.Name)
			}
		}
	}
}

// sharedVolume is a volume of the run to which the node can write, and that the other service has,
// too, in words; "": there is none.
func (p *Project) sharedVolume(node, other types.ServiceConfig) string {
	for _, pair := range [][2]types.ServiceConfig{{node, other}, {other, node}} {
		for _, from := range pair[0].VolumesFrom {
			if name, _, _ := strings.Cut(from, ":"); name == pair[1].Name {
				return "all volumes of " + name
			}
		}
	}
	for _, v := range node.Volumes {
		moved := v.Type == types.VolumeTypeVolume && !v.ReadOnly && !fixed(v.Source, p.project.Volumes[v.Source])
		same := func(o types.ServiceVolumeConfig) bool { return o.Source == v.Source }
		if v.Source != "" && moved && slices.ContainsFunc(other.Volumes, same) {
			return "the volume " + v.Source
		}
	}
	return ""
}
