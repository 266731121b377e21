package exec

import (
	"testing"

	"schism/clients"
	"schism/cluster"
	"schism/workload"
)

func TestSpares(t *testing.T) {
	for _, c := range []struct {
		given     *int
		consumers bool
		want      int
	}{{nil, false, 1}, {nil, true, 0}, {new(0), false, 0}, {new(3), true, 3}} {
		s := newSession(&Driver{Spares: c.given}, clients.Run{Consumers: c.consumers})
		if got := s.Dial(cluster.Node{Name: "n1"}).(workload.Spared).Spares(); got != c.want {
			t.Errorf("%+v: %d spares", c, got)
		}
	}
}
