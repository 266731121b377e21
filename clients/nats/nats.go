package nats

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"schism/clients"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// Driver is the driver with its settings, made by New.
type Driver struct {
	Replicas int `yaml:"replicas"` // of the stream: 1, 3 or 5
}

var (
	_ clients.Starter = (*Driver)(nil)
	_ clients.Sizer   = (*Driver)(nil)
)

// New makes a stream with three replicas.
func New() *Driver { return &Driver{Replicas: 3} }

// Check reports invalid settings.
func (d *Driver) Check(doc *strictyaml.Document) {
	if d.Replicas < 1 || d.Replicas > 5 {
		doc.Errorf("1 to 5", []any{&d.Replicas, d}, "a stream with %d replicas", d.Replicas)
	}
}

// Operations are those that one message can do. A read of a set or list shows all messages of its
// subject. A delete publishes null.
func (*Driver) Operations() clients.Operations {
	return clients.Of(history.ModelAppend, history.ModelBroker, history.ModelCASRegister, history.ModelSet,
		history.ModelDeleteRegister, history.ModelLog)
}

// StoresPadding says that messages can have any size.
func (*Driver) StoresPadding() {}

// Start makes the clients of a run. The stream is created by Setup.
func (d *Driver) Start(clients.Run) (clients.Session, error) { return session{d}, nil }

type session struct{ *Driver }

func (session) Close() {}

const streamName = "schism"

// attemptTime limits how long one request for the stream may take. While JetStream has no leader,
// no server answers it, not even later.
const attemptTime = 5 * time.Second

// atAny calls do with a connection to one node after the other, as clients.SetUp does.
func atAny(ctx context.Context, nodes []cluster.Node, do func(context.Context, *client) (bool, error)) error {
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, attemptTime)
		defer cancel()
		c := &client{address: n.Address(cluster.ClientPort)}
		defer c.Close()
		if err := c.connect(ctx); err != nil {
			return true, err
		}
		return do(ctx, c)
	})
}

// Setup creates the stream.
func (s session) Setup(ctx context.Context, nodes []cluster.Node) error {
	return atAny(ctx, nodes, func(ctx context.Context, c *client) (again bool, err error) {
		_, err = c.stream.CreateStream(ctx, jetstream.StreamConfig{
			Name: streamName, Description: mark, Subjects: []string{subject(">")}, Replicas: s.Replicas,
		})
		if errors.Is(err, context.DeadlineExceeded) {
			err = fmt.Errorf("no leader of JetStream has created the stream within %v", attemptTime)
		}
		if enabled, _ := c.conn.ConnectedServerJetStream(); !enabled && errors.Is(err, nats.ErrNoResponders) {
			err = fmt.Errorf("%w: the server runs without JetStream: start it with --jetstream", clients.ErrUnsupported)
		}
		return true, err
	})
}

// Dial makes a client of one server.
func (*Driver) Dial(n cluster.Node) workload.Client {
	return &client{address: n.Address(cluster.ClientPort), consumes: make(map[string]bool)}
}

type client struct {
	address string
	conn    *nats.Conn // nil before the first operation
	stream  jetstream.JetStream
	// consumes has the keys whose consumer exists.
	consumes map[string]bool
}

func (c *client) Close() {
	if c.conn != nil {
		c.conn.Close()
	}
}

// connect opens a connection unless there is one. The library must not open others by itself.
func (c *client) connect(ctx context.Context) error {
	if c.conn != nil && c.conn.IsConnected() {
		return nil
	}
	c.Close()
	limit := nats.DefaultTimeout
	if end, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(end))
	}
	conn, err := nats.Connect("nats://"+c.address,
		nats.NoReconnect(), nats.IgnoreDiscoveredServers(), nats.Timeout(limit),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})) // the default one prints to the terminal
	if err != nil {
		return err
	}
	c.conn = conn
	c.stream, err = jetstream.New(conn)
	return err
}

// Do makes one attempt.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	if err := c.connect(ctx); err != nil {
		return clients.NotSent(clients.Reason(ctx, err))
	}
	a, err := c.execute(ctx, op)
	switch {
	case err == nil:
		return a
	case notStored(err):
		return workload.Answer{Kind: history.Fail, Error: err.Error()}
	}
	return workload.Unknown(op, clients.Reason(ctx, err))
}

// notStored reports whether an error proves that the stream did not store the message: no server
// listens for it, or another message came first. After any other error it may be stored, even if
// the answer is an error of the stream: the leader can fail to store what the others have.
func notStored(err error) bool {
	if refused, ok := errors.AsType[*jetstream.APIError](err); ok {
		return refused.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequence ||
			refused.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequenceConstant
	}
	return errors.Is(err, jetstream.ErrNoStreamResponse)
}
