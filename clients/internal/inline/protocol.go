package inline

import (
	"context"
	"errors"
	"fmt"
	"io"

	"schism/clients"
	"schism/clients/internal/trial"
)

// protocol is one kind of request. Each has a file.
type protocol struct {
	name   string // the field of a Request that selects it
	fields string // the other fields that only some kinds have
	// stateful is true if a server may remember a request for the next one on its connection.
	stateful bool
	// status returns the test for a word of a condition, or nil if the word is no status.
	status  func(word string) func(*answer) bool
	compile func(*compiler, *Request) form
	dial    func(ctx context.Context, address string, l *Link) (connection, error)
}

var protocols = []*protocol{
	{name: "http", fields: "body headers", status: httpStatus, compile: compileHTTP, dial: dialStream},
	{name: "send", fields: "more", stateful: true, status: noStatus, compile: compileLine, dial: dialStream},
	{name: "resp", stateful: true, status: respStatus, compile: compileRESP, dial: dialRESP},
	{name: "grpc", fields: "body headers take", status: grpcStatus, compile: compileGRPC, dial: dialGRPC},
	{name: "json", fields: "more", stateful: true, status: noStatus, compile: compileJSON, dial: dialStream},
}

func noStatus(string) func(*answer) bool { return nil }

// form fills in the templates of a request.
type form func(*data) (message, error)

// message is a request with its values.
type message interface {
	// exchange sends it exactly once, over a connection that its protocol has dialled. An error
	// leaves the outcome unknown, unless it is an unsent. After any other error the connection is
	// closed, so that a late answer is not taken for that to the next request.
	exchange(context.Context, connection) (*answer, error)
	// String returns its beginning in one line, for people.
	String() string
}

// connection leads to one address. It never connects again by itself.
type connection interface {
	isOpen() bool
	// isQuiet reports whether it is open, and nothing has arrived since the last answer.
	isQuiet() bool
	close()
}

// unsent is an error after which the node cannot have executed the request.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }

// mistake returns the error for a request that can never be sent.
func mistake(err error) error { return unsent{fmt.Errorf("%s%v", trial.Mistake, err)} }

// mostBytes limits an answer.
const mostBytes = 64 << 20

var errTooLong = fmt.Errorf("the answer has more than %d MiB", mostBytes>>20)

// reason returns the error of an exchange in a few words.
func reason(ctx context.Context, err error) string {
	if u, ok := err.(unsent); ok {
		err = u.error
	}
	switch {
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return "the node closed the connection"
	case errors.Unwrap(err) == nil && err != ctx.Err(): // it is not one of the network
		return shorten(err.Error(), 1000)
	}
	return clients.Reason(ctx, err)
}
