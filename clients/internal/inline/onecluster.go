package inline

import (
	"context"
	"fmt"
	"time"

	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
)

// oneCluster adds a mistake to a checkup if another node still has no value for its key when the
// time is over. Nodes that have not found each other each work alone, and a run would report their
// answers as lost writes. A node that refuses the read cannot cause that.
func (s *session) oneCluster(
	ctx context.Context, c Checkup, nodes []cluster.Node, timeout, within time.Duration,
) Checkup {
	if c.first.Op.F != history.Read {
		return c // a queue or a lock cannot be read without a change
	}
	ctx, done := pending.For(ctx, "all nodes to have the value that was written")
	defer done()
	end := time.Now().Add(within)
	for _, n := range nodes {
		for s.isUnwritten(ctx, n, c.first, timeout) {
			pending.Seen(ctx, n.Name+" has none")
			if time.Now().After(end) {
				c.Wrong++
				c.apart = true
				c.Transcript += fmt.Sprintf("  ✗ %s still has no value for %s after %v. Do the nodes form one cluster?\n"+
					"    Check how the scenario lets them find each other.\n", n.Name, c.first.Op.Key, within)
				return c
			}
			time.Sleep(s.lag / 4)
		}
	}
	return c
}

// isUnwritten reports whether the read of a new key still gets the answer that it got at first.
func (s *session) isUnwritten(ctx context.Context, n cluster.Node, read trial.Trial, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	c := s.dial(n)
	defer c.Close()
	return read.Judge(c.Do(ctx, read.Op)) == nil
}
