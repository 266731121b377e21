package process

import (
	"bytes"
	"math/rand/v2"
	"sync"
	"time"
)

// lag is the delay of one direction between two nodes.
type lag struct {
	mu         sync.Mutex
	by, jitter time.Duration
	changed    chan struct{} // closed when the delay changes
}

func newLag() *lag { return &lag{changed: make(chan struct{})} }

// set changes the delay. What is on its way arrives at once.
func (l *lag) set(by, jitter time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.by == by && l.jitter == jitter {
		return
	}
	l.by, l.jitter = by, jitter
	close(l.changed)
	l.changed = make(chan struct{})
}

// wait returns how long data that is sent now is on its way, unless changed is closed before.
func (l *lag) wait() (by time.Duration, changed <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	by = l.by
	if l.jitter > 0 {
		by += time.Duration(rand.Int64N(2*int64(l.jitter)+1)) - l.jitter
	}
	return by, l.changed
}

// lineLength limits how many parcels of a connection are on their way. Each has at most bufferSize
// bytes.
const lineLength = 512

// line is the way of a connection over a link with a delay. It delivers data, and the end of the
// connection, in the order in which they were sent.
type line struct {
	parcels chan parcel
	done    chan struct{} // closed when nothing more is delivered
}

type parcel struct {
	data    []byte
	due     time.Time
	changed <-chan struct{}
	deliver func([]byte) bool // returns false if the connection is over
}

func newLine(over <-chan struct{}) *line {
	l := &line{parcels: make(chan parcel, lineLength), done: make(chan struct{})}
	go func() {
		defer close(l.done)
		for p := range l.parcels {
			select {
			case <-time.After(time.Until(p.due)):
			case <-p.changed:
			case <-over:
			}
			if !p.deliver(p.data) {
				return
			}
		}
	}()
	return l
}

// put returns false if the connection is over.
func (l *line) put(p parcel) bool {
	select {
	case l.parcels <- p:
		return true
	case <-l.done:
		return false
	}
}

// end returns when everything has been delivered.
func (l *line) end() {
	close(l.parcels)
	<-l.done
}

// pass delivers b after the delay of the link. Once a connection had a delay, all of its data go
// through the line, so that nothing overtakes. It returns false if the connection is over.
func (p *pipe) pass(b []byte, deliver func([]byte) bool) bool {
	wait, changed := p.gate.lag.wait()
	if p.line == nil {
		if wait == 0 {
			return deliver(b)
		}
		p.line = newLine(p.done)
	}
	return p.line.put(parcel{bytes.Clone(b), time.Now().Add(wait), changed, deliver})
}
