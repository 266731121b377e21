package final

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
	"schism/internal/waiting"
	"schism/workload"
)

// Recovery has what a Reader needs to find a node, or a whole cluster, that runs but never serves
// again. No history shows "never", so the system must have had every chance:
//
//   - It has had twice the longest of these times: Slowest, and the longest fault, after which a
//     back-off may last as long again. Time counts only as far as the machine could give it.
//   - It did the same before the faults, with the same client.
//   - Nothing else has happened to the cluster.
type Recovery struct {
	Service *Service
	Slowest time.Duration // of the system's start and of its time-outs
	// A Reader always waits for restarted nodes that have served none of its reads. Always and
	// IfUnknown say when it waits for all nodes, and for writes: in each run, or in one whose last
	// reads have failed.
	Always, IfUnknown bool

	Readers, Writers []string           // the nodes at which clients may read, and write
	Unused           workload.Generator // of keys that no client has used

	Restarted func(node string) bool
	Disturbed func() bool              // something has happened to the cluster that no fault ordered
	Share     func() float64           // of a processor that a busy process gets now; 1 on an idle machine
	LastWords func(node string) string // of its log
}

const (
	recoveryPoll = 2 * time.Second
	// leastShare is the share of a processor below which the wait would take too long.
	leastShare = 0.25
	// promptShare is what counts at least while the nodes answer at once. However long the queue of
	// the machine is, they get their turns.
	promptShare = 0.5
)

// AwaitRecovery follows Read. It waits until the system serves again, and reports what does not
// come back. An error comes from writing the history.
func (r *Reader) AwaitRecovery(ctx context.Context) error {
	if ctx.Err() != nil || r.Disturbed() && !r.Always {
		return nil
	}
	p := newProber(r, r.Always || r.IfUnknown && r.troubled && !r.Service.harmed)
	suspects, limit := p.suspects(), 2*max(r.Slowest, r.Service.longest)
	waiting.Next(ctx, fmt.Sprintf("the system to serve again, for %v, or longer on a busy machine",
		limit.Round(time.Second)))
	var waited, had time.Duration // had is the part of the wait that counts
	var failures []failure
	for {
		now := clock.Since(ctx, r.began)
		if next := p.round(ctx, suspects); ctx.Err() == nil {
			failures = next
		} else if failures == nil {
			for _, f := range next {
				f.why = "no attempt has succeeded yet" // its error may be the interrupt
				failures = append(failures, f)
			}
		}
		if p.err != nil || len(failures) == 0 {
			return p.err
		}
		share := r.Share()
		if p.prompt > 0 && p.late == 0 {
			share = max(share, promptShare)
		}
		had, waited = had+time.Duration(float64(now-waited)*share), now
		suspects = suspects[:0]
		for _, f := range failures {
			suspects = append(suspects, f.node)
		}
		waiting.Seen(ctx, fmt.Sprintf("%v or more are left; %s", max(0, limit-had).Round(time.Second),
			strings.TrimPrefix(failures[0].node+": "+failures[0].why, ": ")))
		var doubt string
		switch {
		case r.Disturbed():
			doubt = "the run was disturbed"
		case ctx.Err() != nil:
			doubt = "the run was interrupted, so it may only be slow"
		case p.last:
		case had >= limit:
			p.last = true
			continue
		case waited >= limit && had.Seconds() < leastShare*waited.Seconds():
			doubt = "the machine is very busy, so it may only be slow"
		default:
			wait.For(ctx, recoveryPoll)
			continue
		}
		p.report(ctx, failures, waited.Round(time.Second), doubt)
		return p.err
	}
}

// NoService is a part of each report of a node or a cluster that has not come back.
const NoService = "still does not serve"

// report reports what does not serve. With a doubt, that only makes the run unknown.
func (p *prober) report(ctx context.Context, failures []failure, waited time.Duration, doubt string) {
	whole := slices.ContainsFunc(failures, func(f failure) bool { return f.node == wholeCluster })
	for _, f := range failures {
		i := cluster.Incident{Node: f.node, Kind: history.NotRecovered,
			What: fmt.Sprintf("%s %v after the last fault: %s", NoService, waited, f.why)}
		switch {
		case f.node == wholeCluster:
			i.What = "the cluster " + i.What
		case f.dead && p.unheard(f.node):
			i.Kind, i.LastLine = history.NotBack, p.LastWords(f.node)
		case whole:
			continue // it needs the others
		default:
			i.LastLine = p.LastWords(f.node)
		}
		why := cmp.Or(doubt, f.doubt)
		if why == "" {
			why = p.otherCause(ctx, f, i.Kind == history.NotBack)
		}
		if why != "" {
			i.Kind, i.What = NotReady, i.What+"; "+why
		}
		p.Report(i)
	}
}

// otherCause returns why a failure may not be that of the system, or "". restart says that the
// node's restart is to be blamed.
func (p *prober) otherCause(ctx context.Context, f failure, restart bool) string {
	reached := p.answers > 0
	for _, node := range p.Observer.Present() {
		if f.node == node || !restart { // the system may wait for any node
			if state, err := p.Observer.Cluster.State(ctx, node); err != nil || state != cluster.Running {
				return "the runtime does not confirm that " + node + " runs"
			}
		}
		if restart && !p.Restarted(node) {
			if control := p.ofNode(ctx, node, true); control.dead && (!f.unready || control.unready) {
				return node + " fails too, although it was not restarted"
			}
		}
		reached = reached || restart || p.ready(ctx, node) == nil
	}
	switch {
	case ctx.Err() != nil:
		return "the run was interrupted"
	case !reached:
		return "no node answers at all, so schism may have lost its way to them"
	}
	return ""
}
