package workload

import (
	"context"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"schism/clock"
)

// load says when the clients of a Runner may send their next operation. SetRate can change it while
// they run.
type load struct {
	mu      sync.Mutex
	clients context.Context // nil: the clients have not begun
	rate    *Rate           // instead of the runner's own
	pace    *pace           // in force
	open    []*arrivals     // of an open loop, one for each pace so far
	begun   int             // number of operations
}

// pace gives clients their turns until another pace replaces it.
type pace struct {
	wait func(context.Context) bool // waits for a turn; false: ctx has ended
	ctx  context.Context
	end  context.CancelFunc
}

// SetRate changes how many operations all clients send together: 0 none, nil as many as usual. It
// returns the number of operations that had begun before the change.
func (r *Runner) SetRate(rate *Rate) (begun int) {
	r.load.mu.Lock()
	defer r.load.mu.Unlock()
	r.load.rate = rate
	if r.load.clients != nil {
		r.newPace()
	}
	return r.load.begun
}

// fullRate returns the runner's rate, or that of SetRate if it is higher.
func (r *Runner) fullRate() Rate {
	r.load.mu.Lock()
	defer r.load.mu.Unlock()
	if r.load.rate == nil {
		return r.Rate
	}
	return max(r.Rate, *r.load.rate)
}

// Begun returns the number of operations that the clients have begun.
func (r *Runner) Begun() int {
	r.load.mu.Lock()
	defer r.load.mu.Unlock()
	return r.load.begun
}

// beginLoad gives the first turns. ctx is that of the clients.
func (r *Runner) beginLoad(ctx context.Context) {
	r.load.mu.Lock()
	defer r.load.mu.Unlock()
	r.load.clients = ctx
	r.newPace()
}

// newPace replaces the pace. The caller holds the lock.
func (r *Runner) newPace() {
	l := &r.load
	now := clock.Now(l.clients)
	if l.pace != nil {
		l.pace.end()
	}
	if n := len(l.open); n > 0 {
		l.open[n-1].end(now)
	}
	p := &pace{}
	p.ctx, p.end = context.WithCancel(l.clients)
	l.pace = p
	// If the schedule sets the rate, the first operation is due after half of the time between two. So
	// 1/s for one second is one operation.
	perSecond, wait := r.Rate, time.Duration(0)
	if l.rate != nil {
		perSecond = *l.rate
		if perSecond == 0 {
			p.wait = func(ctx context.Context) bool { <-ctx.Done(); return false }
			return
		}
		wait = time.Duration(float64(time.Second) / float64(perSecond) / 2)
	}
	switch {
	case r.Loop == Open:
		open := &arrivals{began: now.Add(wait), rate: perSecond}
		l.open = append(l.open, open)
		p.wait = open.wait
	case perSecond > 0:
		pace := rate.NewLimiter(rate.Limit(perSecond), 1)
		if wait > 0 {
			pace.AllowN(time.Now().Add(-wait), 1)
		}
		p.wait = func(ctx context.Context) bool { return pace.Wait(ctx) == nil }
	default:
		p.wait = func(ctx context.Context) bool { return ctx.Err() == nil }
	}
}

// turn waits until a client may send an operation. It returns nil if ctx has ended.
func (r *Runner) turn(ctx context.Context) *pace {
	for ctx.Err() == nil {
		r.load.mu.Lock()
		p := r.load.pace
		r.load.mu.Unlock()
		if p.wait(p.ctx) {
			return p
		}
		if p.ctx.Err() == nil {
			return nil // the next turn would come after the deadline of ctx
		}
	}
	return nil
}

// begin counts the operation of a client that had its turn. If the rate has changed since, the
// client first waits for another turn. It returns false if ctx has ended.
func (r *Runner) begin(ctx context.Context, turn *pace) bool {
	for turn != nil && ctx.Err() == nil {
		r.load.mu.Lock()
		valid := turn == r.load.pace
		if valid {
			r.load.begun++
		}
		r.load.mu.Unlock()
		if valid {
			return true
		}
		turn = r.turn(ctx)
	}
	return false
}
