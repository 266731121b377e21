package compose

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/internal/lazy"
)

// Found is what a compose file shows about the replicated system in it.
type Found struct {
	Nodes  []string // services
	Others []string // the other services
	// ClientsAt and DataAt say what the nodes are for; none: they are all alike.
	ClientsAt []string
	DataAt    [][]string
	// Manifests says that the file has objects of Kubernetes. Then the nodes are pods. Namespace is
	// one that the file names.
	Manifests bool
	Namespace string

	System *System // nil: schism does not know it
	Image  string  // of the nodes, unless the file builds it
	Port   int     // at which the nodes serve clients; 0: the file does not say
	// OwnPorts says that each node has another port, which a run finds by itself. Port is one of them.
	OwnPorts bool
	NodesWhy string   // why the choice of the nodes is a guess; empty: it is none
	PortWhy  string   // the same for the port
	Login    Login    // for the driver of the system
	Setup    Setup    // makes what this driver needs; its zero value: nothing
	Lacks    string   // what else the driver needs, and the file does not have
	Empty    []string // folders of this machine for data of the services
	Allow    []string // what else a run would share with the user's own stack
}

// group has services that run the same system, or the same unknown program.
type group struct {
	services []string
	size     int // its containers
	system   *System
	stores   bool // it has volumes, or its services name each other
	ports    bool // the file or the system says where it serves clients
}

// Find looks for the replicated system in a compose file, or in manifests of Kubernetes: what keeps
// running and holds data. It prefers systems that it knows, and then those with several nodes.
func Find(ctx context.Context, file string) (*Found, error) {
	if text, err := os.ReadFile(file); err == nil && manifest().Match(text) && !services().Match(text) {
		return findInManifests(file, text)
	}
	project, err := load(ctx, file, nil)
	if err != nil {
		return nil, err
	}
	if len(project.Services) == 0 {
		return nil, fmt.Errorf("%s has no services", file)
	}
	f := findIn(project, file)
	p := &Project{File: file, Empty: dataFolders(file, project)}
	p.replaceFolders(project, nil) // it reports names that are not in the file, and there are none
	f.Empty = p.Empty
	for _, s := range p.allShared(project) {
		if !s.copied && !slices.Contains(f.Allow, s.name) {
			f.Allow = append(f.Allow, s.name)
		}
	}
	return f, nil
}

var services = lazy.Regexp(`(?m)^services\s*:`)

func findIn(project *types.Project, file string) *Found {
	members := make(map[string]member)
	for name, s := range project.Services {
		members[name] = examine(s)
	}
	findArbiters(project, members)
	findJobs(project, members)
	groups := grouped(project, members)
	chosen := slices.MinFunc(groups, func(a, b *group) int { // of equal ones, the first in alphabetical order
		return cmp.Or(cmp.Compare(b.score(groups), a.score(groups)), cmp.Compare(b.size, a.size))
	})
	f := &Found{Nodes: chosen.services, System: chosen.system, Image: project.Services[chosen.services[0]].Image}
	f.findLayout(project, members)
	for _, name := range project.ServiceNames() {
		if !slices.Contains(f.Nodes, name) {
			f.Others = append(f.Others, name)
		}
	}
	f.NodesWhy = cmp.Or(scaled(project, f.Nodes), doubt(project, chosen, groups, members),
		mixedJobs(chosen.services, members), mixedImages(project, chosen.services, members))
	f.findPort(project, members)
	if f.System != nil && f.System != tidb { // it begins without a password, and with a database
		f.Login = findLogin(project, f.Nodes, f.System.Driver, file)
		f.Setup, f.Lacks = prepare(project, f.Nodes, f.System.Driver, f.Login)
	}
	return f
}

// scaled says which service cannot be a node; empty: all can.
func scaled(project *types.Project, nodes []string) string {
	for _, name := range nodes {
		if s := project.Services[name]; s.GetScale() != 1 {
			return fmt.Sprintf("%s has %d containers. Each needs a service of its own", name, s.GetScale())
		}
	}
	return ""
}

// serving returns the nodes that serve clients.
func (f *Found) serving() []string {
	if len(f.ClientsAt) > 0 {
		return f.ClientsAt
	}
	return f.Nodes
}

// grouped leaves out what holds no data, unless there is nothing else.
func grouped(project *types.Project, members map[string]member) (groups []*group) {
	ended := make(map[string]bool) // others wait until these services have ended
	for _, s := range project.Services {
		for name, d := range s.DependsOn {
			ended[name] = ended[name] || d.Condition == types.ServiceConditionCompletedSuccessfully
		}
	}
	byKind := make(map[string]*group)
	for _, tools := range []bool{false, true} {
		for _, name := range project.ServiceNames() { // in alphabetical order
			s, m := project.Services[name], members[name]
			if tools != (m.tool || ended[name]) {
				continue
			}
			kind := kindOf(s, m, project)
			g := byKind[kind]
			if g == nil {
				g = &group{system: m.system}
				byKind[kind], groups = g, append(groups, g)
			}
			g.stores = g.stores || slices.ContainsFunc(g.services, func(peer string) bool {
				return hasWords(settings(s, nil), peer)
			})
			g.services, g.size = append(g.services, name), g.size+s.GetScale()
			g.ports = g.ports || m.system != nil || len(m.ports) > 0
			g.stores = g.stores || slices.ContainsFunc(s.Volumes, func(v types.ServiceVolumeConfig) bool {
				return v.Type == types.VolumeTypeVolume && !v.ReadOnly
			})
		}
		if len(groups) > 0 {
			break
		}
	}
	return groups
}

// kindOf identifies the system that a service runs, or its program if the system is unknown.
func kindOf(s types.ServiceConfig, m member, project *types.Project) string {
	if m.system != nil {
		return "system " + m.system.Names
	}
	return programOf(s, project)
}

// programOf identifies the program that a service runs. Another service may build its image.
func programOf(s types.ServiceConfig, project *types.Project) string {
	build := s.Build
	for _, name := range project.ServiceNames() {
		if other := project.Services[name]; build == nil && other.Build != nil && other.Image == s.Image {
			build = other.Build
		}
	}
	if build != nil {
		return fmt.Sprintf("build %s %s %s", build.Context, build.Dockerfile, build.Target)
	}
	return "image " + s.Image
}

// score says how likely clients store their data there.
func (g *group) score(all []*group) int {
	others := func(is func(*group) bool) bool { return slices.ContainsFunc(all, is) }
	switch {
	case !g.ports && others(func(o *group) bool { return o.ports }):
		return 0
	case g.system != nil && g.system.Serves && others(func(o *group) bool { return o.system != nil && !o.system.Serves }):
		return 1
	case g.system == nil && !g.stores:
		return 2
	case g.size == 1:
		return 3
	case g.system == nil || g.system.Serves:
		return 4
	}
	return 5
}

// doubt says why the choice of the nodes is a guess.
func doubt(project *types.Project, chosen *group, all []*group, members map[string]member) string {
	var unsure, rivals []string
	for name, m := range members {
		if m.unsure && m.system == chosen.system {
			unsure = append(unsure, name)
		}
	}
	for _, g := range all {
		// A system that often serves others may be the one that is served, or the only cluster.
		served := g.system != nil && g.size > 1 && (chosen.size == 1 && chosen.system != nil && !chosen.system.Broker ||
			slices.ContainsFunc(chosen.services, func(name string) bool {
				_, waits := project.Services[g.services[0]].DependsOn[name]
				return waits
			}))
		if g != chosen && (served || g.score(all) > 1 && (chosen.system == nil || g.system != nil)) {
			rivals = append(rivals, g.services[0])
		}
	}
	slices.Sort(unsure)
	switch {
	case len(rivals) > 0:
		return strings.Join(rivals, ", ") + " could be the database, too"
	case len(unsure) > 0:
		return "schism takes " + strings.Join(unsure, ", ") + " for a job or an arbiter"
	}
	return ""
}

// findPort compares the ports of the nodes.
func (f *Found) findPort(project *types.Project, members map[string]member) {
	var ports []int
	own := true
	for _, name := range f.serving() {
		port := members[name].port
		if members[name].unusual && f.PortWhy == "" {
			f.PortWhy = fmt.Sprintf("the file names %s for %s, and not the usual %d", portList(members[name].ports), name,
				f.System.Ports[0])
		}
		if port != 0 && !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
		own = own && port != 0 && port == nodePort(project.Services[name])
	}
	switch {
	case len(ports) == 1:
		f.Port = ports[0]
	case len(ports) == 0:
		f.Port, f.PortWhy = f.firstPort(members)
	case own:
		f.Port, f.OwnPorts = ports[0], true
	default:
		f.Port, f.PortWhy = ports[0], "the nodes serve clients at "+portList(ports)+
			". Let all use one port, inside their containers"
	}
}

// firstPort is the lowest that the file names for a node; 0: it names none.
func (f *Found) firstPort(members map[string]member) (port int, why string) {
	for _, name := range f.serving() {
		if ports := members[name].ports; len(ports) > 0 {
			return ports[0], "the file names the ports " + portList(ports) + " for " + name
		}
	}
	return 0, ""
}
