package health

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/nodeset"
	"schism/internal/pending"
	"schism/internal/wait"
	"schism/nemesis"
)

// A system that survives the loss of its leader acknowledges a write only when a majority holds it.
// So a write that succeeds while all other nodes are paused shows each node of a bare majority.
// That takes milliseconds if the leader is among them.
//
// A node is blamed only against a control: a write succeeds with another bare majority, but not
// when the node takes a place in that one. Among five nodes or more, it must fail in each place,
// because a key may have only three replicas.
//
// Some systems wait for a paused node, and then evict it. It can only rejoin while all the others
// run, so it gets time for that before the next pause.

// recordNotShown records the nodes with data that cannot be shown to hold new writes.
func (p *prober) recordNotShown(ctx context.Context) error {
	o := p.Observer
	// Without a new write, the nodes only agree on old ones. A thorough run can do better.
	if p.Troubled || p.Agreed && (p.written() || !p.thorough) {
		return nil
	}
	nodes, shown := o.Layout.Holding(o.Present()), make(map[string]bool)
	if !p.showByPauses(ctx, shown) && p.Agreed {
		return nil
	}
	if p.written() && len(nodes) == 1 {
		return nil
	}
	if p.written() {
		leader, _ := o.CurrentLeader()
		shown[leader] = true
	}
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return shown[node] })
	if len(nodes) == 0 {
		return nil
	}
	_, err := p.Recorder.Record(history.Event{
		Process: history.Observer, Kind: history.Info, F: history.NotShown, Value: history.Encode(nodes),
	})
	return err
}

// quorumGroup returns the nodes of which a majority takes each write, or nil if the run cannot
// demand that. With several such groups, a write may not reach the one that is tested.
func (p *prober) quorumGroup() []string {
	const fewest = 3 // nodes of which one can fail
	o, members := p.Observer, p.Observer.Members()
	_, replaced := o.CurrentLeader()
	whole := len(o.Present()) == len(members.Nodes) && len(members.Unsure) == 0 && !p.harmed && !p.Disturbed()
	writable := len(p.of(writes).last) > 0 && len(p.at(writes)) == len(o.Layout.Serving(members.Nodes))
	groups := slices.DeleteFunc(slices.Clone(o.Layout.Groups(members.Nodes)), func(g []string) bool {
		return len(g) < fewest
	})
	if !p.Always || p.Failover == 0 && !replaced || !whole || !writable || len(groups) != 1 {
		return nil
	}
	return groups[0]
}

// showByPauses calls showByWrites, and reports whether the run allows that.
func (p *prober) showByPauses(ctx context.Context, shown map[string]bool) bool {
	group := p.quorumGroup()
	if group == nil {
		return false
	}
	done := p.Pausing()
	if done == nil {
		return false
	}
	defer done()
	p.showByWrites(ctx, group, shown)
	return true
}

// showByWrites adds the nodes of a group to shown that a write has needed. It reports a node with
// which no write succeeds.
func (p *prober) showByWrites(ctx context.Context, group []string, shown map[string]bool) {
	size, leader := len(group)/2+1, p.likelyLeader(group)
	// The first majorities all have the leader, and together all nodes. The others need a failover.
	ring := slices.Insert(without(group, leader), size-1, leader)
	briefly := p.briefly(p.fewFailovers())
	var control []string // the first majority that took a write, with the leader at its end
	for i := 0; i < len(ring) && (i+size <= len(ring) || control == nil); i++ {
		majority := slices.Concat(ring, ring)[i : i+size]
		if !p.tryMajority(ctx, group, majority, shown, briefly) {
			return
		}
		if control == nil && len(shown) > 0 {
			control = without(majority, leader)
			if len(control) < size {
				control = append(control, leader)
			}
		}
	}
	if p.control = control; control == nil {
		return
	}
	for _, node := range without(group, control...) {
		inPlace := func(i int) []string { return append(without(control, control[i]), node) }
		for i := 1; i < size && size > 2; i++ {
			if !p.tryMajority(ctx, group, inPlace(i), shown, briefly) {
				return
			}
		}
		if !p.tryMajority(ctx, group, inPlace(0), shown, p.await) {
			return
		}
	}
}

// waiter is the type of await.
type waiter func(ctx context.Context, what string, began time.Time, round func() []failure) outcome

// tryMajority pauses the rest of a group, and waits for a write. If one succeeds, it adds the
// majority to shown. If the wait ends with failures, it reports them and returns false.
func (p *prober) tryMajority(ctx context.Context, group, majority []string, shown map[string]bool, await waiter) bool {
	needed, paused := without(majority, slices.Collect(maps.Keys(shown))...), without(group, majority...)
	if len(needed) == 0 {
		return true
	}
	o, wrote, err := p.writeWithout(ctx, paused, needed, await)
	if err != nil {
		p.Observer.Log.Printf("cannot make writes depend on each node: %v", err)
		return false
	}
	if wrote {
		for _, node := range majority {
			shown[node] = true
		}
	}
	if len(o.failures) > 0 {
		o.waited = clock.Since(ctx, p.Began).Round(time.Second)
		if len(needed) == 1 {
			o.failures[0].node = needed[0]
			o.failures[0].why += ", although one succeeded without it"
		}
		if o.doubt == "" {
			o.doubt = p.doubtOfBlame(ctx, group, majority)
		}
	} else if p.evicts {
		o = p.rejoin(ctx, paused, wrote)
	}
	p.report(ctx, o)
	return len(o.failures) == 0 && p.err == nil
}

// writeWithout waits for a write while some nodes are paused.
//
// A system may wait for a paused node in each write, and for longer than a client does. So a long
// wait has one write that may take as long as the system's slowest time-out.
func (p *prober) writeWithout(ctx context.Context, paused, needed []string, await waiter) (
	o outcome, wrote bool, err error,
) {
	const noticed = time.Second // a write that takes so long may have waited for the paused nodes
	p.Paused(paused)
	defer p.Paused(nil)
	defer p.resume(ctx, paused)
	err = nodeset.Each(paused, func(node string) error { return p.Observer.Cluster.PauseNode(ctx, node) })
	if err != nil {
		return o, false, err
	}
	what := fmt.Sprintf("a write that needs %s, with %s paused", strings.Join(needed, ", "), strings.Join(paused, ", "))
	began, hasWaited := clock.Now(ctx), false
	o = await(ctx, what, began, func() []failure {
		if !hasWaited && clock.Since(ctx, began) >= max(p.Patience()/4, p.fewFailovers()) {
			p.patient, hasWaited = true, true
		}
		f := p.askInTurn(ctx, p.byRecency(writes, without(p.at(writes), paused...)), writes)
		if f.why != "" {
			f.why = fmt.Sprintf("with %s paused, a write needs %s, and none succeeds (%s)", strings.Join(paused, ", "),
				strings.Join(needed, ", "), f.why)
			return []failure{f}
		}
		wrote, p.evicts = true, p.evicts || clock.Since(ctx, began) >= noticed
		p.Observer.Log.Event("%s succeeded", what)
		return nil
	})
	return o, wrote, nil
}

// rejoin waits until some nodes serve again after their pause. If no write has succeeded in that
// pause, a node may still be evicted without showing it. So all nodes then run for a while.
func (p *prober) rejoin(ctx context.Context, paused []string, wrote bool) outcome {
	clear(p.of(reads).now)
	clear(p.of(writes).now)
	names := strings.Join(paused, ", ")
	o := p.await(ctx, names+" to serve again after the pause", clock.Now(ctx), func() []failure {
		return p.round(ctx, append(slices.Clip(paused), wholeCluster), failure{})
	})
	if len(o.failures) == 0 && !wrote {
		wait.For(ctx, p.fewFailovers())
	}
	o.doubt = cmp.Or(o.doubt, "it served until the check recovery paused "+names)
	return o
}

func (p *prober) fewFailovers() time.Duration { return max(slowProbe, 3*p.Failover) }

// briefly returns a waiter that gives up after a limit. Such a short wait proves nothing, so it
// returns failures only after an interrupt.
func (p *prober) briefly(limit time.Duration) waiter {
	const pause = 100 * time.Millisecond
	return func(ctx context.Context, what string, began time.Time, round func() []failure) outcome {
		pending.Next(ctx, what)
		for {
			failures := round()
			switch {
			case len(failures) == 0 || p.err != nil:
				return outcome{}
			case !wait.For(ctx, pause):
				return outcome{failures: failures, doubt: "the run was interrupted, so it may only be slow"}
			case clock.Since(ctx, began) > limit:
				return outcome{}
			}
		}
	}
}

// resume lets nodes continue, even after an interrupt.
func (p *prober) resume(ctx context.Context, nodes []string) {
	const limit = 30 * time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	for _, node := range nodes {
		if state, err := p.Observer.Cluster.State(ctx, node); err == nil && state != cluster.Paused {
			continue
		}
		if err := p.Observer.Cluster.ResumeNode(ctx, node); err != nil {
			p.Report(cluster.Incident{Node: node, Kind: NotReady, What: "may still be paused: " + err.Error()})
		}
	}
}

// GuessLeader notes who seems to lead after the last fault, while the clients still cause traffic.
// To pause that node would cost a failover, which may also repair a dead replica.
func (m *Monitor) GuessLeader(ctx context.Context, leaders nemesis.Leadership) {
	if len(m.Fastest()) < 2 { // a node that alone serves writes is the leader
		return
	}
	ctx, cancel := clock.WithTimeout(ctx, time.Second)
	defer cancel()
	m.guessed, _ = leaders.Leader(ctx) // likelyLeader has other sources
}

// likelyLeader returns the node of a group that says it leads, or seems to, or wrote fastest.
func (p *prober) likelyLeader(group []string) string {
	leader, _ := p.Observer.CurrentLeader()
	candidates := slices.Concat([]string{leader, p.guessed}, p.Fastest(), p.byRecency(writes, group))
	return candidates[slices.IndexFunc(candidates, func(node string) bool { return slices.Contains(group, node) })]
}

func without(nodes []string, others ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return slices.Contains(others, node) })
}
