package inline

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/clients"
	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// session is what the clients of a run share.
type session struct {
	*Driver
	operations map[string][]*step
	redirects  bool          // follow the redirects of HTTP and RESP
	leader     selector      // follow refusals that name a node here; nil: do not
	lag        time.Duration // how long the trials wait at most for an operation to show

	untried bool // the caller of Setup tries the requests itself
	proven  bool // an earlier run has tried them

	written sync.Map     // the values that are words
	now     atomic.Int64 // the last .Now
}

func (s *session) Dial(n cluster.Node) workload.Client { return s.dial(n) }

func (s *session) dial(n cluster.Node) *client {
	return &client{session: s, node: n, connections: make(map[route]connection), named: make(map[string]string)}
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

// prepare returns the requests for an operation, and the data of its templates.
func (s *session) prepare(op workload.Op) ([]*step, *data, error) {
	if word, ok := argument(op.Value).(string); ok {
		s.written.Store(word, true)
	}
	if op.Size > 0 { // spaces would end a word of a line, and servers trim them
		op.Value = history.Value(strings.NewReplacer(" ", "_").Replace(string(op.Quoted().Value)))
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
	connections map[route]connection
	named       map[string]string // the nodes that refusals have named, by their words
	reusable    bool              // see Reusable

	transcript io.Writer // takes requests and answers; may be nil
	between    func()    // is called before the last request of an operation; may be nil
}

// route names a connection of a client.
type route struct {
	node     string
	protocol *protocol
}

func (c *client) Close() {
	for _, conn := range c.connections {
		conn.close()
	}
}

// Reusable reports whether the last operation got a whole answer that it did not understand, in a
// protocol whose connections have no state.
func (c *client) Reusable() bool { return c.reusable }

func (c *client) disconnect(node string, p *protocol) {
	if conn := c.connections[route{node, p}]; conn != nil {
		conn.close()
		delete(c.connections, route{node, p})
	}
}

var _ trial.Stepwise = (*client)(nil)

// Transcribe implements trial.Transcriber.
func (c *client) Transcribe(w io.Writer) { c.transcript = w }

// HasSteps implements trial.Stepwise.
func (c *client) HasSteps(op workload.Op) bool {
	steps, _, _ := c.prepare(op)
	return len(steps) > 1
}

// BeforeLastStep implements trial.Stepwise.
func (c *client) BeforeLastStep(f func()) { c.between = f }

// mostRedirects ends a circle of nodes that each name another one.
const mostRedirects = 3

// Do makes one attempt. It goes on to another node only after a definite refusal, and begins there
// with the first request.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	c.reusable = false
	steps, d, err := c.prepare(op)
	if err != nil {
		return clients.NotSent(err.Error())
	}
	d.Node = c.node.Name
	for redirects := 0; ; redirects++ {
		t := attempt{client: c, op: op, data: d, used: make(map[*protocol]bool)}
		result := t.run(ctx, steps)
		if d.Node != c.node.Name {
			result.Node = d.Node
		}
		if t.refusal == nil {
			return result
		}
		to, path := c.pointsTo(t.refusal)
		if to == "" {
			return result
		}
		if d.Node = c.find(to, d.Node); d.Node == "" {
			result.Error += " (not followed: it names no node of the cluster)"
		}
		if d.Node == "" || redirects == mostRedirects {
			return result
		}
		if t.sent == 1 {
			d.redirected = path
		}
	}
}

// sameNode is where a Location without a host points to.
const sameNode = "."

// pointsTo returns the words by which a refusal names another node, and the path that it gives.
func (s *session) pointsTo(refusal *answer) (node, path string) {
	if s.leader != nil {
		node, _ = scalar(s.leader.find(refusal))
		return node, ""
	}
	location := refusal.redirect
	if !s.redirects || location == "" {
		return "", ""
	}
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
