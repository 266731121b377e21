package nats

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/errgroup"

	"schism/history"
	"schism/workload"
)

// subject is that of a key. Its messages hold values as JSON texts.
func subject(key string) string { return streamName + "." + key }

func (c *client) execute(ctx context.Context, op workload.Op) (workload.Answer, error) {
	done := workload.Answer{Kind: history.OK, Value: op.Value}
	switch {
	case op.ReadsAll():
		all, err := c.all(ctx, op.Key)
		return shown(op, all, err)
	case op.F == history.Read:
		_, value, err := c.last(ctx, op.Key)
		return shown(op, value, err)
	case op.F == history.CAS:
		return c.swap(ctx, op)
	case op.F == history.Dequeue:
		return c.dequeue(ctx, op), nil
	case op.F == history.Send:
		return c.send(ctx, op)
	case op.F == history.Poll:
		records, err := c.poll(ctx, op)
		return shown(op, history.JoinRecords(records), err)
	}
	return done, c.publish(ctx, op.Key, op.Pad(op.Value))
}

var errMalformed = errors.New("a message that no client sent")

func shown(op workload.Op, value history.Value, err error) (workload.Answer, error) {
	if errors.Is(err, errMalformed) {
		return workload.Malformed(op, err.Error()), nil
	}
	return workload.Answer{Kind: history.OK, Value: value}, err
}

// publish returns when the stream has acknowledged the message.
func (c *client) publish(ctx context.Context, key string, value []byte, o ...jetstream.PublishOpt) error {
	_, err := c.stream.Publish(ctx, subject(key), value, append(o, jetstream.WithRetryAttempts(0))...)
	return err
}

// swap publishes the new value on condition that the message with the old one is still the last.
func (c *client) swap(ctx context.Context, op workload.Op) (workload.Answer, error) {
	from, to, err := history.SplitPair(op.Value)
	if err != nil {
		return workload.Answer{Kind: history.Fail, Error: err.Error()}, nil
	}
	sequence, found, err := c.last(ctx, op.Key)
	if err != nil { // nothing was published yet
		return workload.Answer{Kind: history.Fail, Error: err.Error()}, nil
	}
	if !bytes.Equal(found, from) {
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch, Found: found}, nil
	}
	err = c.publish(ctx, op.Key, op.Pad(to), jetstream.WithExpectLastSequencePerSubject(sequence))
	return workload.Answer{Kind: history.OK, Value: op.Value}, err
}

// last reads the last message of a key; the sequence 0 is that of none.
func (c *client) last(ctx context.Context, key string) (sequence uint64, value history.Value, err error) {
	s, err := c.find(ctx)
	if s == nil {
		return 0, history.Nil, err
	}
	m, err := s.GetLastMsgForSubject(ctx, subject(key))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return 0, history.Nil, nil
	}
	if err != nil {
		return 0, nil, err
	}
	value, err = valueOf(m)
	return m.Sequence, value, err
}

// find returns the stream, or nil if the servers have lost it with all its messages. Until NATS
// 2.11, a new leader also answers "stream not found" before it has read its own log. It has read
// everything so far as soon as it can delete a stream that was created after that answer.
func (c *client) find(ctx context.Context) (jetstream.Stream, error) {
	s, err := c.stream.Stream(ctx, streamName)
	if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return s, err
	}
	later := jetstream.StreamConfig{
		Name: streamName + "-" + rand.Text(), Description: mark, Storage: jetstream.MemoryStorage,
	}
	if _, err := c.stream.CreateStream(ctx, later); err != nil {
		return nil, fmt.Errorf("stream not found, and no other can be created: %w", err)
	}
	if err := c.stream.DeleteStream(ctx, later.Name); err != nil {
		return nil, fmt.Errorf("stream not found, and no other can be deleted: %w", err)
	}
	s, err = c.stream.Stream(ctx, streamName)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, nil
	}
	return s, err
}

// parallelReads limits how many messages a client requests at the same time.
const parallelReads = 64

// all reads all messages of a key in their order. The leader of the stream says where the key ends
// and answers for each message. A consumer would be something that can break by itself.
func (c *client) all(ctx context.Context, key string) (history.Value, error) {
	s, err := c.find(ctx)
	if s == nil {
		return history.Nil, err
	}
	// While a stream has no leader, any of its servers describes it, even one that is far behind.
	state := s.CachedInfo().State
	first, end := max(state.FirstSeq, 1), state.LastSeq
	if last, err := s.GetLastMsgForSubject(ctx, subject(key)); err == nil {
		end = max(end, last.Sequence)
	} else if !errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, err
	}
	// A part has about one message of the key. Long parts side by side would make the server load all
	// its blocks at once.
	size := max(state.NumSubjects, 1)
	parts := make([][]history.Value, (max(end+1, first)-first+size-1)/size)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for i := range parts {
		group.Go(func() (err error) {
			from := first + uint64(i)*size
			parts[i], err = between(ctx, s, key, from, min(from+size-1, end))
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	values := slices.Concat(parts...)
	if len(values) == 0 {
		return history.Nil, nil
	}
	return history.Encode(values), nil
}

// between reads the messages of a key from one sequence to another. The server skips those of other
// keys: with a request for each of them, all reads of a long run would time out.
func between(ctx context.Context, s jetstream.Stream, key string, from, to uint64) ([]history.Value, error) {
	var values []history.Value
	for from <= to {
		m, err := s.GetMsg(ctx, from, jetstream.WithGetMsgSubject(subject(key)))
		if errors.Is(err, jetstream.ErrMsgNotFound) || err == nil && m.Sequence > to {
			break
		} else if err != nil {
			return nil, err
		}
		value, err := valueOf(m)
		if err != nil {
			return nil, err
		}
		values, from = append(values, value), m.Sequence+1
	}
	return values, nil
}

func valueOf(m *jetstream.RawStreamMsg) (history.Value, error) {
	if !json.Valid(m.Data) {
		return nil, fmt.Errorf("%w: %.100q", errMalformed, m.Data)
	}
	return history.Canonical(m.Data), nil
}
