package workload

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// How often a spare is replaced while clients of its node are late. Their answers mostly come when
// the fault ends, and until then most new clients would only wait too.
const (
	startEvery   = time.Second
	rarestStarts = 4 * time.Second
	startShare   = 20 // the gap between two starts is this many times as long as a start
)

// pool has the spares of one node.
type pool struct {
	dial func() Client
	took atomic.Int64 // the nanoseconds that the last spare needed to start

	mu      sync.Mutex
	wanted  int           // how many to keep ready
	filled  bool          // the spares have started; until then, clients start by themselves
	clients int           // of the node; no more spares than this are late
	ready   []*spare      // connecting or connected, the next one first
	late    []*spare      // waiting for a late answer, the oldest first
	takers  int           // calls of take that have not returned
	next    time.Time     // no spare starts before this while some are late
	changed chan struct{} // closed and replaced when a client has come back, or is no longer late
	resumes sync.WaitGroup
}

// spare is a client that is getting ready, or has done so.
type spare struct {
	Spared
	giveUp context.CancelFunc
	done   chan struct{}
}

// newSpare lets a client get ready.
func newSpare(c Spared, getReady func(context.Context)) *spare {
	ctx, cancel := context.WithCancel(context.Background())
	one := &spare{Spared: c, giveUp: cancel, done: make(chan struct{})}
	go func() {
		defer close(one.done)
		defer cancel()
		getReady(ctx)
	}()
	return one
}

// count adds a client of the node.
func (p *pool) count(c Spared) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r, ok := c.(Resumer); p.clients == 0 || !ok || !r.SharesSpares() {
		p.wanted += c.Spares()
	}
	p.clients++
}

// fill starts the first spares, and returns them.
func (p *pool) fill() []*spare {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.filled = true
	p.refill()
	return slices.Clone(p.ready)
}

// refill starts the spares that are missing and due. The caller holds the lock.
func (p *pool) refill() {
	for len(p.ready) < p.wanted {
		if len(p.late) > 0 {
			if time.Now().Before(p.next) {
				return
			}
			p.next = time.Now().Add(p.gap() / time.Duration(p.wanted))
		}
		c := p.dial().(Spared)
		p.ready = append(p.ready, newSpare(c, func(ctx context.Context) {
			began := time.Now()
			c.Open(ctx)
			p.took.Store(int64(time.Since(began)))
		}))
	}
}

// gap returns the time until the next start. Once each new program only pushes a late one out, slow
// starts come less often. Otherwise they would keep a busy machine busy: they cause time-outs, and
// each time-out causes a start.
func (p *pool) gap() time.Duration {
	if len(p.late) < p.clients {
		return startEvery
	}
	return min(max(startShare*time.Duration(p.took.Load()), startEvery), rarestStarts)
}

// take returns the next spare. If there is none, it waits as long as a late one may come back for
// this caller. nil: the caller must start anew.
func (p *pool) take(ctx context.Context) *spare {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.takers++
	defer func() { p.takers-- }()
	for p.filled && ctx.Err() == nil {
		if p.refill(); len(p.ready) > 0 {
			one := p.ready[0]
			p.ready = p.ready[1:]
			p.refill()
			return one
		}
		if len(p.late) < p.takers {
			break
		}
		changed, due := p.changed, time.After(time.Until(p.next))
		p.mu.Unlock()
		select {
		case <-changed:
		case <-due:
		case <-ctx.Done():
		}
		p.mu.Lock()
	}
	return nil
}

// put keeps a client that can go on, now or after its late answer. It closes any other.
func (p *pool) put(c Spared) {
	r, ok := c.(Resumer)
	if !ok || r.Spent() && !r.Late() {
		c.Close()
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !r.Late() {
		p.comeBack(r)
		return
	}
	one := newSpare(r, r.Resume)
	if p.late = append(p.late, one); len(p.late) > p.clients {
		p.late[0].giveUp()
		p.late = p.late[1:]
	}
	p.resumes.Go(func() {
		<-one.done
		spent := one.Spent()
		if spent {
			one.Close()
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.late = slices.DeleteFunc(p.late, func(other *spare) bool { return other == one })
		if spent {
			p.wake()
		} else {
			p.comeBack(r)
		}
	})
}

// comeBack makes a client the next spare. The caller holds the lock.
func (p *pool) comeBack(c Spared) {
	p.ready = slices.Insert(p.ready, 0, newSpare(c, func(context.Context) {})) // its taker opens it
	p.wake()
}

// wake lets the takers look again. The caller holds the lock.
func (p *pool) wake() {
	close(p.changed)
	p.changed = make(chan struct{})
}

// close ends all spares.
func (p *pool) close() {
	p.mu.Lock()
	for _, one := range p.late {
		one.giveUp()
	}
	p.mu.Unlock()
	p.resumes.Wait()
	for _, one := range p.ready {
		one.giveUp()
		<-one.done
		one.Close()
	}
	p.ready = nil
}
