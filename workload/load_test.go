package workload

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
)

// The schedule changes the rate of clients that run, also of those that already wait for a turn.
func TestRunner_SetRate(t *testing.T) {
	const offset = 5 * time.Millisecond // so that no operation is due at the moment of a change
	for name, c := range map[string]struct {
		loop Loop
		rate Rate
		want []int // operations in each second
	}{
		"closed":           {Closed, 100, []int{100, 0, 1, 300, 100}},
		"open":             {Open, 100, []int{100, 0, 1, 300, 100}},
		"rarely by itself": {Closed, 1.0 / 60, []int{1, 0, 1, 300, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				got := make([]int, 5)
				began := time.Now()
				r := &Runner{
					Nodes: []string{"n1"}, Clients: 10, Timeout: time.Second, Rate: c.rate, Loop: c.loop,
					Generator: NewRegister(someKeys), Recorder: &counter{},
					Dial: func(string) Client {
						return clientFunc(func(context.Context, Op) Answer {
							mu.Lock()
							got[min(4, int((time.Since(began)-offset).Seconds()))]++
							mu.Unlock()
							time.Sleep(time.Millisecond)
							return Answer{Kind: history.OK}
						})
					},
				}
				ctx, cancel := context.WithCancel(t.Context())
				time.AfterFunc(5*time.Second+offset, cancel) // without a deadline, as in a run
				go func() {
					silence, one, burst := Rate(0), Rate(1), Rate(300)
					time.Sleep(offset)
					for _, rate := range []*Rate{&silence, &one, &burst, nil} {
						time.Sleep(time.Second)
						r.SetRate(rate)
					}
				}()
				if err := r.Run(ctx); err != nil {
					t.Fatal(err)
				}
				for i, n := range got {
					if n < c.want[i]-1 || n > c.want[i]+1 || c.want[i] < 2 && n != c.want[i] {
						t.Errorf("operations by second: %v, want %v", got, c.want)
						break
					}
				}
				sum := 0
				for _, n := range got {
					sum += n
				}
				if r.Begun() != sum {
					t.Errorf("%d have begun, %d were counted", sum, r.Begun())
				}
				if l, ok := r.Lateness(); ok && (l.Missed > 1 || l.Begun < slices.Max(got)) {
					t.Errorf("%v", l)
				}
			})
		})
	}
}

// Under a higher load, clients also try more often at a node that refuses them.
func TestRunner_SetRateShortensPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refuses := clientFunc(func(context.Context, Op) Answer { return Answer{Kind: history.Fail, Error: "no leader"} })
		r := &Runner{Nodes: []string{"n1"}, Clients: 10, Timeout: time.Second, Rate: 5,
			Generator: NewRegister(someKeys), Recorder: &counter{}, Dial: func(string) Client { return refuses }}
		r.SetRate(new(Rate(50)))
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		if err := r.Run(ctx); err != nil || r.Begun() < 900 {
			t.Errorf("%d operations in 20 s at 50/s; error: %v", r.Begun(), err)
		}
	})
}
