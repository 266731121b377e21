package run

import (
	"context"
	"fmt"
	"slices"

	"schism/clients"
	"schism/cluster"
	"schism/internal/pending"
	"schism/kubernetes"
	"schism/nemesis"
	"schism/scenario"
)

// removeTraces removes what clients wrote, if the database existed before the run and stays after
// it.
func (r *run) removeTraces(ctx context.Context) error {
	driver, ok := r.s.Client.Options.(clients.Remover)
	if !ok || r.s.Cluster.Kubernetes.Namespace == "" {
		return nil
	}
	nodes := r.writers()
	for _, name := range r.serving() { // after a failover, only another node accepts writes
		if !slices.Contains(r.s.Writers(), name) {
			nodes = append(nodes, r.forClients(name, nil))
		}
	}
	if err := driver.Remove(ctx, nodes); err != nil {
		return fmt.Errorf("cannot remove %s: %w", driver.Writes(), err)
	}
	return nil
}

// leave is called at the end of a run.
func (r *run) leave(ctx context.Context) {
	if !r.wrote {
		return
	}
	pending.Next(ctx, "the removal of what the clients wrote")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.bounds.remove)
	defer cancel()
	if err := r.removeTraces(ctx); err != nil {
		r.log.Printf("! %v; the next run tries again", err)
	}
}

// Tidy removes what the clients of a killed run wrote to a database that stays. The pod of that run
// calls it.
func Tidy(ctx context.Context, s *scenario.Scenario) error {
	if s.Cluster.Kubernetes.Namespace == "" {
		return nil
	}
	runtime, err := kubernetes.New("")
	if err != nil {
		return err
	}
	pods, err := runtime.Locate(ctx, cluster.Spec{Nodes: s.Nodes(), Program: s.Cluster.Options.Program("")})
	if err != nil {
		return err
	}
	return tidy(ctx, s, pods)
}

func tidy(ctx context.Context, s *scenario.Scenario, pods cluster.Cluster) error {
	return (&run{s: s, cluster: pods, roster: nemesis.NewRoster(s.Nodes(), s.Layout())}).removeTraces(ctx)
}
