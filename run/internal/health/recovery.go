package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/wait"
	"schism/workload"
)

// End has what a Monitor needs to find a node, or a whole cluster, that runs but never serves
// again. No history shows "never", so the system must have had every chance:
//
//   - It has had the time of Patience. Time counts only as far as the machine could give it.
//   - It did the same before the faults, with the same client.
//   - Nothing else has happened to the cluster.
type End struct {
	Reads
	// A Monitor always waits for restarted nodes that have served none of the last reads. Always and
	// IfUnknown say when it waits for all nodes, and for writes: in each run, or in one whose last
	// reads have failed.
	Always, IfUnknown bool
	// HadOutage reports whether the run is invalid anyway, because of a long outage. The rest of the
	// wait then only names the anomaly, and is shorter.
	HadOutage func() bool
	// Pausing is called before it pauses nodes, so that writes depend on the others, and done after
	// that test. It pauses none if done is nil.
	Pausing  func() (done func())
	Failover time.Duration // how long the system needs to replace its leader; 0: unknown
	// Supervised reports whether nodes start again after an exit. A disturbed run then waits a while.
	Supervised func() bool

	Kind      workload.Kind
	Generator workload.Generator
	Keys      []string           // that clients have used
	Unused    workload.Generator // of keys that no client has used
	Dial      func(node string) workload.Client
	Timeout   time.Duration // of one operation
	ValueSize int

	Recorder  workload.Recorder
	Report    func(cluster.Incident)
	Paused    func(nodes []string) // hears which nodes it keeps paused; nil when they run again
	Restarted func(node string) bool
	LastWords func(node string) string // of its log
	// ReadRest reads the keys from Unread on, when the system serves again.
	ReadRest func(ctx context.Context, free history.Process) error
}

// Reads is what the last reads of a run have shown about the nodes.
type Reads struct {
	Began  time.Time       // on the clock of the run
	Free   history.Process // the first number that no read has used
	Served map[string]bool // the nodes that have answered a read
	Unread string          // the key at which the reads gave up, because no node served it
	// Agreed is true if the system itself has confirmed that all nodes hold the same writes.
	Agreed bool
	// Troubled is true if the cluster did not recover in time for the last reads. Of the nodes, Behind
	// are those that had not caught up with its leader.
	Troubled bool
	Behind   []string
}

const (
	recoveryPoll = 2 * time.Second
	// LeastShare is the share of a processor below which the wait would take too long.
	LeastShare = 0.25
	// promptShare is the least share of the wait that counts while the nodes answer at once. Prompt
	// answers show that they get processor time, however busy the machine is.
	promptShare = 0.5
)

// AwaitRecovery follows the last reads. It waits until the system serves again, reports what does
// not come back, and records which nodes were not shown to hold new writes. An error comes from
// writing the history.
func (m *Monitor) AwaitRecovery(ctx context.Context, end End) error {
	if ctx.Err() != nil || m.Disturbed() && !end.Always {
		return nil
	}
	p := &prober{Monitor: m, End: end, random: workload.Random(0), wasReady: make(map[string]bool)}
	p.thorough = end.Always || end.IfUnknown && end.Troubled && !m.harmed
	suspects := p.suspects()
	// The time in which the clients have asked in vain counts too. It is at most half, because their
	// load may have been the cause.
	began := end.Began.Add(-min(m.Overdue(), m.Patience()/2))
	overwritten := false // by operations that the history lacks
	o := p.await(ctx, "the system to serve again", began, func() (failures []failure) {
		// Some systems serve reads again only after a write, so no probe may write before its time is up.
		unread := p.ofUnread(ctx)
		if unread.why != "" && !p.last && !p.Disturbed() {
			return []failure{unread}
		}
		failures, overwritten = p.round(ctx, suspects, unread), p.last
		suspects = suspects[:0]
		for _, f := range failures {
			suspects = append(suspects, f.node)
		}
		return failures
	})
	if len(o.failures) > 0 {
		p.report(ctx, o)
		return p.err
	}
	if p.thorough && p.Unread != "" && !overwritten && p.err == nil {
		return p.ReadRest(ctx, p.Free)
	}
	return errors.Join(p.recordNotShown(ctx), p.err)
}

// outcome is the end of a wait.
type outcome struct {
	failures []failure
	waited   time.Duration
	doubt    string // why the wait proves nothing
}

// await repeats a round of requests until it has no failures, or the system has had its time since
// began. The last round begins after that time.
func (p *prober) await(ctx context.Context, what string, began time.Time, round func() []failure) outcome {
	limit := p.Patience()
	pending.Next(ctx, fmt.Sprintf("%s, for %v, or longer on a busy machine", what, limit.Round(time.Second)))
	defer func() { p.last = false }()
	var waited, had time.Duration // had is the part of the wait that counts
	var failures []failure
	used := make(Usage)
	count := func() {
		share := p.Share()
		if p.prompt > 0 && p.late == 0 {
			share = max(share, promptShare)
		}
		now := clock.Since(ctx, began)
		counts := time.Duration(float64(now-waited) * share)
		if share < 1 {
			counts = max(counts, min(now-waited, p.gained(ctx, used, failures)))
		} else {
			clear(used)
		}
		had, waited = had+counts, now
	}
	for {
		p.prompt, p.late, p.answers = 0, 0, 0
		if next := round(); ctx.Err() == nil {
			failures = next
		} else if failures == nil {
			for _, f := range next {
				f.why = "no attempt has succeeded yet" // its error may be the interrupt
				failures = append(failures, f)
			}
		}
		if p.err != nil || len(failures) == 0 {
			return outcome{}
		}
		if !p.last {
			count()
		}
		pending.Seen(ctx, fmt.Sprintf("%v or more are left; %s", max(0, limit-had).Round(time.Second),
			strings.TrimPrefix(failures[0].node+": "+failures[0].why, ": ")))
		var doubt string
		switch {
		case p.Disturbed() && (!p.Supervised() || p.last || had >= limit/4):
			doubt = "the run was disturbed"
		case ctx.Err() != nil:
			doubt = "the run was interrupted, so it may only be slow"
		case p.last:
		case had < limit && waited >= limit && had.Seconds() < LeastShare*waited.Seconds():
			doubt = "the machine is very busy, so it may only be slow"
		default:
			share := max(float64(had+1)/float64(waited+1), LeastShare)
			left := time.Duration(float64(limit-had)/share) + time.Millisecond
			wait.For(ctx, min(max(recoveryPoll, waited/4), left)) // each round may start many client programs
			count()
			p.last = had >= limit || had >= max(limit/4, p.longest) && p.HadOutage()
			continue
		}
		return outcome{failures, waited.Round(time.Second), doubt}
	}
}

// report reports what does not serve. With a doubt, that only makes the run unknown.
func (p *prober) report(ctx context.Context, o outcome) {
	whole := slices.ContainsFunc(o.failures, func(f failure) bool { return f.node == wholeCluster })
	for _, f := range o.failures {
		i := cluster.Incident{Node: f.node, Kind: history.NotRecovered,
			What: fmt.Sprintf("still does not serve %v after the last fault: %s", o.waited, f.why)}
		restart := f.dead && p.unheard(f.node)
		switch {
		case f.node == wholeCluster:
			i.What = "the cluster " + i.What
		case whole && !restart:
			continue // a single node cannot serve while the whole cluster does not
		default:
			i.LastLine = p.LastWords(f.node)
		}
		why := cmp.Or(o.doubt, f.doubt)
		if why == "" {
			why = p.otherCause(ctx, f, restart)
		}
		if why != "" {
			i.Kind, i.What = history.NoService, i.What+"; "+why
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
		reached = reached || restart || p.reaches(ctx, node)
	}
	switch {
	case ctx.Err() != nil:
		return "the run was interrupted"
	case !reached:
		return "no node answers at all, so schism may have lost its way to them"
	}
	return ""
}

// reaches reports whether schism still has its way to a node. A refused connection shows that too,
// unless it comes from a forwarder.
func (p *prober) reaches(ctx context.Context, node string) bool {
	err := p.ready(ctx, node)
	if f, ok := p.Observer.Cluster.(cluster.Forwarder); ok && f.Forwarded() {
		return err == nil
	}
	return err == nil || errors.Is(err, syscall.ECONNREFUSED)
}
