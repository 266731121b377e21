package inline

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// session is what the clients of a run share.
type session struct {
	*Driver
	operations map[string]*operation
	redirects  bool          // follow HTTP redirects
	leader     selector      // follow refusals that name a node here; nil: do not
	lag        time.Duration // how long the trials wait at most for an operation to show

	written sync.Map     // the values that are words
	now     atomic.Int64 // the last .Now
}

func (s *session) Dial(n cluster.Node) workload.Client { return s.dial(n) }

func (s *session) dial(n cluster.Node) *client {
	return &client{session: s, node: n, connections: make(map[string]*connection), named: make(map[string]string)}
}

func (*session) Close() {}

func (s *session) isWritten(word string) bool {
	_, ok := s.written.Load(word)
	return ok
}

// tick returns the time in microseconds, and a greater number at each call.
func (s *session) tick() int64 {
	for {
		last := s.now.Load()
		if next := max(last+1, time.Now().UnixMicro()); s.now.CompareAndSwap(last, next) {
			return next
		}
	}
}

// prepare returns the request for an operation, and the data of its templates.
func (s *session) prepare(op workload.Op) (*operation, *data, error) {
	if word, ok := argument(op.Value).(string); ok {
		s.written.Store(word, true)
	}
	if op.Size > 0 { // spaces would end a word of a line, and servers trim them
		op.Value = bytes.ReplaceAll(op.Quoted().Value, []byte(" "), []byte("_"))
	}
	name, d := op.F, &data{Key: op.Key, Value: argument(op.Value), Now: s.tick()}
	if op.F == history.CAS {
		from, to, err := history.SplitPair(op.Value)
		if err != nil {
			return nil, nil, err
		}
		if d.From, d.Value = argument(from), argument(to); d.From == nil && s.Create != nil {
			name = create
		}
	}
	if s.operations[name] == nil {
		return nil, nil, fmt.Errorf("the scenario has no request for %s", name)
	}
	return s.operations[name], d, nil
}

// client sends each operation to its own node first.
type client struct {
	*session
	node        cluster.Node
	connections map[string]*connection // by node
	named       map[string]string      // the nodes that refusals have named, by their words
	transcript  io.Writer              // takes requests and answers; may be nil
}

func (c *client) Close() {
	for _, conn := range c.connections {
		conn.close()
	}
}

// mostRedirects ends a circle of nodes that each name another one.
const mostRedirects = 3

// Do makes one attempt. It goes on to another node only after a definite refusal.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	o, d, err := c.prepare(op)
	if err != nil {
		return clients.NotSent(err.Error())
	}
	node, path := c.node.Name, ""
	for redirects := 0; ; redirects++ {
		d.Node = node
		result, a := c.attempt(ctx, op, o, d, path)
		if node != c.node.Name {
			result.Node = node
		}
		if a == nil {
			return result
		}
		var to string
		if to, path = c.pointsTo(a); to == "" {
			return result
		}
		next := c.find(to, node)
		switch {
		case next == "":
			result.Error += " (not followed: it names no node of the cluster)"
			return result
		case redirects == mostRedirects:
			return result
		}
		node = next
	}
}

// attempt sends the operation to d.Node, with another path if there is one. It also returns the
// answer if that is a refusal.
func (c *client) attempt(
	ctx context.Context, op workload.Op, o *operation, d *data, path string,
) (result workload.Answer, refusal *answer) {
	m, err := o.render(d)
	if errors.Is(err, errNoValue) && op.F == history.CAS {
		return clients.NotSent(noCreate), nil
	} else if err != nil {
		return clients.NotSent(err.Error()), nil
	}
	m.path = cmp.Or(path, m.path)
	conn := c.connections[d.Node]
	if conn == nil {
		conn = &connection{address: c.node.Cluster.Address(d.Node, cmp.Or(c.Port, cluster.ClientPort))}
		c.connections[d.Node] = conn
	}
	c.note("→", d.Node, m)
	a, sent, err := conn.exchange(ctx, m)
	switch {
	case err != nil && !sent:
		return clients.NotSent(clients.Reason(ctx, err)), nil
	case err != nil && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)):
		return workload.Unknown(op, "the node closed the connection"), nil
	case err != nil && errors.Unwrap(err) == nil: // it is not one of the network
		return workload.Unknown(op, oneLine(err.Error())), nil
	case err != nil:
		return workload.Unknown(op, clients.Reason(ctx, err)), nil
	}
	c.note("←", d.Node, a)
	if c.Reconnect {
		defer conn.close()
	}
	if o.fail.refuse(a) || c.isRedirect(a) {
		return workload.Answer{Kind: history.Fail, Error: "refused: " + a.String()}, a
	}
	result, understood := c.interpret(op, o, a)
	if !understood {
		conn.close() // more lines may follow
		return workload.Unknown(op, history.Unexpected+a.String()), nil
	}
	return result, nil
}

// noCreate is why a cas that expects no value is not sent.
const noCreate = "a cas of a new key needs client.create"

func (c *client) note(arrow, node string, what fmt.Stringer) {
	if c.transcript != nil {
		fmt.Fprintf(c.transcript, "%s %s  %s\n", arrow, node, what)
	}
}

// interpret returns what an answer means that is not a refusal.
func (s *session) interpret(op workload.Op, o *operation, a *answer) (result workload.Answer, understood bool) {
	result = workload.Answer{Kind: history.OK, Value: op.Value}
	switch {
	case o.mismatch.prove(a):
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch}, true
	case o.absent.prove(a):
		result.Value = history.Nil
	case !o.accepts(a):
		return result, false
	case op.ReadsAll():
		result.Value, understood = words(s.isWritten).list(o.list.find(a))
		return result, understood
	case isRead(op.F):
		result.Value, understood = words(s.isWritten).element(o.value.find(a))
		return result, understood
	}
	return result, true
}

// isRedirect reports whether the answer is a redirect that the client follows. 303 is none: it says
// that the request was executed.
func (s *session) isRedirect(a *answer) bool {
	return s.redirects && slices.Contains([]int{301, 302, 307, 308}, a.status) && a.header.Get("Location") != ""
}

// sameNode is where a Location without a host points to.
const sameNode = "."

// pointsTo returns the words by which a refusal names another node, and the path that it gives.
func (s *session) pointsTo(refusal *answer) (node, path string) {
	if s.leader != nil {
		node, _ = scalar(s.leader.find(refusal))
		return node, ""
	}
	if !s.isRedirect(refusal) {
		return "", ""
	}
	location := refusal.header.Get("Location")
	u, err := url.Parse(location)
	if err != nil || u.Opaque != "" { // host:port, without a scheme
		u, err = url.Parse("http://" + location)
	}
	if err != nil {
		return location, ""
	}
	if path = u.RequestURI(); path == "/" || path[0] != '/' {
		path = ""
	}
	return cmp.Or(u.Host, sameNode), path
}

// find returns the node that the node from means by these words, or "".
func (c *client) find(words, from string) string {
	if words == sameNode {
		return from
	}
	if c.named[words] == "" {
		c.named[words], _ = FindNode(c.node, words, c.ID) // without an answer, the refusal stands
	}
	return c.named[words]
}
