package run

import (
	"context"
	"fmt"
	"slices"

	"schism/clients"
	"schism/cluster"
	"schism/internal/pending"
	"schism/kubernetes"
	"schism/scenario"
)

// removeTraces removes what clients wrote, if the database existed before the run and stays after
// it.
func (p *clientPool) removeTraces(ctx context.Context) error {
	driver, ok := p.s.Client.Options.(clients.Remover)
	if !ok || p.s.Cluster.Kubernetes.Namespace == "" {
		return nil
	}
	nodes := p.writers()
	for _, name := range p.serving() { // after a failover, only another node accepts writes
		if !slices.Contains(p.s.Writers(), name) {
			nodes = append(nodes, p.forClients(name, nil))
		}
	}
	if err := driver.Remove(ctx, nodes); err != nil {
		return fmt.Errorf("cannot remove %s: %w", driver.Writes(), err)
	}
	return nil
}

// leave removes the traces at the end of a run, even after an interrupt.
func (p *clientPool) leave(ctx context.Context) {
	if !p.wrote {
		return
	}
	pending.Next(ctx, "the removal of what the clients wrote")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), p.bounds.remove)
	defer cancel()
	if err := p.removeTraces(ctx); err != nil {
		p.log.Printf("! %v; the next run tries again", err)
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
	r := newRun(s, Options{})
	r.cluster = pods
	return r.clients.removeTraces(ctx)
}
