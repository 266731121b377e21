// Package raftkv is the driver of the bundled Raft key-value store. It talks to the store over
// HTTP, as to any other system.
package raftkv

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"schism/clients"
	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// Driver has no settings.
type Driver struct{}

var (
	_ clients.Aborter = (*Driver)(nil)
	_ clients.Sizer   = (*Driver)(nil)
)

// New makes the driver.
func New() *Driver { return new(Driver) }

// Operations are those of every workload that comes with schism.
func (*Driver) Operations() clients.Operations {
	return clients.Of(append(clients.Models(), history.ModelDeleteRegister, history.ModelLog, history.ModelPredicate,
		history.ModelScan, history.ModelWatch)...)
}

// Aborts says that a transaction can end with a compare-and-set that never matches.
func (*Driver) Aborts() {}

// StoresPadding says that the store gets large values as strings.
func (*Driver) StoresPadding() {}

// Dial makes a client of one node.
func (*Driver) Dial(n cluster.Node) workload.Client {
	return &client{url: "http://" + n.Address(cluster.ClientPort) + "/v1/op", http: jsonhttp.NewPlainClient()}
}

type client struct {
	url  string
	http *http.Client
}

func (c *client) Close() { c.http.CloseIdleConnections() }

// Do makes one attempt.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	body, err := encodeOp(op.Quoted())
	if err != nil {
		return workload.Answer{Kind: history.Fail, Error: err.Error()}
	}
	status, reply, sent, err := c.post(ctx, op.Key, body)
	switch {
	case err != nil && !sent:
		return clients.NotSent(clients.Reason(ctx, err))
	case err != nil:
		return workload.Unknown(op, clients.Reason(ctx, err))
	}
	return answer(op, status, reply)
}

// OpenSession asks the node for the number by which the store knows this client from then on.
func (c *client) OpenSession(ctx context.Context) (uint64, error) {
	status, reply, _, err := c.post(ctx, "", []byte(`{"op":"open-session"}`))
	switch {
	case err != nil:
		return 0, errors.New(clients.Reason(ctx, err))
	case status != http.StatusOK || !reply.OK:
		return 0, fmt.Errorf("%d: %s", status, reply.Error)
	}
	id, err := strconv.ParseUint(string(reply.Value), 10, 64)
	if err != nil || id == 0 {
		return 0, fmt.Errorf(history.Malformed+"%.100s is not the number of a session", reply.Value)
	}
	return id, nil
}

// post sends a request. The key stands in the address too, for a failpoint that strikes before the
// body is read.
func (c *client) post(ctx context.Context, key string, body []byte) (int, response, bool, error) {
	var reply response
	status, sent, err := jsonhttp.Post(ctx, c.http, c.url+"?key="+url.QueryEscape(key), body, &reply)
	return status, reply, sent, err
}
