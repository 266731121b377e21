package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"schism/clock"
	"schism/history"
)

// fakeControl is a cluster in memory whose nodes have control ports. Its fields set defects that
// the nemesis must notice.
type fakeControl struct {
	*world
	board *Board
	began time.Time

	mu     sync.Mutex
	armed  map[string]Trap // by node and name
	logs   map[string][]LogEntry
	held   map[string]bool
	rate   map[string]float64
	shown  map[string]time.Duration // shown by the clock when its rate was set
	since  map[string]time.Time
	leader string
	term   map[string]uint64
	calls  []string

	// no failpoint fires; clocks keep their rate; no election is won; every election is won
	deaf, stubborn, noVotes, rigged bool
	hasty                           bool // the node reaches a failpoint before it has confirmed the order to arm it
	forgets                         bool // a node that goes down forgets that its timer is stopped
	splits                          bool // a transfer unseats the leader, but then the vote is split

	boot    time.Duration // how long a node that is starting refuses connections
	started map[string]time.Time
}

func newFakeControl() *fakeControl {
	p := &fakeControl{
		world: newWorld(), board: new(Board), began: time.Now(), leader: "n1",
		armed: map[string]Trap{}, logs: map[string][]LogEntry{}, held: map[string]bool{}, rate: map[string]float64{},
		shown: map[string]time.Duration{}, since: map[string]time.Time{},
		term:    map[string]uint64{},
		started: map[string]time.Time{},
	}
	for _, node := range five {
		p.rate[node], p.since[node], p.term[node] = 1, p.began, 1
	}
	return p
}

func (p *fakeControl) alive(node string) error {
	if !p.runs(node) || time.Since(p.started[node]) < p.boot {
		return errors.New("connection refused")
	}
	return nil
}

func (p *fakeControl) Arm(_ context.Context, node string, t Trap) error {
	p.mu.Lock()
	p.armed[node+t.Name] = t
	p.mu.Unlock()
	if p.hasty {
		p.pass(node, t.Name, t.Key, true)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.alive(node)
}

func (p *fakeControl) Disarm(_ context.Context, node, name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.armed, node+name)
	return p.alive(node)
}

func (p *fakeControl) Armed(_ context.Context, node, name string) (bool, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, ok := p.armed[node+name]
	return ok, p.alive(node)
}

// pass makes a node reach a failpoint.
func (p *fakeControl) pass(node, name, key string, durable bool) {
	p.mu.Lock()
	trap, ok := p.armed[node+name]
	p.mu.Unlock()
	if !ok || p.deaf {
		return
	}
	p.board.Post(history.Announcement{Failpoint: name, Node: node, Action: trap.Action, Key: key, Index: 7,
		Durable: durable})
	if trap.Action == ActionCrash {
		_ = p.KillNode(context.Background(), node)
		p.mu.Lock()
		delete(p.armed, node+name)
		p.mu.Unlock()
	}
}

func (p *fakeControl) Durable(_ context.Context, node, _ string) ([]LogEntry, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.logs[node], p.alive(node)
}

func (p *fakeControl) Transfer(_ context.Context, node, to string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls = append(p.calls, "transfer "+node+" "+to)
	p.win(to)
	if p.splits {
		p.leader = ""
	}
	return nil
}

func (p *fakeControl) win(node string) {
	p.leader = node
	for _, n := range five {
		p.term[n]++
	}
}

func (p *fakeControl) HoldElection(_ context.Context, node string, hold bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.alive(node); err != nil {
		return err
	}
	p.calls = append(p.calls, fmt.Sprintf("hold %s %v", node, hold))
	p.held[node] = hold
	return nil
}

func (p *fakeControl) ElectionHeld(_ context.Context, node string) (bool, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.held[node], p.alive(node)
}

// StartNode starts a node. The node remembers whether its timer is stopped, unless forgets is set.
func (p *fakeControl) StartNode(ctx context.Context, node string) error {
	p.mu.Lock()
	p.held[node], p.started[node] = p.held[node] && !p.forgets, time.Now()
	maps.DeleteFunc(p.armed, func(at string, _ Trap) bool { return strings.HasPrefix(at, node) })
	p.mu.Unlock()
	return p.world.StartNode(ctx, node)
}

func (p *fakeControl) Campaign(_ context.Context, node string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls = append(p.calls, "campaign "+node)
	if p.rigged || !p.noVotes {
		p.win(node)
		return nil
	}
	for _, n := range five {
		p.term[n]++
	}
	return nil
}

func (p *fakeControl) Role(_ context.Context, node string) (history.Role, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := history.Role{Role: "follower", Term: p.term[node], Leader: p.leader}
	if p.leader == node {
		r.Role = "leader"
	}
	return r, p.alive(node)
}

func (p *fakeControl) SetRate(_ context.Context, node string, rate float64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.alive(node); err != nil || p.stubborn {
		return err
	}
	p.shown[node] += time.Duration(float64(time.Since(p.since[node])) * p.rate[node])
	p.since[node], p.rate[node] = time.Now(), rate
	return nil
}

func (p *fakeControl) Clock(_ context.Context, node string) (time.Duration, error) {
	time.Sleep(3 * time.Millisecond)
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.shown[node] + time.Duration(float64(time.Since(p.since[node]))*p.rate[node]), p.alive(node)
}

// Leader waits for an election if there is no leader. n2 wins it as soon as its timer runs.
func (p *fakeControl) Leader(ctx context.Context) (string, error) {
	for {
		p.mu.Lock()
		leader, held := p.leader, p.held["n2"]
		p.mu.Unlock()
		if leader != "" {
			return leader, nil
		}
		if clock.Sleep(ctx, 150*time.Millisecond); ctx.Err() != nil {
			return "", errors.New("waited for a leader")
		}
		if !held {
			p.mu.Lock()
			p.win("n2")
			p.mu.Unlock()
		}
	}
}

func (p *fakeControl) LastLeaders(ctx context.Context) (leader, former string, err error) {
	leader, err = p.Leader(ctx)
	return leader, "n5", err
}

func (p *fakeControl) RegionLeader(ctx context.Context) (string, error) { return p.Leader(ctx) }

// playControl runs one entry with the fake control ports. Each operation of the schedule reaches
// append.after-fsync at the node that it is sent to. Afterwards, this many holders have its entry.
func playControl(t *testing.T, p *fakeControl, holders int, entry string) *recording {
	t.Helper()
	o := &fakeAsker{began: p.began, answer: func(q Question, _ time.Duration) Reply {
		p.mu.Lock()
		for i := range holders {
			p.logs[five[i]] = append(p.logs[five[i]], LogEntry{Index: 7, Value: q.Value})
		}
		p.mu.Unlock()
		p.pass(q.Node, "append.after-fsync", q.Key, true)
		return Reply{Kind: history.Info, Error: "reset"}
	}}
	env := &Env{Cluster: p, Health: p, Asker: o, Control: p, Board: p.board}
	return playIn(t.Context(), t, env, p, "nemesis: ["+entry+"]")
}

// proofs returns what was measured of each fault, and the result.
func proofs(rec *recording) []string {
	var all []string
	for _, e := range rec.events {
		if f, ok := history.FaultOf(e); ok && f.Bit != nil {
			all = append(all, fmt.Sprintf("%s %v: %s", e.F, *f.Bit, f.Proof))
		}
	}
	return all
}
