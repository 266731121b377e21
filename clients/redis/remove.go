package redis

import (
	"context"
	"errors"
	"strings"

	"github.com/gomodule/redigo/redis"
	"golang.org/x/sync/errgroup"

	"schism/clients"
	"schism/cluster"
)

var _ clients.Prefixer = (*Driver)(nil)

// UsePrefix implements clients.Prefixer.
func (d *Driver) UsePrefix() { d.prefix = clients.Prefix }

// Writes implements clients.Remover.
func (*Driver) Writes() string { return "the keys that begin with " + clients.Prefix }

// Remove implements clients.Remover. It asks every node, because there may be several masters. A
// replica refuses, and is asked again until its master has removed the keys.
func (d *Driver) Remove(ctx context.Context, nodes []cluster.Node) error {
	var all errgroup.Group
	for i := range nodes {
		all.Go(func() error {
			return clients.SetUp(ctx, nodes[i:i+1], func(ctx context.Context, n cluster.Node) (again bool, err error) {
				err = d.removeAt(ctx, n)
				return !denied(err), err
			})
		})
	}
	return all.Wait()
}

// denied reports whether the user has a wrong password, or lacks a right.
func denied(err error) bool {
	answer, _ := errors.AsType[redis.Error](err)
	code, _, _ := strings.Cut(string(answer), " ")
	return code == "NOAUTH" || code == "WRONGPASS" || code == "NOPERM"
}

func (d *Driver) removeAt(ctx context.Context, n cluster.Node) error {
	conn, err := d.connect(ctx, n.Address(cluster.ClientPort))
	if err != nil {
		return err
	}
	defer conn.Close()
	for cursor := "0"; ; {
		page, err := redis.Values(redis.DoContext(conn, ctx, "SCAN", cursor, "MATCH", clients.Prefix+"*", "COUNT", 1000))
		if err != nil {
			return err
		}
		var keys []string
		if _, err := redis.Scan(page, &cursor, &keys); err != nil {
			return err
		}
		for _, key := range keys { // Redis Cluster refuses a command with keys of several slots
			if _, err := redis.DoContext(conn, ctx, "DEL", key); err != nil {
				return err
			}
		}
		if cursor == "0" {
			return nil
		}
	}
}
