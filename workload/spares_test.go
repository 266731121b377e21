package workload

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/clock"
	"schism/history"
)

// programs makes clients that take 3 s to start. Their operations at 1 s get no answer.
type programs struct {
	spares int
	began  time.Time

	mu          sync.Mutex
	alive, most int
	sent        []time.Duration
}

type program struct {
	*programs
	started bool
}

func (p *programs) Record(e history.Event) (history.Event, error) { return e, nil }

func (p *program) Spares() int { return p.spares }
func (p *program) Spent() bool { return !p.started }

func (p *program) setStarted(started bool, by int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.started != started {
		p.started, p.alive = started, p.alive+by
		p.most = max(p.most, p.alive)
	}
}

func (p *program) Open(ctx context.Context) {
	if !p.started {
		p.setStarted(true, +1)
		clock.Sleep(ctx, 3*time.Second)
	}
}

func (p *program) Close() { p.setStarted(false, -1) }

func (p *program) Do(ctx context.Context, op Op) Answer {
	at := time.Since(p.began)
	p.mu.Lock()
	p.sent = append(p.sent, at)
	p.mu.Unlock()
	if at < time.Second || at >= 1200*time.Millisecond {
		return Answer{Kind: history.OK}
	}
	<-ctx.Done()
	p.Close()
	return Unknown(op, "no answer in time")
}

// A client goes on right after a time-out, of a read or a write. No spare outlives the run.
func TestSpares(t *testing.T) {
	for _, f := range []string{history.Read, history.Write} {
		for spares := range 3 {
			synctest.Test(t, func(t *testing.T) {
				all := &programs{spares: spares}
				kind, _ := Find("register")
				r := &Runner{
					Nodes: []string{"n1", "n2"}, Clients: 2, Rate: 20, Timeout: 500 * time.Millisecond, Recorder: all,
					Generator: kind.New(Options{Keys: 1, Mix: map[string]int{f: 1}}),
					Dial:      func(string) Client { return &program{programs: all} },
				}
				r.Open(t.Context())
				all.began = time.Now()
				ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
				defer cancel()
				if err := r.Run(ctx); err != nil {
					t.Fatal(err)
				}
				if last := all.sent[len(all.sent)-1]; last > 2*time.Second != (spares > 0) {
					t.Errorf("%s with %d spares: the last operation began at %v", f, spares, last)
				}
				if all.alive != 0 || all.most != r.Clients*(1+spares) {
					t.Errorf("%s with %d spares: up to %d programs ran, and %d are left", f, spares, all.most, all.alive)
				}
			})
		}
	}
}

// stopped is a program that starts at once. For a minute, each of its writes ends it.
type stopped struct{ program }

func (p *stopped) Open(context.Context) { p.setStarted(true, +1) }

func (p *stopped) Do(_ context.Context, op Op) Answer {
	at := time.Since(p.began)
	if op.F == history.Read {
		return Answer{Kind: history.OK}
	}
	if p.sent = append(p.sent, at); at > time.Minute {
		return Answer{Kind: history.OK}
	}
	p.Close()
	return Unknown(op, "not initialized")
}

// A long outage costs few new programs, even if reads succeed. A short one changes nothing.
func TestSpares_QuickErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := &programs{spares: 1, began: time.Now()}
		kind, _ := Find("register")
		r := &Runner{
			Nodes: []string{"n1"}, Clients: 1, Rate: 20, Timeout: time.Second, Recorder: all,
			Generator: kind.New(Options{Keys: 1, Mix: map[string]int{history.Read: 1, history.Write: 1}}),
			Dial:      func(string) Client { return &stopped{program{programs: all}} },
		}
		ctx, cancel := context.WithTimeout(t.Context(), 70*time.Second)
		defer cancel()
		r.Open(ctx)
		if err := r.Run(ctx); err != nil {
			t.Fatal(err)
		}
		before := func(t time.Duration) int {
			n, _ := slices.BinarySearch(all.sent, t)
			return n
		}
		first, outage, after := before(time.Second), before(time.Minute), len(all.sent)-before(65*time.Second)
		if first < 5 || outage > 60 || after < 35 {
			t.Errorf("%d writes in the first second, %d in the outage, and %d in the last five seconds", first, outage, after)
		}
	})
}
