package nemesis

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
)

// leaderless is a cluster in which no node ever leads.
type leaderless struct{}

func (leaderless) Leader(ctx context.Context) (string, error) {
	<-ctx.Done()
	return "", ctx.Err()
}

func (leaderless) RegionLeader(ctx context.Context) (string, error) { return leaderless{}.Leader(ctx) }

func (leaderless) LastLeaders(ctx context.Context) (leader, former string, err error) {
	leader, err = leaderless{}.Leader(ctx)
	return leader, "", err
}

// While schism stands still, it sends and measures nothing. So this time must not count for any
// step.
func TestRun_StallExtendsSteps(t *testing.T) {
	const at, stall = 1500 * time.Millisecond, 3 * time.Second
	for name, c := range map[string]struct {
		schedule string
		length   time.Duration // without a stall
	}{
		"a fault":           {"nemesis: [{at: 1s, for: 2s, partition: [n1, rest]}]", 3 * time.Second},
		"the time before":   {"nemesis: [{at: 3s, for: 1s, kill: n1}]", 4 * time.Second},
		"a wait":            {"nemesis: [{at: 1s, sequence: [{wait: 2s}, {kill: n1, for: 1s}]}]", 4 * time.Second},
		"a condition":       {"nemesis: [{at: 1s, sequence: [{until: leader, within: 2s}]}]", 3 * time.Second},
		"a rolling restart": {"nemesis: [{at: 1s, for: 5s, rolling-restart: all}]", 6 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began, stood := time.Now(), false
				run := new(clock.Clock)
				go func() {
					_ = run.Run(t.Context(), func(time.Duration) error {
						if !stood && time.Since(began) >= at {
							stood = true
							time.Sleep(stall) // nothing updates the clock in the meantime, as if the process were stopped
						}
						return nil
					})
				}()
				synctest.Wait()
				s, err := parse(t, c.schedule)
				if err != nil {
					t.Fatal(err)
				}
				w := newWorld()
				n := &Nemesis{
					Schedule: s, Length: 10 * time.Second, Leaders: leaderless{}, Recorder: &recording{},
					Env: &Env{Cluster: w, Health: w},
				}
				if err := n.Run(clock.With(t.Context(), run)); err != nil {
					t.Fatal(err)
				}
				if took := time.Since(began); took < c.length+stall-time.Second || took > c.length+stall {
					t.Errorf("it took %v, want %v and the stall of %v", took, c.length, stall)
				}
			})
		})
	}
}

// deaf is a cluster whose answers do not reach schism during a stall.
type deaf struct {
	*world
	stalled *atomic.Bool
}

func (d deaf) Probe(ctx context.Context, links []cluster.Link, wait time.Duration) (map[cluster.Link]bool, error) {
	if d.stalled.Load() {
		time.Sleep(wait)
		d.stalled.Store(false)
		return nil, nil
	}
	return d.world.Probe(ctx, links, wait)
}

// Silence during a stall does not prove a cut.
func TestCutLinks_StallIsNoSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, run := deaf{newWorld(), new(atomic.Bool)}, new(clock.Clock)
		c.stalled.Store(true)
		go func() {
			_ = run.Run(t.Context(), func(time.Duration) error {
				<-t.Context().Done() // nothing updates the clock any more
				return nil
			})
		}()
		synctest.Wait()
		cut := &cutLinks{links: between([]string{"n1"}, []string{"n2"})}
		bites, seen, err := cut.Bites(clock.With(t.Context(), run), &Env{Cluster: c})
		if bites || err != nil {
			t.Errorf("a cut that was never applied is proved: %s, %v", seen, err)
		}
	})
}

// slowEngine needs a minute for a start, which it completes in any case.
type slowEngine struct {
	*world
	refusal error
}

func (s slowEngine) StartNode(ctx context.Context, node string) error {
	if time.Sleep(time.Minute); s.refusal != nil {
		return s.refusal
	}
	return s.world.StartNode(ctx, node)
}

func (s slowEngine) State(ctx context.Context, node string) (cluster.State, error) {
	if err := ctx.Err(); err != nil {
		return "", err
	}
	return s.world.State(ctx, node)
}

func TestRun_SlowStart(t *testing.T) {
	for want, refusal := range map[string]error{"running again": nil, "no such image": errors.New("no such image")} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			env := &Env{Cluster: slowEngine{w, refusal}, Health: w}
			rec := playIn(t.Context(), t, env, fixedLeader("n2"), "nemesis: [{at: 1s, for: 1s, kill: n1}]")
			var healed history.Fault
			if err := json.Unmarshal(rec.events[len(rec.events)-1].Value, &healed); err != nil {
				t.Fatal(err)
			}
			if *healed.Bit != (refusal == nil) || !strings.Contains(healed.Proof, want) {
				t.Errorf("gone: %t, %q; want %q", *healed.Bit, healed.Proof, want)
			}
		})
	}
}
