package inline

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// Offer is something that an operator can ask of a node: a transfer, or a task of maintenance. It
// is a command or a request.
type Offer struct {
	Command  templates.Command `yaml:"command,omitempty"`
	Question `yaml:",inline"`
	Lookup   Action        `yaml:"lookup,omitempty"` // it comes first, and its output is .Answer
	Log      string        `yaml:"log,omitempty"`    // a regular expression for a line that proves a task
	Within   time.Duration `yaml:"within,omitempty"` // the limit for a task
	Order    int           `yaml:"-"`                // the place of a task in the scenario
}

// Tasks are the kinds of maintenance, by their names. They keep the order of the scenario, because
// one may need another: a log is cut only up to the last snapshot.
type Tasks map[string]*Offer

// DecodeYAML reads the tasks, and numbers them.
func (t *Tasks) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	d.Value(n, (*map[string]*Offer)(t))
	for i := 0; i < len(n.Content); i += 2 {
		if task := (*t)[n.Content[i].Value]; task != nil {
			task.Order = i / 2
		}
	}
}

// MarshalYAML writes the tasks in their order.
func (t Tasks) MarshalYAML() (any, error) {
	all := &yaml.Node{Kind: yaml.MappingNode}
	for _, name := range t.names() {
		key, task := new(yaml.Node), new(yaml.Node)
		if err := cmp.Or(key.Encode(name), task.Encode(t[name])); err != nil {
			return nil, err
		}
		all.Content = append(all.Content, key, task)
	}
	return all, nil
}

func (t Tasks) names() []string {
	return slices.SortedFunc(maps.Keys(t), func(a, b string) int { return cmp.Compare(t[a].Order, t[b].Order) })
}

// DecodeYAML reads the fields, or only a command.
func (o *Offer) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	type fields Offer
	if n.Kind == yaml.MappingNode {
		d.Value(n, (*fields)(o))
	} else {
		d.Value(n, &o.Command)
	}
}

// Action returns the command or the request.
func (o *Offer) Action() *Action {
	if o.Command.IsZero() {
		return &Action{Question: &o.Question}
	}
	return &Action{Command: o.Command}
}

// NamesMember reports whether one of its templates has .Member.
func (o *Offer) NamesMember() bool { return namesMember(o) }

func namesMember(fields any) bool {
	text, _ := yaml.Marshal(fields) // they were read from YAML
	return strings.Contains(string(text), ".Member")
}

var taskName = lazy.Regexp(`^[a-zA-Z][a-zA-Z0-9-]{0,29}$`)

// checkOffers reports the mistakes in the transfer and in the tasks.
func (q Questions) checkOffers(views []cluster.View, doc *strictyaml.Document) {
	if t := q.Transfer; t != nil {
		t.check(aboutMember(views), doc)
		if t.Log != "" || t.Within != 0 {
			doc.Errorf("remove it; the next leader proves a transfer", []any{&t.Log, &t.Within, t},
				"log and within are only for maintenance")
		}
	}
	for _, name := range q.Maintenance.names() {
		task := q.Maintenance[name]
		switch {
		case !taskName().MatchString(name):
			doc.Errorf("use letters, digits and hyphens", []any{task}, "invalid name %q", name)
		case task.NamesMember():
			doc.Errorf("a task is about the node that gets it: write .Node or .Self", []any{task},
				"maintenance has no .Member")
		default:
			task.check(views, doc)
		}
	}
}

func (o *Offer) check(views []cluster.View, doc *strictyaml.Document) {
	switch requests := len(o.fields()) > 0; {
	case o.Command.IsZero() && !requests:
		doc.Errorf(`write command: ./ctl compact, or a request such as http: "POST /path"`, []any{o},
			"this needs a command or a request")
	case !o.Command.IsZero() && (requests || o.Value+o.Port != "" || o.OK != nil || o.TLS != nil):
		doc.Errorf("remove the command, or the fields of the request", []any{&o.Command, o},
			"a command cannot have the fields of a request; it succeeds by its exit status")
	default:
		o.Action().check(views, doc, o)
	}
	if !o.Lookup.IsZero() {
		o.Lookup.check(views, doc, o)
	}
	if _, err := regexp.Compile(o.Log); err != nil {
		doc.Errorf("escape special characters with a backslash", []any{&o.Log, o},
			"log is a regular expression: %v", err)
	}
}

// Actions returns all commands and requests by which the scenario changes the system or lists its
// members.
func (q Questions) Actions() []*Action {
	all, offers := q.Members.Actions(), []*Offer{q.Transfer}
	for _, name := range q.Maintenance.names() {
		offers = append(offers, q.Maintenance[name])
	}
	for _, o := range offers {
		if o != nil {
			all = append(all, o.Action(), &o.Lookup)
		}
	}
	return all
}
