package trial

import (
	"context"
	"errors"
	"fmt"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
	"schism/workload"
)

// Lacks returns why the client cannot execute some of these workloads, by their indexes. It counts
// only an operation that a node refuses twice, although it serves writes before and after that.
func (c *Checkup) Lacks(ctx context.Context, nodes []cluster.Node, kinds []workload.Kind) (map[int]string, error) {
	s := c.writer(ctx, nodes)
	if s == nil {
		return nil, errors.New("no node serves a write")
	}
	defer s.client.Close()
	lacks := make(map[int]string)
	for i, kind := range kinds {
		if s.refuses(ctx, kind) == "" {
			continue
		}
		if !s.writes(ctx) {
			return nil, fmt.Errorf("%s has stopped serving writes", s.Node.Name)
		}
		if why := s.refuses(ctx, kind); why != "" {
			lacks[i] = why
		}
	}
	return lacks, ctx.Err()
}

// writer returns a client of the first node that serves a write, or nil.
func (c *Checkup) writer(ctx context.Context, nodes []cluster.Node) *sitting {
	for end := time.Now().Add(c.Within); time.Now().Before(end) && ctx.Err() == nil; wait.For(ctx, c.Lag/5) {
		for _, n := range nodes {
			s := c.sit(n)
			if t, ok := s.client.(Transcriber); ok {
				t.Transcribe(nil) // a transcript waits after each answer
			}
			if s.writes(ctx) {
				return s
			}
			s.client.Close()
		}
	}
	return nil
}

// writes sends the first trial that changes something, and reports whether it is ok.
func (s *sitting) writes(ctx context.Context) bool {
	for _, t := range s.trials() {
		if history.Changes(t.Op.F, t.Op.Value) {
			a, _ := s.do(ctx, s.client, t.Op)
			return a.Kind == history.OK
		}
	}
	return false
}

// refuses returns the first trial of a workload that gets an error in time, or "".
func (s *sitting) refuses(ctx context.Context, kind workload.Kind) string {
	_, now := newKey()
	for _, t := range All(kind, s.Queue, now) {
		a, late := s.do(ctx, s.client, t.Op)
		if s.broke.Store(nil); late {
			break
		} else if !history.Served(a.Kind, a.Error) && !t.fails { // a mismatch may have another name
			return inWords(t.Op, a)
		}
	}
	return ""
}
