package redis

import (
	"testing"

	"github.com/gomodule/redigo/redis"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

func TestRemove(t *testing.T) {
	address := startServer(t)
	if _, err := ask(t, address, "SET", "x", "of the user"); err != nil {
		t.Fatal(err)
	}
	d, node := New(), clustertest.Server(address)
	d.UsePrefix()
	c := d.Dial(node)
	defer c.Close()
	if a := c.Do(t.Context(), workload.Op{F: history.Write, Key: "x", Value: history.Int(1)}); a.Kind != history.OK {
		t.Fatal(a)
	}
	if err := d.Remove(t.Context(), []cluster.Node{node}); err != nil {
		t.Fatal(err)
	}
	keys, _ := redis.Strings(ask(t, address, "KEYS", "*"))
	if x, _ := redis.String(ask(t, address, "GET", "x")); len(keys) != 1 || x != "of the user" {
		t.Errorf("the keys are %q, and x is %q", keys, x)
	}
}
