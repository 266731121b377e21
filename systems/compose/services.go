package compose

import (
	"slices"

	"schism/configs/strictyaml"
)

// UseServices takes names at the ends of links that faults cut, and returns those that are services
// of the file. Call it after Load.
func (p *Project) UseServices(names []string) []string {
	p.Layout.Services = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return p.project != nil && !slices.Contains(p.project.ServiceNames(), name)
	})
	return p.Layout.Services
}

// checkServices reports services whose links with the nodes no fault can cut.
func (p *Project) checkServices(d *strictyaml.Document) {
	for i := range p.Layout.Services {
		if name := &p.Layout.Services[i]; p.checkAlone(name, p.project.Services[*name], d) {
			p.checkNetworks(name, p.Nodes, d)
		}
	}
}
