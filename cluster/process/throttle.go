package process

import (
	"sync"
	"time"
)

// throttle limits the rate of data. Data above the limit waits in the sender's buffers: nothing is
// lost.
type throttle struct {
	mu      sync.Mutex
	rate    int           // bytes per second; 0: no limit
	free    time.Time     // when the next bytes may pass
	changed chan struct{} // closed when the rate changes
}

func newThrottle() *throttle { return &throttle{changed: make(chan struct{})} }

// set changes the rate. Waiting senders continue at once, and ask again for the rest of their data.
func (t *throttle) set(rate int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.rate == rate {
		return
	}
	t.rate, t.free = rate, time.Time{}
	close(t.changed)
	t.changed = make(chan struct{})
}

// take waits until some of n bytes may pass, and returns how many. It returns 0 if done comes
// first.
func (t *throttle) take(done <-chan struct{}, n int) int {
	n, wait, changed := t.reserve(n)
	if wait <= 0 {
		return n
	}
	select {
	case <-time.After(wait):
	case <-changed:
	case <-done:
		return 0
	}
	return n
}

// reserve reserves at most what passes in a twentieth of a second, so that connections on the same
// link take turns.
func (t *throttle) reserve(n int) (m int, wait time.Duration, changed <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.rate == 0 {
		return n, 0, nil
	}
	now := time.Now()
	if t.free.Before(now) {
		t.free = now
	}
	wait = t.free.Sub(now)
	m = min(n, max(t.rate/20, 1))
	t.free = t.free.Add(time.Duration(m) * time.Second / time.Duration(t.rate))
	return m, wait, t.changed
}
