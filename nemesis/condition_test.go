package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/clock"
	"schism/history"
)

// leaderTimes says which node leads from which time on; "" means no leader.
type leaderTimes struct {
	began time.Time
	since []time.Duration
	who   []string
}

func (r *leaderTimes) at(now time.Duration) string {
	leader := ""
	for i, from := range r.since {
		if now >= from {
			leader = r.who[i]
		}
	}
	return leader
}

func (r *leaderTimes) Leader(ctx context.Context) (string, error) {
	for {
		if leader := r.at(time.Since(r.began)); leader != "" {
			return leader, nil
		}
		if clock.Sleep(ctx, 5*time.Millisecond); ctx.Err() != nil {
			return "", ctx.Err()
		}
	}
}

func (r *leaderTimes) LastLeaders(ctx context.Context) (leader, former string, err error) {
	for {
		now := r.at(time.Since(r.began))
		for i, from := range r.since {
			if time.Since(r.began) >= from && r.who[i] != "" && r.who[i] != now {
				former = r.who[i]
			}
		}
		if now != "" && former != "" {
			return now, former, nil
		}
		if clock.Sleep(ctx, 5*time.Millisecond); ctx.Err() != nil {
			return "", "", errors.New("waited for a leader and a former leader")
		}
	}
}

// RegionLeader is n9 for the first 2 s, and then the same as the leader.
func (r *leaderTimes) RegionLeader(ctx context.Context) (string, error) {
	if time.Since(r.began) < 2*time.Second {
		return "n9", nil
	}
	return r.Leader(ctx)
}

// strikes returns the result of each fault: "1.5s partition n2 | …", or why it did not strike.
func strikes(w *world, rec *recording) []string {
	var all []string
	for i, e := range rec.events {
		f, ok := history.FaultOf(e)
		switch {
		case ok && f.Phase == history.FaultStart && f.What != "":
			all = append(all, fmt.Sprintf("%v %s %s", rec.at[i].Sub(w.began).Round(50*time.Millisecond), e.F, f.What))
		case ok && f.Phase == history.FaultProof && !*f.Bit:
			all = append(all, fmt.Sprintf("%v %s: %s", rec.at[i].Sub(w.began).Round(50*time.Millisecond), f.Text, f.Proof))
		}
	}
	return all
}

func TestCondition(t *testing.T) {
	// n2 leads at first. After half a second without a leader, n4 leads from 3 s on.
	since, who := []time.Duration{0, 2500 * time.Millisecond, 3 * time.Second}, []string{"n2", "", "n4"}
	for name, c := range map[string]struct {
		entry string
		want  []string
	}{
		"another leader": {
			"{at: 1s, sequence: [{kill: n1, for: 500ms}, {until: leader != n2, within: 5s}, {kill: leader, for: 1s}]}",
			[]string{"1s kill n1", "3s kill n4"},
		},
		"that leader": {
			"{at: 1s, sequence: [{until: leader == n4, within: 5s}, {kill: leader, for: 1s}]}",
			[]string{"3s kill n4"},
		},
		"any leader": {
			"{at: 2600ms, sequence: [{until: leader, within: 2s}, {kill: leader, for: 1s}]}",
			[]string{"3s kill n4"},
		},
		"it holds already": {
			"{at: 1s, sequence: [{until: leader == n2, within: 5s}, {kill: leader, for: 1s}]}",
			[]string{"1s kill n2"},
		},
		"a change since the sequence began": {
			"{at: 1s, sequence: [{pause: leader, for: 2200ms}, {until: leader changed, within: 1s}, {kill: leader, for: 1s}]}",
			[]string{"1s pause n2", "3.2s kill n4"},
		},
		"no change after that one": {
			"{at: 1s, sequence: [{until: leader changed, within: 4s}, {until: leader changed, within: 1s}, {kill: leader, " +
				"for: 1s}]}",
			[]string{
				"4s until: leader changed, within 1s: it did not strike: not true within 1s: n4 led last",
				"4s kill: leader: it did not strike: until leader changed: not true within 1s: n4 led last",
			},
		},
		"a partition until there is another leader": {
			"{at: 1s, partition: leader, until: leader changed, within: 5s}",
			[]string{"1s partition n2 | n1 n3 n4 n5"},
		},
		"one that stays in vain": {
			"{at: 4s, partition: leader, until: leader changed, within: 1s}",
			[]string{"4s partition n4 | n1 n2 n3 n5", "5s until: leader changed, within 1s: it did not strike: not true " +
				"within 1s: n4 led last"},
		},
		"another region leader": {
			"{at: 1s, sequence: [{until: region-leader changed, within: 4s}, {kill: region-leader, for: 1s}]}",
			[]string{"2s kill n2"},
		},
		"that region leader": {
			"{at: 1s, sequence: [{until: region-leader == n4, within: 4s}, {kill: n1, for: 1s}]}",
			[]string{"3s kill n1"},
		},
		"the run ends first": {
			"{at: 7s, sequence: [{until: leader == n1, within: 2s}, {restart: n1}]}",
			[]string{
				"8s until: leader == n1, within 2s: it did not strike: the run ended before this became true: n4 led last",
				"8s restart: n1: it did not strike: until leader == n1: the run ended before this became true: n4 led last",
			},
		},
		"rounds in a row do not wait for the limit": {
			"{at: 4s, times: 2, sequence: [{until: leader == n4, within: 1s}, {kill: n1, for: 1s}]}",
			[]string{"4s kill n1", "5s kill n1"},
		},
		"rounds in a row are one sequence": {
			"{at: 1s, times: 2, sequence: [{until: leader == n4, within: 1s}, {kill: leader, for: 1s}]}",
			[]string{
				"2s until: leader == n4, within 1s: it did not strike: not true within 1s: n2 led last",
				"2s kill: leader: it did not strike: until leader == n4: not true within 1s: n2 led last",
				"2s kill: leader: it did not strike: until leader == n4: not true within 1s: n2 led last",
			},
		},
		"the next round is another try": {
			"{at: 1s, every: 3s, times: 2, sequence: [{until: leader == n4, within: 1s}, {kill: leader, for: 1s}]}",
			[]string{
				"2s until: leader == n4, within 1s: it did not strike: not true within 1s: n2 led last",
				"2s kill: leader: it did not strike: until leader == n4: not true within 1s: n2 led last",
				"4s kill n4",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld()
				leaders := &leaderTimes{began: time.Now(), since: since, who: who}
				rec := playUnder(t, leaders, w, 8*time.Second, "nemesis: ["+c.entry+"]")
				if got := strikes(w, rec); !slices.Equal(got, c.want) {
					t.Errorf("\ngot  %q\nwant %q", got, c.want)
				}
			})
		})
	}
}

// The partition lasts until the other nodes have elected a leader, but not longer.
func TestCondition_EndsFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		leaders := &leaderTimes{began: time.Now(), since: []time.Duration{0, 3 * time.Second}, who: []string{"n2", "n5"}}
		done := make(chan *recording)
		go func() {
			done <- playUnder(t, leaders, w, 10*time.Second,
				"nemesis: [{at: 1s, partition: leader, until: leader changed, within: 8s}]")
		}()
		cut := link("n2", "n1")
		for at, want := range []bool{false, true, true, false} {
			synctest.Sleep(time.Duration(at)*time.Second + 500*time.Millisecond - time.Since(w.began))
			w.mu.Lock()
			if w.cut[cut] != want {
				t.Errorf("%v after the start %v is cut: %v", time.Since(w.began), cut, w.cut[cut])
			}
			w.mu.Unlock()
		}
		if lives := (<-done).lives(); len(lives) != 1 ||
			!slices.Equal(lives[1], []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}) {
			t.Errorf("%v", lives)
		}
	})
}
