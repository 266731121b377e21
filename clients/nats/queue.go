package nats

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"schism/clients"
	"schism/history"
	"schism/workload"
)

// ackWait is how long a message that was not acknowledged waits until it is delivered again. A run
// waits longer at its end.
const ackWait = 5 * time.Second

// The statuses of an answer without a message.
const (
	statusHeader = "Status"
	noMessages   = "404"
)

// dequeue takes a message from the queue of a key: from a consumer that all clients share. It never
// fails with an unknown outcome. Without an answer the message is not acknowledged, and so comes
// again. With an answer it has come out, even if the acknowledgement is lost. Then it comes again,
// too.
func (c *client) dequeue(ctx context.Context, op workload.Op) workload.Answer {
	m, err := c.next(ctx, op.Key)
	if err == nil && m.Header.Get(statusHeader) == "" && m.Subject != subject(op.Key) {
		err = fmt.Errorf("a late message of %s came in place of the answer", m.Subject)
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		if s, failure := c.find(ctx); s == nil && failure == nil { // lost with all its messages
			return workload.Answer{Kind: history.OK, Value: history.Nil}
		}
	}
	if err != nil {
		delete(c.consumes, op.Key) // the servers may have lost it
		// A message may still come. It does not name its request: the library gives it to the next one.
		c.Close()
		return workload.Answer{Kind: history.Fail, Error: clients.Reason(ctx, err)}
	}
	switch status := m.Header.Get(statusHeader); status {
	case "":
	case noMessages:
		return workload.Answer{Kind: history.OK, Value: history.Nil}
	default:
		delete(c.consumes, op.Key)
		return workload.Answer{Kind: history.Fail, Error: fmt.Sprintf("%s %s", status, m.Header.Get("Description"))}
	}
	_, _ = c.conn.RequestWithContext(ctx, m.Reply, []byte("+ACK"))
	value, err := valueOf(&jetstream.RawStreamMsg{Data: m.Data})
	a, _ := shown(op, value, err)
	return a
}

// next asks the consumer of a key for one message. The library's own calls would ask again.
func (c *client) next(ctx context.Context, key string) (*nats.Msg, error) {
	if !c.consumes[key] {
		_, err := c.stream.CreateConsumer(ctx, streamName, jetstream.ConsumerConfig{
			Durable: key, FilterSubject: subject(key), AckPolicy: jetstream.AckExplicitPolicy, AckWait: ackWait,
			MaxAckPending: -1,
		})
		if err != nil && !errors.Is(err, jetstream.ErrConsumerExists) {
			return nil, err
		}
		c.consumes[key] = true
	}
	return c.conn.RequestWithContext(ctx, "$JS.API.CONSUMER.MSG.NEXT."+streamName+"."+key,
		[]byte(`{"batch":1,"no_wait":true}`))
}
