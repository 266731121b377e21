package etcd

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"schism/clients"
	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/history"
)

var _ clients.Prefixer = (*Driver)(nil)

// UsePrefix implements clients.Prefixer.
func (d *Driver) UsePrefix() { d.prefix = clients.Prefix }

// Writes implements clients.Remover.
func (*Driver) Writes() string { return "the keys that begin with " + clients.Prefix }

// Remove implements clients.Remover.
func (d *Driver) Remove(ctx context.Context, nodes []cluster.Node) error {
	var all rangeRequest
	all.Key, all.End = elements(strings.TrimSuffix(clients.Prefix, "/"))
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, loginTime)
		defer cancel()
		c := d.Dial(n).(*client)
		defer c.Close()
		if err := c.authenticate(ctx); err != nil {
			return true, err
		}
		var reply response
		status, _, err := jsonhttp.Post(ctx, c.http, c.url+"/v3/kv/deleterange", history.Encode(all), &reply)
		if err == nil && status != http.StatusOK {
			err = fmt.Errorf("%d: %s", status, reply.Message)
		}
		return status != http.StatusForbidden, err
	})
}
