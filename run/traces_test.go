package run

import (
	"context"
	"slices"
	"testing"

	"schism/clients"
	"schism/cluster"
)

// remover notes at which nodes it is to remove what clients wrote.
type remover struct {
	clients.Driver
	at []string
}

func (*remover) Writes() string { return "its table" }

func (r *remover) Remove(_ context.Context, nodes []cluster.Node) error {
	for _, n := range nodes {
		r.at = append(r.at, n.Name)
	}
	return nil
}

// After the death of a run, only its scenario is left. The node that took its writes comes first.
func TestTidy(t *testing.T) {
	s, driver := cutLeader(t, "cluster.nodes=3", "workload.writes-at=[n2]"), new(remover)
	s.Cluster.Kubernetes.Namespace, s.Client.Options = "shop", driver
	if err := tidy(t.Context(), s, nil); err != nil || !slices.Equal(driver.at, []string{"n2", "n1", "n3"}) {
		t.Errorf("the driver was sent to %v; error: %v", driver.at, err)
	}
}
