//go:build linux

package nats

import (
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"schism/cluster"
	"schism/cluster/clustertest"
)

func TestRemove(t *testing.T) {
	s := newServer(t)
	s.setup(t)
	c, nodes := s.dial(), []cluster.Node{clustertest.Server(s.address)}
	defer c.Close()
	if err := c.connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	create := func(name string) {
		if _, err := c.stream.CreateStream(t.Context(), jetstream.StreamConfig{Name: name}); err != nil {
			t.Fatal(err)
		}
	}
	create("orders")
	if err := New().Remove(t.Context(), nodes); err != nil {
		t.Fatal(err)
	}
	create(streamName) // it fails if the driver's stream is still there
	if err := New().Remove(t.Context(), nodes); err == nil || !strings.Contains(err.Error(), "did not create") {
		t.Errorf("with a stream of the user: %v", err)
	}
	for _, name := range []string{"orders", streamName} {
		if _, err := c.stream.Stream(t.Context(), name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
