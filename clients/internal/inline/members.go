package inline

import (
	"context"
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
)

// Members says how nodes join and leave a system that a scenario describes.
type Members struct {
	Add    Action         `yaml:"add,omitempty"` // none: a node joins by itself when it starts
	Remove Action         `yaml:"remove,omitempty"`
	List   Action         `yaml:"list,omitempty"`
	ID     templates.Text `yaml:"id,omitempty"` // how the list names a node
	// Async is true if Add and Remove succeed before the change is committed.
	Async bool `yaml:"async,omitempty"`
}

// Action is a command on a node, or a request to it.
type Action struct {
	Command  templates.Command
	Question *Question
}

// IsZero reports whether it is neither.
func (a Action) IsZero() bool { return a.Command.IsZero() && a.Question == nil }

// DecodeYAML reads the fields of a request, or a command.
func (a *Action) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if n.Kind == yaml.MappingNode {
		d.Value(n, &a.Question)
	} else {
		d.Value(n, &a.Command)
	}
}

// MarshalYAML writes what DecodeYAML reads.
func (a Action) MarshalYAML() (any, error) {
	if a.Question != nil {
		return a.Question, nil
	}
	return a.Command, nil
}

// Actions returns those that the scenario has. m may be nil.
func (m *Members) Actions() []*Action {
	if m == nil {
		return nil
	}
	return slices.DeleteFunc([]*Action{&m.Add, &m.Remove, &m.List}, (*Action).IsZero)
}

func (m *Members) check(views []cluster.View, doc *strictyaml.Document) {
	if m.Remove.IsZero() || m.List.IsZero() {
		doc.Errorf("add them; only add is optional, for nodes that join by themselves", []any{m},
			"members needs remove and list")
	}
	(&compiler{doc: doc, parents: []any{m}}).checkID(&m.ID, views)
	for _, a := range m.Actions() {
		if a == &m.List {
			a.check(views, doc, m)
		} else {
			a.check(aboutMember(views), doc, m)
		}
	}
}

func (a *Action) check(views []cluster.View, doc *strictyaml.Document, parent any) {
	if a.Question != nil {
		c := a.Question.check(views, doc, a, parent)
		if _, err := a.Question.selectorFor(&c.sample); err != nil && doc.Failures() == 0 {
			c.errorf(&a.Question.Value, selectorHint, "%v", err)
		}
		return
	}
	for _, v := range views {
		if _, err := a.Command.Args(v); err != nil {
			doc.Errorf(templates.Hint(err), []any{a, parent}, "%v", err)
			return
		}
	}
}

// aboutMember returns views that have a .Member.
func aboutMember(views []cluster.View) []cluster.View {
	views = slices.Clone(views)
	for i := range views {
		views[i].Changes = &cluster.Changes{Members: views[i].Nodes, Member: views[0].Node}
	}
	return views
}

// memberOf returns the node that a request with this view is about, or nil.
func memberOf(v cluster.View) *templates.Peer {
	if v.Changes == nil || v.Changes.Member == "" {
		return nil
	}
	member := templates.PeerOf(v, v.Changes.Member)
	return &member
}

// NotFound is the error of a request whose path or method the node does not know.
type NotFound struct{ error }

// Send sends the request, and returns its value: a line for each element of a list. Its error is a
// cluster.Failed if the node has refused it.
func (q *Question) Send(ctx context.Context, n cluster.Node) (string, error) {
	r, err := q.ask(ctx, n)
	switch {
	case err != nil:
		return "", err
	case !r.accepts(r.answer) && slices.Contains([]string{"404", "405", "Unimplemented"}, r.answer.status):
		return "", NotFound{errors.New(r.message.String() + ": " + r.answer.String())}
	case !r.accepts(r.answer):
		return "", cluster.CommandError([]string{r.message.String()}, r.answer.String(), "", "")
	}
	selector, err := q.selectorFor(r.data)
	if err != nil {
		return "", err
	}
	value := selector.find(r.answer)
	list, ok := value.([]any)
	if !ok {
		list = []any{value}
	}
	var lines []string
	for _, v := range list {
		text, ok := scalar(v)
		if !ok && v != nil {
			text = show(v)
		}
		lines = append(lines, text)
	}
	return strings.Join(lines, "\n"), nil
}

// selectorFor returns the selector of the value, which is a template too: a lookup finds a member
// by its name.
func (q *Question) selectorFor(d *data) (selector, error) {
	t, err := newText(q.Value, inText)
	if err != nil {
		return nil, err
	}
	source, err := t.render(d)
	if err != nil {
		return nil, err
	}
	return newSelector(source, true)
}

// Listed returns the nodes that the output of List names at the node n: the first one of each line,
// or all if there is only one line.
func (m *Members) Listed(n cluster.Node, output string) (map[string]bool, error) {
	nodes, lines := make(map[string]bool), strings.Split(strings.TrimSpace(output), "\n")
	for _, line := range lines {
		for _, word := range strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
			node, err := FindNode(n, strings.Trim(word, ":"), m.ID)
			if err != nil {
				return nil, err
			}
			if node == "" {
				continue
			}
			if nodes[node] = true; len(lines) > 1 {
				break
			}
		}
	}
	return nodes, nil
}

const separators = " \t\r,;=|@\"'()[]{}"
