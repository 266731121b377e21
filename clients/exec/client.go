package exec

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// openTime limits the start of a program until it is connected. Six interpreters that start at once
// on a busy machine have taken more than 15 seconds.
const openTime = time.Minute

// client is one program at a time. Whenever an answer makes no sense, another one takes its place.
// A program that owes an answer gets no request: its answer could be taken for that to the next.
type client struct {
	session *session
	node    cluster.Node

	program *program // nil: it starts with the next operation
	open    bool     // the program is connected
	late    bool     // the program owes the answer to the last request
	failed  error    // of the last Open; the next operation reports it
	id      int64    // of the last request

	transcript io.Writer // takes the requests and answers of a checkup; else nil
}

// refusal is a definite fail of a request that is no operation. The program lives on.
type refusal struct{ error }

// protocolError is an answer that no program may give.
type protocolError struct{ error }

func broke(format string, args ...any) error { return protocolError{fmt.Errorf(format, args...)} }

// Open starts the program and connects it, if it is not connected yet.
func (c *client) Open(ctx context.Context) { c.failed = c.connect(ctx) }

// Spares implements workload.Spared.
func (c *client) Spares() int {
	switch {
	case c.session.driver.Spares != nil:
		return *c.session.driver.Spares
	case c.session.run.Consumers: // messages that a spare has fetched in advance would seem lost
		return 0
	}
	return 1
}

var _ workload.Resumer = (*client)(nil)

// SharesSpares implements workload.Resumer.
func (c *client) SharesSpares() bool { return c.session.driver.Spares == nil }

// Spent implements workload.Spared.
func (c *client) Spent() bool {
	if c.late {
		return true
	}
	c.hearOut()
	return c.program == nil
}

// Late implements workload.Resumer.
func (c *client) Late() bool { return c.late }

// Resume implements workload.Resumer. The operation is over, so nothing that the program says now
// enters the history.
func (c *client) Resume(ctx context.Context) {
	line, err := c.program.ask(ctx, nil)
	var r reply
	if err == nil {
		r, err = decode(line, c.id)
	}
	if c.late = false; err != nil {
		_ = c.dismiss(nil) // the time-out may have cut the line
		return
	}
	c.settle(r)
}

// settle deals with the connection after an answer. After an info, it may be dead, or still bring
// the answer of the database. A consumer that has not closed it would keep messages that seem lost.
func (c *client) settle(r reply) {
	switch {
	case r.Type != history.Info:
	case r.Reopen == true && !c.session.run.Consumers:
		c.open = false
	default:
		_ = c.dismiss(nil)
	}
}

func (c *client) connect(ctx context.Context) error {
	c.hearOut()
	if c.open {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("open: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, openTime)
	defer cancel()
	if c.program == nil {
		p, err := c.session.start(ctx, c.node)
		if err != nil {
			return fmt.Errorf("the client program did not start: %w", err)
		}
		c.program = p
	}
	err := c.command(ctx, "open")
	if errors.Is(err, errSilent) {
		err = fmt.Errorf("%w; does the program flush its standard output?", err)
	}
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	c.open = true
	return nil
}

// hearOut replaces a program that is late, has ended, or has written a line without a request.
func (c *client) hearOut() {
	if c.program == nil {
		return
	}
	if line := c.program.unasked(); line != nil && !c.late {
		_ = c.dismiss(broke("it wrote a line without a request: %s", excerpt(line)))
	} else if c.late || c.program.ended() {
		_ = c.dismiss(nil)
	}
}

// command sends a request that is no operation.
func (c *client) command(ctx context.Context, f string) error {
	r, err := c.ask(ctx, request{F: f})
	switch {
	case err != nil:
		return c.dismiss(err)
	case r.Type == history.Fail:
		return refusal{errors.New(r.reason())}
	case r.Type == history.Info:
		return c.dismiss(errors.New(r.reason()))
	}
	return nil
}

// Do sends the operation to the program.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	if c.failed == nil {
		c.Open(ctx)
	}
	if err := c.failed; err != nil {
		c.failed = nil
		return clients.NotSent(err.Error())
	}
	c.session.words.learn(op.Value)
	r, err := c.ask(ctx, operation(op.Quoted()))
	if err == nil {
		if op.Size > 0 {
			r.Value, r.Found = workload.Unpadded(r.Value), workload.Unpadded(r.Found)
		}
		var a workload.Answer
		if a, err = r.answer(op, &c.session.words); err == nil {
			a.Node = r.answeredBy(c.node, c.session.driver.port())
			c.settle(r)
			return a
		}
	}
	if c.late = errors.Is(err, errSilent) && c.Spares() > 0; c.late {
		return workload.Unknown(op, err.Error())
	}
	return workload.Unknown(op, c.dismiss(err).Error())
}

// ask sends a request and reads its answer.
func (c *client) ask(ctx context.Context, r request) (reply, error) {
	c.id++
	if r.ID = c.id; c.transcript != nil {
		return c.askAloud(ctx, r)
	}
	line, err := c.program.ask(ctx, r.encode())
	if err != nil {
		return reply{}, err
	}
	return decode(line, r.ID)
}

// dismiss ends the program, and reports it if it broke the protocol. It returns err.
func (c *client) dismiss(err error) error {
	c.program.end()
	c.program, c.open, c.late = nil, false, false
	if errors.As(err, new(protocolError)) {
		err = fmt.Errorf("the client program broke the protocol: %w", err)
		c.session.run.Report(cluster.Incident{Kind: BrokeProtocol, What: err.Error()})
	}
	return err
}

// BrokeProtocol is the incident that makes a run unknown.
const BrokeProtocol cluster.IncidentKind = history.ClientProtocol

// Close ends the program, after a last look at what it wrote.
func (c *client) Close() {
	if c.program != nil {
		c.program.hear()
	}
	c.hearOut()
	if c.program != nil {
		_ = c.dismiss(nil)
	}
}
