package workload

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/clock"
	"schism/history"
)

// outages makes clients that resume. Their node hangs for the first 3 s of every 10 s.
type outages struct {
	t      *testing.T
	silent bool // a request that hangs never gets its answer
	began  time.Time

	mu                   sync.Mutex
	started, alive, most int
	served               map[history.Process]time.Duration // the last ok of each client
}

const outageClients = 10

func (o *outages) Record(e history.Event) (history.Event, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if e.Kind == history.OK {
		o.served[e.Process%outageClients] = time.Since(o.began)
	}
	return e, nil
}

type resumer struct {
	*outages
	running bool
	owed    time.Time // when the late answer comes; zero: none is owed
}

func (r *resumer) Spares() int        { return 1 }
func (r *resumer) SharesSpares() bool { return true }
func (r *resumer) Late() bool         { return !r.owed.IsZero() }
func (r *resumer) Spent() bool        { return !r.running || r.Late() }

func (r *resumer) Open(context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.running {
		r.running, r.started, r.alive = true, r.started+1, r.alive+1
		r.most = max(r.most, r.alive)
	}
}

func (r *resumer) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running {
		r.running, r.owed, r.alive = false, time.Time{}, r.alive-1
	}
}

func (r *resumer) Resume(ctx context.Context) {
	if clock.Sleep(ctx, time.Until(r.owed)); ctx.Err() == nil {
		r.owed = time.Time{}
	}
}

func (r *resumer) Do(ctx context.Context, op Op) Answer {
	if r.Spent() {
		r.t.Error("a client that is spent got a request")
	}
	left := 3*time.Second - time.Since(r.began)%(10*time.Second)
	if left <= 0 {
		return Answer{Kind: history.OK}
	}
	if r.owed = time.Now().Add(left); r.silent {
		r.owed = r.owed.Add(time.Hour)
	}
	<-ctx.Done()
	return Unknown(op, "no answer in time")
}

// Without late answers, these 6 outages would cost more than 300 starts. With them, a spare
// starts in each second of an outage, and one or two more by the order of clients at its ends.
func TestPool_LateAnswers(t *testing.T) {
	for _, c := range []struct {
		f      string
		silent bool
		starts int // at most, beyond those of Open
	}{{history.Write, false, 30}, {history.Read, false, 30}, {history.Write, true, 90}} {
		synctest.Test(t, func(t *testing.T) {
			all := &outages{t: t, silent: c.silent, served: make(map[history.Process]time.Duration)}
			kind, _ := Find("register")
			r := &Runner{
				Nodes: []string{"n1"}, Clients: outageClients, Rate: 100, Timeout: 500 * time.Millisecond, Recorder: all,
				Generator: kind.New(Options{Keys: 1, Mix: map[string]int{c.f: 1}}),
				Dial:      func(string) Client { return &resumer{outages: all} },
			}
			r.Open(t.Context())
			opened := all.started
			if opened != outageClients+1 {
				t.Errorf("%+v: Open started %d clients", c, opened)
			}
			all.began = time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), 59*time.Second)
			defer cancel()
			if err := r.Run(ctx); err != nil {
				t.Fatal(err)
			}
			t.Logf("%+v: %d starts, up to %d at once", c, all.started-opened, all.most)
			if all.started-opened > c.starts || all.most > 2*outageClients+2 || all.alive != 0 {
				t.Errorf("%+v: too many, or %d are left", c, all.alive)
			}
			back := 0
			for _, at := range all.served {
				if at > 53*time.Second {
					back++
				}
			}
			if back < outageClients && !c.silent || back < outageClients/2 {
				t.Errorf("%+v: %d clients are back after the last outage", c, back)
			}
		})
	}
}

// slowStarter is a resumer that needs a while to start.
type slowStarter struct{ *resumer }

func (s slowStarter) Open(ctx context.Context) {
	if !s.running {
		clock.Sleep(ctx, 150*time.Millisecond)
	}
	s.resumer.Open(ctx)
}

// If no late answer ever comes, the pool is soon full of late programs. Starts of 150 ms then come
// every 3 s, and not every second.
func TestPool_SlowStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := &outages{t: t}
		p := &pool{dial: func() Client { return slowStarter{&resumer{outages: all}} }, changed: make(chan struct{})}
		p.count(p.dial().(Spared))
		p.fill()
		defer p.close()
		began, taken := time.Now(), 0
		for ; time.Since(began) < time.Minute; taken++ {
			one := p.take(t.Context())
			<-one.done
			one.Spared.(slowStarter).owed = time.Now().Add(time.Hour)
			p.put(one.Spared)
		}
		if taken < 20 || taken > 24 {
			t.Errorf("%d programs were used in a minute", taken)
		}
	})
}
