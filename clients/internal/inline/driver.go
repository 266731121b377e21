package inline

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"schism/clients"
	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// Driver is a client that the scenario describes. Its fields are those of a scenario's client.
type Driver struct {
	Read    Operation `yaml:"read,omitempty"`
	Write   Operation `yaml:"write,omitempty"`
	CAS     Operation `yaml:"cas,omitempty"`
	Create  Operation `yaml:"create,omitempty"` // a cas that expects no value
	Delete  Operation `yaml:"delete,omitempty"`
	Append  Operation `yaml:"append,omitempty"`
	Add     Operation `yaml:"add,omitempty"`
	Enqueue Operation `yaml:"enqueue,omitempty"`
	Dequeue Operation `yaml:"dequeue,omitempty"`
	Acquire Operation `yaml:"acquire,omitempty"`
	Release Operation `yaml:"release,omitempty"`
	Setup   Operation `yaml:"setup,omitempty"` // once, before all others

	// Fail and Headers belong to every operation.
	Fail    Conditions        `yaml:"fail,omitempty,flow"`
	Headers map[string]string `yaml:"headers,omitempty,flow"`
	// Follow is "true" to follow redirects, or a selector for the node that a refusal names.
	Follow string         `yaml:"follow,omitempty"`
	ID     templates.Text `yaml:"id,omitempty"` // how such a refusal names a node
	// Reconnect gives each request a new connection.
	Reconnect bool `yaml:"reconnect,omitempty"`
	Link      `yaml:",inline"`
	// Check is false to begin a run without trying the requests.
	Check *bool `yaml:"check,omitempty"`

	// Model and Mix are those of the workload, for trying its requests.
	Model string         `yaml:"-"`
	Mix   map[string]int `yaml:"-"`
}

// The requests that are not named after an operation of the history.
const (
	create = "create"
	setup  = "setup"
)

// described returns the requests that the scenario has, by their names.
func (d *Driver) described() map[string]Operation {
	all := map[string]Operation{
		history.Read: d.Read, history.Write: d.Write, history.CAS: d.CAS, create: d.Create,
		history.Append: d.Append, history.Add: d.Add, history.Enqueue: d.Enqueue, history.Dequeue: d.Dequeue,
		history.Acquire: d.Acquire, history.Release: d.Release, history.Delete: d.Delete, setup: d.Setup,
	}
	maps.DeleteFunc(all, func(_ string, o Operation) bool { return o == nil })
	return all
}

// Requests returns the names of the fields of a Driver that hold a request.
func Requests() (names []string) {
	for field := range reflect.TypeFor[Driver]().Fields() {
		if field.Type == reflect.TypeFor[Operation]() {
			names = append(names, strings.ToLower(field.Name))
		}
	}
	return names
}

// Operations are those that the scenario describes, for the workloads to which they are enough.
func (d *Driver) Operations() clients.Operations {
	return clients.Only(slices.Collect(maps.Keys(d.described())))
}

var _ clients.UserSizer = (*Driver)(nil)

// StoresPadding says that large values are strings with underscores after the number.
func (*Driver) StoresPadding() {}

// MayRejectPadding says that a request may have room only for a number.
func (*Driver) MayRejectPadding() {}

// String describes the client in a few words.
func (d *Driver) String() string {
	return "requests in the scenario: " + strings.Join(slices.Sorted(maps.Keys(d.described())), ", ")
}

// Dial makes a client outside of a run.
func (d *Driver) Dial(n cluster.Node) workload.Client { return d.compile(nil).Dial(n) }

// Start compiles the requests for the clients of a run.
func (d *Driver) Start(r clients.Run) (clients.Session, error) {
	s := d.compile(nil)
	s.untried, s.proven = r.Tried, r.Proven
	return s, nil
}

// CheckFor reports mistakes in the description, for nodes with these views and a workload with this
// number of keys.
func (d *Driver) CheckFor(views []cluster.View, keys int, doc *strictyaml.Document) {
	s, c := d.compile(doc), &compiler{doc: doc, parents: []any{d}}
	c.checkID(&d.ID, views)
	refuses := d.Fail != nil
	var requests []*Request
	for name, o := range d.described() {
		c.checkOperation(name, o, s.operations[name], keys)
		for _, step := range o {
			refuses, requests = refuses || step.Fail != nil || step.RESP != nil, append(requests, &step.Request)
		}
	}
	c.checkLink(&d.Link, requests...)
	if s.leader != nil && !refuses {
		c.errorf(&d.Follow, "add fail: CONDITION", "follow only applies to refusals, and the client describes none")
	}
	if d.Create != nil && d.CAS == nil {
		c.errorf(&d.Create, "add cas", "create is a part of cas, which the client lacks")
	}
}

// compile reports mistakes to doc, which is nil if there are none.
func (d *Driver) compile(doc *strictyaml.Document) *session {
	s := &session{Driver: d, operations: make(map[string][]*step), lag: trial.Lag}
	c := &compiler{doc: doc, parents: []any{d}, link: &d.Link, shared: &d.Headers}
	if s.redirects = strings.EqualFold(d.Follow, "true"); !s.redirects && !strings.EqualFold(d.Follow, "false") {
		s.leader = c.selector(&d.Follow, false)
	}
	described := d.described()
	for _, name := range slices.Sorted(maps.Keys(described)) {
		s.operations[name] = c.operation(name, described[name], d)
	}
	return s
}
