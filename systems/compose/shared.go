package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/internal/yamlnode"
)

// shared is something by which a service of a run could change the user's own stack.
type shared struct {
	service string
	name    string // for Allow
	where   string // text in the file beside which it stands
	does    string // "can write to"
	what    string // "./data"; empty: does says it all
	harm    string // ", which may hold data of your own stack", or empty
	cure    string // besides Allow
	copied  bool   // each run has its own copy
}

// allows reports whether Allow has the name.
func (p *Project) allows(name string) bool {
	return slices.ContainsFunc(p.Allow, func(allowed string) bool { return means(allowed, name) })
}

// means reports whether an entry of Allow has this name. Older versions left out the dot of a
// hidden file.
func means(allowed, name string) bool {
	return allowed == name || allowed == strings.Replace(name, "./.", "./", 1)
}

// checkShared reports what is shared and not allowed, and what is allowed and not shared.
func (p *Project) checkShared(project *types.Project, d *strictyaml.Document) {
	var names []string
	var refused []shared
	for _, s := range p.allShared(project) {
		names = append(names, s.name)
		if !p.allows(s.name) && !s.copied {
			refused = append(refused, s)
		}
	}
	if len(refused) > 0 {
		p.refuse(refused, d)
	}
	for i := range p.Allow {
		if !slices.ContainsFunc(names, func(name string) bool { return means(p.Allow[i], name) }) {
			d.Errorf(strictyaml.DidYouMean(p.Allow[i], names), []any{&p.Allow[i], p}, "no service of %s shares %q", p.Name(),
				p.Allow[i])
		}
	}
}

func (p *Project) allShared(project *types.Project) (all []shared) {
	for _, name := range project.ServiceNames() {
		all = append(all, p.sharedBy(project.Services[name], project)...)
	}
	return all
}

// refuse reports all in one error, with a list to paste. What differs only in names shares a line.
func (p *Project) refuse(all []shared, d *strictyaml.Document) {
	services := servicesIn(p.File)
	type reason struct{ does, harm, cure string }
	type list struct{ services, what, lines []string }
	var reasons []reason
	lists := make(map[reason]*list)
	allow := slices.Clone(p.Allow)
	add := func(to *[]string, text string) {
		if text != "" && !slices.Contains(*to, text) {
			*to = append(*to, text)
		}
	}
	for _, s := range all {
		r := reason{s.does, s.harm, s.cure}
		if lists[r] == nil {
			lists[r], reasons = new(list), append(reasons, r)
		}
		add(&lists[r].services, s.service)
		add(&lists[r].what, s.what)
		add(&lists[r].lines, lineOf(yamlnode.Field(services, s.service), s.where))
		add(&allow, s.name)
	}
	paste := "if a run may do this, write allow: " + Inline(allow) + " under cluster"
	var text strings.Builder
	for _, r := range reasons {
		l := lists[r]
		place := p.Name()
		if len(l.lines) > 0 {
			place += ":" + strings.Join(l.lines, ",")
		}
		does := strings.TrimSpace(r.does + " " + strings.Join(l.what, ", "))
		line := fmt.Sprintf("%s: %s %s%s", place, strings.Join(l.services, ", "), does, r.harm)
		if len(reasons) == 1 {
			d.Errorf(r.cure+"; "+paste, []any{&p.File, p}, "%s", line)
			return
		}
		fmt.Fprintf(&text, "\n  %s (%s)", line, r.cure)
	}
	d.Errorf(paste, []any{&p.File, p}, "a run could change your own stack:%s\n ", &text)
}

// Inline writes a value in one line of YAML.
func Inline(value any) string {
	var n yaml.Node
	if err := n.Encode(value); err != nil {
		panic(err) // only values without a form in YAML, such as functions
	}
	n.Style |= yaml.FlowStyle
	text, err := yaml.Marshal(&n)
	if err != nil {
		panic(err)
	}
	return strings.TrimSpace(string(text))
}

// sharedBy returns what one service would share. What it can only read is safe.
func (p *Project) sharedBy(s types.ServiceConfig, project *types.Project) (all []shared) {
	add := func(name, where, does, what, harm, cure string) {
		all = append(all, shared{s.Name, name, where, does, what, harm, cure, false})
	}
	const data = ", which may hold data of your own stack"
	for _, v := range s.Volumes {
		volume := project.Volumes[v.Source]
		switch {
		case v.Type == types.VolumeTypeBind && strings.HasSuffix(v.Source, "docker.sock"):
			add(p.shown(v.Source), v.Target, "controls the Docker engine through", v.Source, "", "remove the mount")
		case v.ReadOnly || v.Type == types.VolumeTypeTmpfs || v.Type == types.VolumeTypeImage:
		case v.Type == types.VolumeTypeBind:
			add(p.shown(v.Source), v.Target, "can write to", p.shown(v.Source), data,
				"mount it read-only; or, if it is for data, list it under empty: instead, and each run gets an empty volume")
			all[len(all)-1].copied = p.copied(s, v)
		case v.Type != types.VolumeTypeVolume:
			add(v.Source, v.Target, "mounts", v.Source, "", "remove the mount")
		case v.Source != "" && fixed(v.Source, volume):
			add(v.Source, v.Target, "can write to the volume", volume.Name, data,
				"remove external, name and driver options from the volume")
		}
	}
	for _, from := range s.VolumesFrom {
		if container, ok := strings.CutPrefix(from, types.ContainerPrefix); ok {
			add(container, container, "mounts the volumes of the container", container, data, "remove it from volumes_from")
		}
	}
	const network = "remove network_mode"
	switch container, ok := strings.CutPrefix(s.NetworkMode, types.ContainerPrefix); {
	case ok:
		add(s.Name, s.NetworkMode, "uses the network of the container", container, "", network)
	case s.NetworkMode == "host":
		add(s.Name, s.NetworkMode, "uses the network of this machine", "", ", and so reaches your own stack", network)
	}
	if s.UseAPISocket {
		add(s.Name, "use_api_socket", "controls the Docker engine", "", "", "remove use_api_socket")
	}
	if s.Provider != nil {
		add(s.Name, s.Provider.Type, "is run by a provider, not by Docker:", s.Provider.Type, "", "remove the service")
	}
	return all
}

// fixed says whether the volume is the same one in every project. key is its name in the file.
func fixed(key string, v types.VolumeConfig) bool {
	device := v.DriverOpts["device"]
	return bool(v.External) || v.Name != projectName+"_"+key || v.Driver != "" && v.Driver != "local" ||
		device != "" && device != "tmpfs"
}

// shown is a path as people write it in the compose file.
func (p *Project) shown(path string) string {
	if inside, err := filepath.Rel(filepath.Dir(p.File), path); err == nil && filepath.IsLocal(inside) {
		if inside == "." {
			return "./"
		}
		return "./" + inside
	}
	return path
}

// servicesIn returns the services of a compose file with their lines, or nil.
func servicesIn(path string) *yaml.Node {
	data, err := os.ReadFile(path)
	var root yaml.Node
	if err != nil || yaml.Unmarshal(data, &root) != nil || len(root.Content) == 0 {
		return nil
	}
	return yamlnode.Field(root.Content[0], "services")
}

// lineOf returns "12" if the text stands on line 12, below n. It returns "" for what comes from
// elsewhere, such as another file.
func lineOf(n *yaml.Node, text string) string {
	if n == nil {
		return ""
	}
	if n.Kind == yaml.ScalarNode && strings.Contains(n.Value, text) {
		return strconv.Itoa(n.Line)
	}
	for _, inner := range n.Content {
		if line := lineOf(inner, text); line != "" {
			return line
		}
	}
	return ""
}
