package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"schism/history"
	"schism/nemesis"
	"schism/workload"
)

// asker lets the nemesis send operations, as a client does.
type asker struct {
	pool *clientPool
	dial workload.Dial
	// sessions are opened before the first fault, as if the clients had been there for long. So an
	// operation can be sent even while a fault keeps the cluster from committing.
	sessions chan uint64
}

// newAsker opens the sessions that the operations of the schedule need.
func (p *clientPool) newAsker(ctx context.Context) (*asker, error) {
	needed := 0
	for _, a := range p.s.Asks() {
		if mode := p.retryMode(a.Retry); a.F != history.Read && mode != "" && mode != workload.RetryNone {
			needed++
		}
	}
	if needed > 0 {
		needed = p.s.Nemesis.Asks(p.s.Workload.Duration) // in all repetitions of the schedule
	}
	ctx, cancel := context.WithTimeout(ctx, p.bounds.ready)
	defer cancel()
	a := &asker{pool: p, dial: p.dial, sessions: make(chan uint64, needed)}
	for range needed {
		session, err := workload.OpenSession(ctx, p.dial, p.serving())
		if err != nil {
			return nil, err
		}
		a.sessions <- session
	}
	return a, nil
}

func (p *clientPool) retryMode(retry string) workload.Retry {
	return cmp.Or(workload.Retry(retry), p.s.Workload.Retry)
}

var _ nemesis.Connector = (*asker)(nil)

// Connect returns an asker whose first client is connected.
func (a *asker) Connect(ctx context.Context, node string) (_ nemesis.Asker, hangUp func()) {
	first, used, one := a.dial(node), false, *a
	workload.Prepare(ctx, first)
	one.dial = func(node string) workload.Client {
		if used {
			return a.dial(node)
		}
		used = true
		return first
	}
	return &one, first.Close
}

// Ask sends the operation to the system and records it. After an answer that leaves the outcome
// open, the next repetition has a new connection, as in the workload.
func (a *asker) Ask(q nemesis.Question, again func(nemesis.Reply) bool) (err error) {
	w := a.pool.s.Workload
	mode, timeout := a.pool.retryMode(q.Retry), cmp.Or(q.Timeout, w.Timeout)
	if q.Connection != "" {
		mode = workload.RetryNone
	}
	var session uint64
	if q.F != history.Read && mode != "" && mode != workload.RetryNone {
		session = <-a.sessions // newAsker has opened one for each operation
	}
	connect := func() workload.Client {
		nodes := a.pool.serving()
		client := workload.Reconnect(session, mode, a.dial, nodes, slices.Index(nodes, q.Node),
			workload.Limits{Operation: timeout, Attempt: min(w.Attempt, timeout)})
		workload.Prepare(context.Background(), client)
		return client
	}
	client := a.pool.kept.take(q)
	if client == nil {
		client = connect()
	}
	var answer workload.Answer
	defer func() {
		if q.Connection != "" && answer.Kind == history.OK {
			a.pool.kept.keep(q, client)
		} else {
			client.Close()
		}
	}()
	op := workload.Op{
		F: q.F, Key: q.Key, Model: a.pool.kind().Model, Value: q.Value, Name: q.Name,
		Size: a.pool.size, Mixed: w.LargestValue > 0,
	}
	if q.EveryKey {
		answer, err = a.readAll(client, q, op, timeout)
		again(nemesis.Reply{Kind: answer.Kind, Error: answer.Error})
		return err
	}
	for {
		answer, err = workload.Do(clientRecorder{a.pool}, client, q.Process, q.Node, op, timeout)
		if err != nil {
			return fmt.Errorf("ask %s of %s at %s: %w", q.F, q.Key, q.Node, err)
		}
		if !again(nemesis.Reply{Kind: answer.Kind, Error: answer.Error}) {
			return nil
		}
		if answer.Kind == history.Info {
			client.Close()
			client = connect()
		}
	}
}

// readAll reads each key that clients have used, and returns the last answer. It gives up when the
// node has not served a read for timeout.
func (a *asker) readAll(
	client workload.Client, q nemesis.Question, op workload.Op, timeout time.Duration,
) (last workload.Answer, err error) {
	const pause = 50 * time.Millisecond
	last = workload.Answer{Kind: history.Fail, Error: "clients have used no key"}
	for _, op.Key = range a.pool.tally.used() {
		for limit := time.Now().Add(timeout); ; time.Sleep(pause) {
			workload.Prepare(context.Background(), client)
			last, err = workload.Do(clientRecorder{a.pool}, client, q.Process, q.Node, op, max(time.Until(limit), pause))
			if err != nil || last.Kind == history.OK {
				break
			}
			if last.Kind == history.Info || time.Until(limit) < pause || a.pool.journal.halted.Load() {
				return last, nil
			}
		}
		if err != nil {
			return last, fmt.Errorf("ask a read of %s at %s: %w", op.Key, q.Node, err)
		}
	}
	return last, nil
}

// canAsk returns an error if the system does not support the operations of the schedule.
func (p *clientPool) canAsk() error {
	for _, a := range p.s.Asks() {
		if p.retryMode(a.Retry) != workload.RetrySame {
			continue
		}
		client := p.dial(p.serving()[0])
		_, knows := client.(workload.Sessions)
		client.Close()
		if !knows {
			return errors.New("the system under test has no sessions, which retry: same-identity needs")
		}
	}
	return nil
}
