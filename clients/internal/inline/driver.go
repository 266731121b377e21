// Package inline executes the requests that a scenario describes, over HTTP or as lines over TCP:
// those of clients, and those that ask a node for the leader and its state. docs/clients.md has the
// syntax.
//
// A description may be wrong, so an answer only counts as a result if the description says so. All
// other answers leave the outcome unknown, and none is blamed on the system.
package inline

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// Driver is a client that the scenario describes. Its fields are those of a scenario's client.
type Driver struct {
	Read    *Operation `yaml:"read,omitempty"`
	Write   *Operation `yaml:"write,omitempty"`
	CAS     *Operation `yaml:"cas,omitempty"`
	Create  *Operation `yaml:"create,omitempty"` // a cas that expects no value
	Delete  *Operation `yaml:"delete,omitempty"`
	Append  *Operation `yaml:"append,omitempty"`
	Add     *Operation `yaml:"add,omitempty"`
	Enqueue *Operation `yaml:"enqueue,omitempty"`
	Dequeue *Operation `yaml:"dequeue,omitempty"`
	Acquire *Operation `yaml:"acquire,omitempty"`
	Release *Operation `yaml:"release,omitempty"`
	Setup   *Operation `yaml:"setup,omitempty"` // once, before all others

	// Fail and Headers belong to every operation.
	Fail    Conditions        `yaml:"fail,omitempty,flow"`
	Headers map[string]string `yaml:"headers,omitempty,flow"`
	// Follow is "true" to follow HTTP redirects, or a selector for the node that a refusal names.
	Follow string         `yaml:"follow,omitempty"`
	ID     templates.Text `yaml:"id,omitempty"` // how such a refusal names a node
	// Reconnect gives each request a new connection.
	Reconnect bool   `yaml:"reconnect,omitempty"`
	Port      string `yaml:"port,omitempty"`
	// Check is false to begin a run without trying the requests.
	Check *bool `yaml:"check,omitempty"`

	// Model and Mix are those of the workload, for trying its requests.
	Model string         `yaml:"-"`
	Mix   map[string]int `yaml:"-"`
}

// Operation is a request, and the meaning of its answers.
type Operation struct {
	Request  `yaml:",inline"`
	Absent   Conditions `yaml:"absent,omitempty,flow"`
	Mismatch Conditions `yaml:"mismatch,omitempty,flow"`
	Fail     Conditions `yaml:"fail,omitempty,flow"`
}

// The requests that are not named after an operation of the history.
const (
	create = "create"
	setup  = "setup"
)

// described returns the requests that the scenario has, by their names.
func (d *Driver) described() map[string]*Operation {
	all := map[string]*Operation{
		history.Read: d.Read, history.Write: d.Write, history.CAS: d.CAS, create: d.Create,
		history.Append: d.Append, history.Add: d.Add, history.Enqueue: d.Enqueue, history.Dequeue: d.Dequeue,
		history.Acquire: d.Acquire, history.Release: d.Release, history.Delete: d.Delete, setup: d.Setup,
	}
	maps.DeleteFunc(all, func(_ string, o *Operation) bool { return o == nil })
	return all
}

// Requests returns the names of the fields of a Driver that hold a request.
func Requests() (names []string) {
	for field := range reflect.TypeFor[Driver]().Fields() {
		if field.Type == reflect.TypeFor[*Operation]() {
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
func (d *Driver) Start(clients.Run) (clients.Session, error) { return d.compile(nil), nil }

// CheckFor reports mistakes in the description, for nodes with these views and a workload with this
// number of keys.
func (d *Driver) CheckFor(views []cluster.View, keys int, doc *strictyaml.Document) {
	s, c := d.compile(doc), &compiler{doc: doc, parents: []any{d}}
	c.checkID(&d.ID, views)
	refuses := false
	for name, o := range d.described() {
		c.parents = []any{o, d}
		c.checkOperation(name, o, keys)
		refuses = refuses || s.operations[name].fail != nil
	}
	if s.leader != nil && !refuses {
		c.errorf(&d.Follow, "add fail: CONDITION", "follow only applies to refusals, and the client describes none")
	}
	if d.Create != nil && d.CAS == nil {
		c.errorf(d.Create, "add cas", "create is a part of cas, which the client lacks")
	}
}

func isRead(name string) bool { return history.TraitsOf(name).Shows }

// compares reports whether the operation can fail because of the value that it finds.
func compares(name string) bool {
	return slices.Contains([]string{history.CAS, create, history.Acquire, history.Release}, name)
}

// checkOperation reports fields that an operation lacks or cannot have, and values that it does not
// send.
func (c *compiler) checkOperation(name string, o *Operation, keys int) {
	switch {
	case isRead(name) && o.Absent == nil:
		c.errorf(o, `add absent: 404, for example`, "%s does not say which answer means that there is no value", name)
	case !isRead(name) && o.OK == nil:
		c.errorf(o, "add ok: 204 or ok: OK, for example", "%s does not say which answer means success", name)
	case !isRead(name) && (o.Absent != nil || o.Value != ""):
		c.errorf(o, "remove them", "value and absent are for read and dequeue, not for %s", name)
	case compares(name) && o.Mismatch == nil:
		c.errorf(o, "add mismatch: 409, for example", "%s does not say which answer means another value", name)
	case !compares(name) && o.Mismatch != nil:
		c.errorf(&o.Mismatch, "write fail for a refusal", "%s compares no values, so it has no mismatch", name)
	}
	needs := func(field string, needed bool, hint string) {
		if needed && o.HTTP+o.Send != "" && !o.sends(field) {
			c.errorf(o, "add {{"+field+"}}"+hint, "the request for %s does not send %s", name, field)
		}
	}
	needs(".Key", name != setup && keys > 1, ", or write keys: 1 in the workload")
	needs(".Value", !isRead(name) && name != setup && name != history.Add && name != history.Delete, "") // each add is 1
	needs(".From", name == history.CAS, "")
}

// sends reports whether a template of the request uses the field.
func (r *Request) sends(field string) bool {
	all := append(slices.Collect(maps.Values(r.Headers)), r.HTTP, r.Body, r.Send)
	return strings.Contains(strings.Join(all, " "), field)
}

// operation is an Operation that is ready for use.
type operation struct {
	request
	list                   selector // the value, for reads of lists and sets
	absent, mismatch, fail conditions
}

// compile reports mistakes to doc, which is nil if there are none.
func (d *Driver) compile(doc *strictyaml.Document) *session {
	s := &session{Driver: d, operations: make(map[string]*operation), lag: 500 * time.Millisecond}
	c := &compiler{doc: doc, parents: []any{d}}
	if s.redirects = strings.EqualFold(d.Follow, "true"); !s.redirects && !strings.EqualFold(d.Follow, "false") {
		s.leader = c.selector(&d.Follow, false)
	}
	for name, o := range d.described() {
		c.parents, c.sample = []any{o, d}, data{Key: "x", Node: "n1", Now: 1}
		if !isRead(name) && name != setup {
			c.sample.Value = 2
		}
		if name == history.CAS {
			c.sample.From = 1
		}
		q := c.request(&o.Request, &d.Headers)
		s.operations[name] = &operation{
			request: q, list: c.selector(&o.Value, true),
			absent: c.conditions(&o.Absent), mismatch: c.conditions(&o.Mismatch),
			fail: append(c.conditions(&o.Fail), c.conditions(&d.Fail)...),
		}
	}
	return s
}
