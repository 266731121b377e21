package final

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/waiting"
	"schism/run/internal/wait"
	"schism/workload"
)

// Restarts has what a Reader needs to find a node that a fault started again, and that runs but
// never serves. No history shows "never", so such a node must have had every chance:
//
//   - It has had twice the time that the scenario gives a node for its start, after the last fault.
//     Time counts only as far as the machine could give it to the node.
//   - Nothing else has happened to the cluster.
//   - No node that was not restarted fails in the same way, which would point to another cause.
type Restarts struct {
	Restarted func(node string) bool
	// AllServed is true if every node served reads before the first fault. Only then is a node that
	// refuses them broken: in other systems, it may just have another role now.
	AllServed bool
	Disturbed func() bool              // something has happened to the cluster that no fault ordered
	Share     func() float64           // of a processor that a busy process gets now; 1 on an idle machine
	LastWords func(node string) string // of its log
}

const (
	restartPoll = 2 * time.Second
	// slowRead is the least time-out of a read that decides whether a node serves.
	slowRead = 5 * time.Second
	// leastShare is the share of a processor below which the wait would take too long.
	leastShare = 0.25
)

// failure is why a node does not serve.
type failure struct {
	error
	ready bool // it passes the readiness check
}

// AwaitRestarted follows Read. It waits for the restarted nodes that have served none of its reads,
// and reports those that do not come back. An error comes from writing the history.
func (r *Reader) AwaitRestarted(ctx context.Context) error {
	if ctx.Err() != nil || r.Disturbed() {
		return nil
	}
	limit := 2 * max(r.Recover, cmp.Or(r.Observer.Program.Ready.Within, time.Minute))
	nodes := slices.DeleteFunc(r.Observer.Present(), func(node string) bool {
		return !r.Restarted(node) || r.served[node]
	})
	var had time.Duration // the part of the wait that counts
	waiting.Next(ctx, fmt.Sprintf("restarted nodes to serve again, %v at most, longer on a busy machine", limit))
	for waited := time.Duration(0); ; {
		now := clock.Since(ctx, r.began)
		had, waited = had+time.Duration(float64(now-waited)*r.Share()), now
		failures, err := r.failures(ctx, nodes)
		if err != nil || len(failures) == 0 {
			return err
		}
		nodes = slices.DeleteFunc(nodes, func(node string) bool { return failures[node].error == nil })
		waiting.Seen(ctx, fmt.Sprintf("%s: %v", strings.Join(nodes, ", "), failures[nodes[0]].error))
		var doubt string
		switch {
		case r.Disturbed():
			doubt = "the run was disturbed"
		case had >= limit:
		case waited >= limit && had.Seconds() < leastShare*waited.Seconds():
			doubt = "the machine is very busy, so it may only be slow"
		case wait.For(ctx, restartPoll):
			continue
		default:
			doubt = "the run was interrupted, so it may only be slow"
		}
		return r.reportNotBack(ctx, nodes, failures, waited, doubt)
	}
}

// reportNotBack reports nodes that do not serve. With a doubt, they only make the run unknown.
func (r *Reader) reportNotBack(
	ctx context.Context, nodes []string, failures map[string]failure, waited time.Duration, doubt string,
) (err error) {
	var controls map[string]failure
	others := slices.DeleteFunc(r.Observer.Present(), r.Restarted)
	if doubt == "" {
		if controls, err = r.failures(ctx, others); err != nil {
			return err
		}
	}
	for _, node := range nodes {
		f, doubt := failures[node], doubt
		for _, other := range others {
			if control, fails := controls[other]; fails && (f.ready || !control.ready) {
				doubt = other + " fails too, although it was not restarted"
			}
		}
		if state, err := r.Observer.Cluster.State(ctx, node); err != nil || state != cluster.Running || ctx.Err() != nil {
			doubt = cmp.Or(doubt, "the runtime does not confirm that it runs")
		}
		i := cluster.Incident{Node: node, Kind: history.NotBack, LastLine: r.LastWords(node),
			What: fmt.Sprintf("still does not serve %v after the last fault: %v", waited.Round(time.Second), f.error)}
		if doubt != "" {
			i.Kind, i.What = NotReady, i.What+"; "+doubt
		}
		r.Report(i)
	}
	return nil
}

// failures returns those of the nodes that do not serve. An error comes from writing the history.
func (r *Reader) failures(ctx context.Context, nodes []string) (map[string]failure, error) {
	all := make(map[string]failure)
	for _, node := range nodes {
		f := failure{error: r.ready(ctx, node)}
		f.ready = f.error == nil
		// A read is also the second witness against the readiness check, which may itself be broken.
		readable := r.Observer.Layout.Serves(node) && r.Kind.Look != nil && len(r.Keys) > 0
		if (!f.ready || r.AllServed) && readable && ctx.Err() == nil {
			clients := make(map[string]workload.Client)
			a, _, err := r.finalLook(ctx, clients, node, r.free, r.Kind.Look(r.Keys[0]), max(r.Timeout, slowRead))
			switch {
			case err != nil:
				return nil, err
			case a.Kind == history.OK:
				clients[node].Close()
				continue
			case f.ready && !strings.Contains(a.Error, "client program"): // its failure is not that of the node
				f.error = errors.New("reads fail: " + a.Error)
			}
		}
		if f.error != nil {
			all[node] = f
		}
	}
	return all, nil
}

// ready asks once whether a node is as ready as all were when the run began.
func (r *Reader) ready(ctx context.Context, node string) error {
	patient, cancel := context.WithTimeout(ctx, 2*slowRead)
	defer cancel()
	err := r.Observer.Program.CheckReady(patient, r.Observer.Cluster, node)
	if err == nil && r.Observer.Polls(node) {
		_, err = r.Observer.System.Status(patient, r.node(node))
	}
	if err != nil {
		return fmt.Errorf("it is not ready: %w", err)
	}
	return nil
}

// note notes the outcome of one of the last reads.
func (r *Reader) note(p history.Process, node string, outcome history.Kind) {
	if r.served == nil {
		r.served = make(map[string]bool)
	}
	r.free, r.served[node] = p+1, r.served[node] || outcome == history.OK
}
