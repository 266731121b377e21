package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
)

// GuessLeaders returns the Leadership of a system that does not say who leads. The guess is the
// node that alone accepts writes, or else the one with the most traffic: in most systems, the
// leader talks to all others, and they only to it. It only aims faults: no check and no proof may
// rely on it.
//
// writers returns the nodes that have served a write which was sent after the last fault began or
// ended, the fastest first.
func GuessLeaders(e *Env, writers func() []string) Leadership {
	return &guess{env: e, writers: writers, turn: semaphore.NewWeighted(1)}
}

// AskOrGuess returns the Leadership of a system that does not always say who leads: its status may
// fail or hang as soon as one node is away. It guesses as GuessLeaders does, but only if the nodes
// still name no leader after writes have succeeded for as long as patience.
func AskOrGuess(nodes Leadership, patience time.Duration, e *Env, writers func() []string) Leadership {
	return &guess{env: e, writers: writers, turn: semaphore.NewWeighted(1), nodes: nodes, patience: patience}
}

type guess struct {
	env      *Env
	writers  func() []string
	nodes    Leadership // nil: they never say who leads
	patience time.Duration
	unnamed  atomic.Bool // the nodes have left the last question to a guess

	turn           *semaphore.Weighted // guards the rest
	leader, former string
	silent         bool // the last guess had no traffic to go by
}

// trafficWindow is long enough to contain a few writes, or a heartbeat of most systems.
const trafficWindow = 120 * time.Millisecond

// quietWindows is how often the other nodes must be silent before the guess may be a coordinator.
// After twice as many, the traffic says nothing.
const quietWindows = 8

func (g *guess) Leader(ctx context.Context) (string, error) {
	leader, _, err := g.estimate(ctx)
	return leader, err
}

func (g *guess) LastLeaders(ctx context.Context) (leader, former string, err error) {
	for ; ; clock.Sleep(ctx, conditionPoll) {
		if leader, former, err = g.estimate(ctx); former != "" || err != nil {
			return leader, former, err
		}
	}
}

func (g *guess) RegionLeader(ctx context.Context) (string, error) {
	if g.nodes != nil {
		return g.nodes.RegionLeader(ctx)
	}
	return "", errors.New("traffic does not show a region leader")
}

// ask waits until the nodes name a leader. It gives up if writes succeed without that, and at once
// if it has given up the last time too.
func (g *guess) ask(ctx context.Context) (string, error) {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	go wait.Once(ctx, func() bool { return len(g.writers()) > 0 }, func() {
		if !g.unnamed.Load() {
			clock.Sleep(ctx, g.patience)
		}
		giveUp()
	})
	return g.nodes.Leader(ctx)
}

// estimate returns the leader that the nodes name, or else a guess.
func (g *guess) estimate(ctx context.Context) (leader, former string, err error) {
	if g.nodes != nil {
		if leader, err = g.ask(ctx); err != nil && ctx.Err() != nil {
			return "", "", err
		}
		g.unnamed.Store(err != nil)
	}
	if err := g.turn.Acquire(ctx, 1); err != nil {
		return "", "", errors.New("cannot guess the leader: the time was up")
	}
	defer g.turn.Release(1)
	if leader == "" {
		if leader, err = g.measure(ctx); err != nil {
			return "", "", fmt.Errorf("cannot guess the leader: %w", err)
		}
	}
	if leader != g.leader {
		g.leader, g.former = leader, g.leader
	}
	return g.leader, g.former, nil
}

// measure chooses among the nodes that reach a majority. If a fault has removed the last leader,
// one of them must serve a write first, because the traffic of an election does not show who wins.
func (g *guess) measure(ctx context.Context) (string, error) {
	meter, ok := g.env.Cluster.(cluster.TrafficMeter)
	if !ok {
		return "", errors.New("this runtime does not measure traffic")
	}
	missing := "the time was up"
	for windows := 0; ctx.Err() == nil; clock.Sleep(ctx, conditionPoll) {
		able := g.candidates(ctx)
		isAble := func(node string) bool { return slices.Contains(able, node) }
		if g.leader != "" && !isAble(g.leader) && !slices.ContainsFunc(g.writers(), isAble) {
			missing = "no write has succeeded without " + g.leader
			continue
		}
		if g.env.SoleWriter != nil {
			if writer := g.env.SoleWriter(); isAble(writer) {
				return writer, nil
			}
		}
		missing = "no majority of the nodes exchanges data"
		sent, err := meter.Traffic(ctx, trafficWindow)
		if err != nil && ctx.Err() == nil {
			return "", err
		}
		if windows++; windows <= quietWindows {
			able = withoutCoordinators(g.env.Layout, able)
		}
		writers := g.writers()
		leader := busiest(g.env.cuts.free(cluster.AllLinks(able)), sent, writers)
		if leader != "" {
			g.silent = false
			return leader, nil
		}
		// The clients may write to each replica themselves. Then any node is as good as another.
		if (g.silent || windows > 2*quietWindows) && slices.ContainsFunc(writers, isAble) {
			writers, g.silent = append([]string{g.leader}, writers...), true
			return writers[slices.IndexFunc(writers, isAble)], nil
		}
	}
	return "", errors.New(missing)
}

// candidates returns the nodes with data that reach a majority. If none does, but the system still
// serves writes, as it may without its coordinator, it returns those that run.
func (g *guess) candidates(ctx context.Context) []string {
	e := g.env
	holders := e.Layout.Holding(e.roster().with(member, leaving))
	able := slices.DeleteFunc(slices.Clone(holders), func(node string) bool { return e.hindrance(ctx, node) != "" })
	if len(able) > 0 || len(g.writers()) == 0 {
		return able
	}
	return slices.DeleteFunc(holders, func(node string) bool { return e.down.holds(node) || e.paused.holds(node) })
}

// withoutCoordinators leaves out the groups of nodes that serve no clients, if another group does.
// A coordinator watches all nodes, so between two writes it has more traffic than the leader.
func withoutCoordinators(l history.Layout, nodes []string) []string {
	l.DataAt = slices.DeleteFunc(slices.Clone(l.DataAt), func(group []string) bool {
		return !slices.ContainsFunc(group, l.Serves)
	})
	if rest := l.Holding(nodes); len(rest) > 1 { // a single node has no traffic to compare
		return rest
	}
	return nodes
}

// busiest returns the node with the most traffic on these links, or "" if they carry none. Two
// nodes alone have the same. Then it is the one that sends far more, or else the faster writer: a
// follower of etcd sends a little more than its leader, because it forwards requests.
func busiest(links []cluster.Link, sent map[cluster.Link]uint64, writers []string) (best string) {
	const far = 3
	out, all := make(map[string]uint64), make(map[string]uint64)
	candidates := slices.Clone(writers)
	for _, l := range links {
		out[l.From] += sent[l]
		all[l.From] += sent[l]
		all[l.To] += sent[l]
		candidates = append(candidates, l.From)
	}
	for _, n := range candidates {
		if all[n] > all[best] || all[n] == all[best] && out[n] > far*out[best] {
			best = n
		}
	}
	return best
}
