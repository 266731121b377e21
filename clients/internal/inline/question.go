package inline

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
)

// Questions are the requests by which a scenario asks a node about itself. Each may be nil.
type Questions struct {
	Leader  *Leader  `yaml:"leader,omitempty"`
	State   *State   `yaml:"state,omitempty"`
	Settled *Settled `yaml:"settled,omitempty"`
	Setup   *Setup   `yaml:"setup,omitempty"`
	Members *Members `yaml:"members,omitempty"`

	Transfer    *Offer `yaml:"transfer,omitempty"`
	Maintenance Tasks  `yaml:"maintenance,omitempty"`
}

// Question is what all of them have.
type Question struct {
	Request `yaml:",inline"`
	Link    `yaml:",inline"`
}

// Leader asks who leads. Value names the leader, or Leads describes the answer of the leader.
type Leader struct {
	Question `yaml:",inline"`
	Leads    Conditions     `yaml:"leads,omitempty,flow"`
	ID       templates.Text `yaml:"id,omitempty"` // how Value names a node

	found atomic.Bool // an answer has shown a leader, so the description works
}

// State asks for all that a node holds. Value is an object with all keys, or a list.
type State struct {
	Question `yaml:",inline"`
	Key      string `yaml:"key,omitempty"`  // a selector for the key in each entry of a list
	Each     string `yaml:"each,omitempty"` // a selector for the value in each entry
	// Asks are the names of the asks in the schedule, which write their names as values.
	Asks []string `yaml:"-"`
}

// Settled asks whether the nodes agree.
type Settled struct {
	Question `yaml:",inline"`
	Same     string `yaml:"same,omitempty"` // a selector for what all nodes must have in common
}

// Setup is sent once for some nodes while the cluster starts.
type Setup struct {
	Question `yaml:",inline"`
	At       string `yaml:"at,omitempty"` // as for a command
	// Serving are the nodes that open the client port; none: all do.
	Serving []string `yaml:"-"`
}

// all returns the questions that the scenario has.
func (q Questions) all() (all []*Question) {
	if q.Leader != nil {
		all = append(all, &q.Leader.Question)
	}
	if q.State != nil {
		all = append(all, &q.State.Question)
	}
	if q.Settled != nil {
		all = append(all, &q.Settled.Question)
	}
	if q.Setup != nil {
		all = append(all, &q.Setup.Question)
	}
	for _, a := range q.Actions() {
		if a.Question != nil {
			all = append(all, a.Question)
		}
	}
	return all
}

// Ports returns the ports that the questions name.
func (q Questions) Ports() (ports []string) {
	for _, one := range q.all() {
		ports = append(ports, one.Port)
	}
	return ports
}

// Files returns the files of this machine that the questions read.
func (q Questions) Files() (files []string) {
	for _, one := range q.all() {
		files = append(files, one.Files()...)
	}
	return files
}

// Share lets the questions connect as the client does, unless they have settings of their own.
func (q Questions) Share(client *Driver) {
	for _, one := range q.all() {
		one.client = &client.Link
	}
}

// Check reports mistakes, for nodes with these views.
func (q Questions) Check(views []cluster.View, doc *strictyaml.Document) {
	if l := q.Leader; l != nil {
		c := l.check(views, doc, l)
		c.conditions(&l.Leads)
		c.checkID(&l.ID, views)
		if l.Leads != nil && (l.Value != "" || l.ID != "" || l.OK != nil) {
			c.errorf(&l.Leads, "remove the others, and write all conditions under leads",
				"leader has either leads, or value with id and ok")
		}
	}
	if q.Members != nil && len(views) > 0 {
		q.Members.check(views, doc)
	}
	if s := q.Setup; s != nil {
		(&Action{Question: &s.Question}).check(aboutMember(views), doc, s)
	}
	q.checkOffers(views, doc)
	if s := q.State; s != nil {
		c := s.check(views, doc, s)
		c.selector(&s.Key, false)
		c.selector(&s.Each, false)
	}
	if s := q.Settled; s != nil {
		c := s.check(views, doc, s)
		c.selector(&s.Same, false)
		if s.Value != "" {
			c.errorf(&s.Value, "write same for a value that all nodes must have", "settled has no value")
		} else if s.HTTP+s.GRPC == "" && s.OK == nil && s.Same == "" {
			c.errorf(s, "add ok or same", "settled does not say which answer means that the nodes agree")
		}
	}
}

func (q *Question) check(views []cluster.View, doc *strictyaml.Document, parents ...any) *compiler {
	c := &compiler{doc: doc, parents: parents, link: &q.Link, sample: data{Answer: "1"}}
	if len(views) > 0 {
		c.sample.Member = memberOf(views[0])
	}
	sample := c.sample
	c.checkLink(&q.Link, &q.Request)
	c.sample = sample
	c.request(&q.Request)
	if len(views) > 0 && q.port(views[0]) == "" {
		c.errorf(&q.Port, "write port: NAME; the nodes have "+strings.Join(slices.Sorted(maps.Keys(views[0].Listen)), ", "),
			"the nodes have no port %q", cmp.Or(q.Port, cluster.ClientPort))
	}
	return c
}

// NamesMember reports whether one of its templates has .Member.
func (q *Question) NamesMember() bool { return namesMember(q) }

// port returns the name of the port to which the question goes, or "".
func (q *Question) port(v cluster.View) string {
	wanted := cmp.Or(q.Port, cluster.ClientPort)
	for name, address := range v.Listen {
		_, number, _ := net.SplitHostPort(address) // a runtime made it
		if name == wanted || number == wanted || q.Port == "" && len(v.Listen) == 1 {
			return name
		}
	}
	return ""
}

// reply is an answer to a question.
type reply struct {
	*answer
	request
	message  message
	compiler *compiler // for the other fields of the question
	data     *data     // of its templates
}

// errorf returns an error that shows the request and the answer.
func (r reply) errorf(format string, args ...any) error {
	return fmt.Errorf("%v: %s: %v", r.message, fmt.Sprintf(format, args...), r.answer)
}

// ask sends the question over a new connection.
func (q *Question) ask(ctx context.Context, n cluster.Node) (r reply, err error) {
	v, err := n.View()
	if err != nil {
		return r, err
	}
	r.compiler = &compiler{link: &q.Link}
	r.request = r.compiler.request(&q.Request)
	r.data = &data{Node: n.Name, Member: memberOf(v)}
	if v.Changes != nil {
		r.data.Answer = v.Changes.Answer
	}
	if r.message, err = r.render(r.data); err != nil {
		return r, err
	}
	conn, err := r.dial(ctx, n.Address(q.port(v)), &q.Link)
	if err == nil {
		defer conn.close()
		r.answer, err = r.message.exchange(ctx, conn)
	}
	if err != nil {
		return r, fmt.Errorf("%v: %s", r.message, reason(ctx, err))
	}
	return r, nil
}

// noLeader are the words for it, unless they are the id of a node.
var noLeader = []string{"", "0", "-1", "none", "null", "nil", "<nil>", "unknown"}

// Ask returns the leader as the node sees it, or "". Its error is a cluster.Failed if the node gave
// an answer that does not fit the description.
func (l *Leader) Ask(ctx context.Context, n cluster.Node) (leader string, err error) {
	r, err := l.ask(ctx, n)
	if err != nil {
		return "", err
	}
	failed := func(why string) error { return cluster.CommandError([]string{r.message.String()}, why, "", "") }
	switch text, _ := scalar(r.value.find(r.answer)); {
	case l.Leads != nil && r.compiler.conditions(&l.Leads).prove(r.answer):
		leader = n.Name
	case l.Leads != nil:
	case !r.accepts(r.answer):
		return "", failed(r.answer.String())
	default:
		text = unquote(text)
		if leader, err = FindNode(n, text, l.ID); err != nil {
			return "", err
		}
		if leader == "" && !slices.Contains(noLeader, strings.ToLower(text)) {
			return "", failed(fmt.Sprintf("%s is not a node (%s)", oneLine(text), idHint))
		}
	}
	if leader == "" && !l.found.Load() { // the answer shows whether the description is wrong
		return "", r.errorf("the answer shows no leader")
	}
	l.found.Store(true)
	return leader, nil
}

// Ask returns the keys of a node with their values.
func (s *State) Ask(ctx context.Context, n cluster.Node) (map[string]history.Value, error) {
	r, err := s.ask(ctx, n)
	if err != nil {
		return nil, err
	}
	object := s.entries(r)
	if object == nil || !r.accepts(r.answer) {
		return nil, r.errorf("the answer has no JSON object with the keys, and no list in which key finds them")
	}
	state, each := make(map[string]history.Value), r.compiler.selector(&s.Each, false)
	known := words(func(text string) bool {
		name, _, _ := strings.Cut(text, ":") // a number follows if the ask is repeated
		return slices.Contains(s.Asks, name)
	})
	for key, v := range object {
		if v = each.from(r.answer, v); v == nil && each == nil {
			continue
		}
		var ok bool
		if state[key], ok = known.element(v); !ok {
			state[key], ok = known.list(v)
		}
		if !ok {
			return nil, r.errorf("the entry %s has no value that a client writes; select it with the field each", key)
		}
	}
	return state, nil
}

// entries returns the entries of an answer by their keys, or nil.
func (s *State) entries(r reply) map[string]any {
	found := path{}.find(r.answer, r.value.find(r.answer))
	list, isList := found.([]any)
	switch object, _ := found.(map[string]any); {
	case isList && s.Key == "" && s.RESP != nil && len(list)%2 == 0: // RESP 2 has no maps
		return pairs(list)
	case !isList || s.Key == "":
		return object
	}
	entries, key := make(map[string]any), r.compiler.selector(&s.Key, false)
	for _, entry := range list {
		name, ok := scalar(key.from(r.answer, entry))
		if !ok {
			return nil
		}
		entries[name] = entry
	}
	return entries
}

// Ask returns nil if the node says that it has settled, and agrees with all others that run.
func (s *Settled) Ask(ctx context.Context, n cluster.Node) error {
	own, err := s.position(ctx, n)
	if err != nil || s.Same == "" {
		return err
	}
	for _, name := range n.Cluster.Nodes() {
		if state, err := n.Cluster.State(ctx, name); name == n.Name || err == nil && state == cluster.Stopped {
			continue
		}
		other, err := s.position(ctx, cluster.Node{Name: name, Cluster: n.Cluster})
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if other != own {
			return fmt.Errorf("%s is %s at %s, and %s at %s", s.Same, oneLine(own), n.Name, oneLine(other), name)
		}
	}
	return nil
}

// position returns what Same selects at a node that has settled.
func (s *Settled) position(ctx context.Context, n cluster.Node) (string, error) {
	r, err := s.ask(ctx, n)
	if err != nil {
		return "", err
	}
	if !r.accepts(r.answer) {
		return "", r.errorf("the answer is not ok")
	}
	v := r.compiler.selector(&s.Same, false).find(r.answer)
	if v == nil {
		return "", r.errorf("the answer has no %s", s.Same)
	}
	return show(v), nil
}
