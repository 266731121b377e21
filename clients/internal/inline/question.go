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

	"schism/clients"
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
	Members *Members `yaml:"members,omitempty"`

	Transfer    *Offer            `yaml:"transfer,omitempty"`
	Maintenance map[string]*Offer `yaml:"maintenance,omitempty"`
}

// Question is what all of them have.
type Question struct {
	Request `yaml:",inline"`
	Port    string `yaml:"port,omitempty"` // a name or a number; empty: that for clients
}

// Leader asks who leads. Value names the leader, or Leads describes the answer of the leader.
type Leader struct {
	Question `yaml:",inline"`
	Leads    Conditions     `yaml:"leads,omitempty,flow"`
	ID       templates.Text `yaml:"id,omitempty"` // how Value names a node

	found atomic.Bool // an answer has shown a leader, so the description works
}

// State asks for all that a node holds. Value is an object with all keys.
type State struct {
	Question `yaml:",inline"`
	Each     string `yaml:"each,omitempty"` // a selector for the value in each entry
	// Asks are the names of the asks in the schedule, which write their names as values.
	Asks []string `yaml:"-"`
}

// Settled asks whether the nodes agree.
type Settled struct {
	Question `yaml:",inline"`
	Same     string `yaml:"same,omitempty"` // a selector for what all nodes must have in common
}

// Ports returns the ports that the questions name.
func (q Questions) Ports() (ports []string) {
	if q.Leader != nil {
		ports = append(ports, q.Leader.Port)
	}
	if q.State != nil {
		ports = append(ports, q.State.Port)
	}
	if q.Settled != nil {
		ports = append(ports, q.Settled.Port)
	}
	for _, a := range q.Actions() {
		if a.Question != nil {
			ports = append(ports, a.Question.Port)
		}
	}
	return ports
}

// Check reports mistakes, for nodes with these views.
func (q Questions) Check(views []cluster.View, doc *strictyaml.Document) {
	if l := q.Leader; l != nil {
		c := l.check(views, doc, l)
		c.conditions(&l.Leads)
		c.checkID(&l.ID, views)
		if l.Leads != nil && (l.Value != "" || l.ID != "" || l.OK != nil) {
			c.errorf(&l.Leads, "remove the others", "leader has either leads, or value with id and ok")
		}
	}
	if q.Members != nil && len(views) > 0 {
		q.Members.check(views, doc)
	}
	q.checkOffers(views, doc)
	if s := q.State; s != nil {
		s.check(views, doc, s).selector(&s.Each, false)
	}
	if s := q.Settled; s != nil {
		c := s.check(views, doc, s)
		c.selector(&s.Same, false)
		if s.Value != "" {
			c.errorf(&s.Value, "write same for a value that all nodes must have", "settled has no value")
		} else if !c.http && s.OK == nil && s.Same == "" {
			c.errorf(s, "add ok or same", "settled does not say which answer means that the nodes agree")
		}
	}
}

func (q *Question) check(views []cluster.View, doc *strictyaml.Document, parents ...any) *compiler {
	c := &compiler{doc: doc, parents: parents, sample: data{Answer: "1"}}
	if len(views) > 0 {
		c.sample.Member = memberOf(views[0])
	}
	c.request(&q.Request, new(map[string]string))
	if len(views) > 0 && q.port(views[0]) == "" {
		c.errorf(&q.Port, "write port: NAME; the nodes have "+strings.Join(slices.Sorted(maps.Keys(views[0].Listen)), ", "),
			"the nodes have no port %q", cmp.Or(q.Port, cluster.ClientPort))
	}
	return c
}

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
	message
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
	r.compiler = new(compiler)
	request := r.compiler.request(&q.Request, new(map[string]string))
	r.data = &data{Node: n.Name, Member: memberOf(v)}
	if v.Changes != nil {
		r.data.Answer = v.Changes.Answer
	}
	if r.message, err = request.render(r.data); err != nil {
		return r, err
	}
	conn := connection{address: n.Address(q.port(v))}
	defer conn.close()
	if r.answer, _, err = conn.exchange(ctx, r.message); err != nil {
		return r, fmt.Errorf("%v: %s", r.message, clients.Reason(ctx, err))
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
	object, ok := path{}.find(r.answer, r.value.find(r.answer)).(map[string]any)
	if !ok || !r.accepts(r.answer) {
		return nil, r.errorf("the answer has no JSON object with the keys")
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
		if state[key], ok = known.element(v); !ok {
			state[key], ok = known.list(v)
		}
		if !ok {
			return nil, r.errorf("the entry %s has no value that a client writes; each can say where it stands", key)
		}
	}
	return state, nil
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
