package trial

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/wait"
)

// oneCluster adds a mistake to a result if another node still has no value for its key when the
// time is over. Nodes that have not found each other each work alone, and a run would report their
// answers as lost writes. A node that refuses the read cannot cause that.
func (c *Checkup) oneCluster(ctx context.Context, r Result, nodes []cluster.Node) Result {
	if r.first.Op.F != history.Read || c.OneKey {
		return r // a queue or a lock cannot be read without a change
	}
	ctx, done := pending.For(ctx, "all nodes to have the value that was written")
	defer done()
	end, apart := time.Now().Add(c.Within), make([]bool, len(nodes))
	var readers sync.WaitGroup
	for i, n := range nodes {
		readers.Go(func() {
			for c.isUnwritten(ctx, n, r.first) {
				pending.Seen(ctx, n.Name+" has none")
				if apart[i] = time.Now().After(end); apart[i] {
					return
				}
				time.Sleep(c.Lag / 4)
			}
		})
	}
	readers.Wait()
	if i := slices.Index(apart, true); i >= 0 {
		r.Wrong++
		r.Apart = true
		r.Transcript += fmt.Sprintf("  ✗ %s still has no value for %s after %v. Do the nodes form one cluster?\n"+
			"    Check how the scenario lets them find each other.\n", nodes[i].Name, r.first.Op.Key, c.Within)
	}
	return r
}

// isUnwritten reports whether the read of a new key still gets the answer that it got at first.
func (c *Checkup) isUnwritten(ctx context.Context, n cluster.Node, read Trial) bool {
	s := c.sit(n)
	defer s.client.Close()
	a, _ := s.do(ctx, s.client, read.Op)
	return read.Judge(a) == nil
}

// Other sends the trials to a node that may refuse them, as a follower does. Only an answer that a
// run would count as a result can be wrong. The node first has served all trials.
func (c *Checkup) Other(ctx context.Context, n, first cluster.Node) (r Result) {
	ctx, done := pending.ForNode(ctx, n.Name, "to answer the client's requests")
	defer done()
	for round := range 3 {
		if r = c.other(ctx, n, first, c.pause(round)); r.Wrong == 0 || r.hopeless {
			break
		}
	}
	return r
}

// other writes down each kind of answer once.
func (c *Checkup) other(ctx context.Context, n, first cluster.Node, pause time.Duration) Result {
	s, witness := c.sit(n), c.sit(first)
	defer witness.client.Close()
	var shown strings.Builder
	seen, known, unexpected := make(map[string]bool), true, false
	for _, t := range c.trials() {
		if !known && seen[t.Op.F] {
			continue
		}
		s.out.Reset()
		wrong := s.Wrong
		a, late := s.do(ctx, s.client, t.Op)
		served, kind := history.Served(a.Kind, a.Error), t.Op.F+" "+string(a.Kind)
		unexpected = unexpected || strings.HasPrefix(a.Error, history.Unexpected)
		switch {
		case s.breached(), !served && history.Changes(t.Op.F, t.Op.Value):
			known = false // the results of the later trials
		case served && known:
			s.judge(t, a)
		case known && s.wrote: // it must not acknowledge writes and drop them
			if a, _ = witness.do(ctx, witness.client, t.Op); a.Kind == history.OK && !c.OneKey && t.Judge(a) != nil {
				s.complain(fmt.Errorf("%s answers %s, and %w", first.Name, a.Value, t.Judge(a)))
			}
		}
		if !seen[kind] || s.Wrong > wrong {
			shown.WriteString(s.out.String())
		}
		if seen[kind], seen[t.Op.F] = true, true; late {
			break
		}
		wait.For(ctx, pause)
	}
	if unexpected {
		shown.WriteString("  ! the scenario does not describe these answers, so such operations test little. " +
			"Add fail or follow\n")
	}
	s.out.Reset()
	s.out.WriteString(shown.String())
	return s.end()
}
