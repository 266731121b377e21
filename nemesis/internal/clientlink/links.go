// Package clientlink stands between clients and nodes, so that faults can cut or delay their links.
// It is a TCP proxy inside of schism: it works on every runtime, ends with schism, and does not
// touch what schism itself asks the nodes.
//
// A cut loses nothing. Like TCP, it delivers everything when it ends, even if the sender has given
// up by then.
package clientlink

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"schism/cluster"
	"schism/history"
)

// Links are the links between the clients of a run and its nodes. One end of each is
// history.Clients.
type Links struct {
	report func(cluster.Incident)
	life   context.Context
	end    context.CancelFunc

	mu      sync.Mutex
	proxies map[string]string // their addresses, by those of the nodes
	holds   []*Hold
	changed chan struct{}                 // closed and replaced when holds change
	calls   map[history.Process]time.Time // when each open operation began
}

// New returns whole links. report gets failures of the proxies themselves.
func New(report func(cluster.Incident)) *Links {
	l := &Links{report: report, proxies: make(map[string]string), changed: make(chan struct{}),
		calls: make(map[history.Process]time.Time)}
	l.life, l.end = context.WithCancel(context.Background())
	return l
}

// Close ends all proxies and their connections.
func (l *Links) Close() { l.end() }

// Hold is one fault of some links.
type Hold struct {
	of            *Links
	links         []cluster.Link
	delay, jitter time.Duration // a delay of 0 is a cut
	since         time.Time
	counts        Counts // guarded by of.mu
}

// Counts say what a Hold did to the clients. A message is the data of one read from a connection.
type Counts struct {
	Held   int // messages that it held up
	Passed int // those of them that have gone on
	Late   int // those that went on to a node after their client had hung up
	// Around is the number of operations that the nodes served although the links did not allow it.
	Around int
}

// Hold makes everything on the links arrive later by delay, give or take jitter. With a delay of 0,
// nothing arrives until Release.
func (l *Links) Hold(links []cluster.Link, delay, jitter time.Duration) *Hold {
	h := &Hold{of: l, links: links, delay: delay, jitter: jitter}
	l.change(func() { h.since, l.holds = time.Now(), append(l.holds, h) })
	return h
}

// Release ends the fault.
func (h *Hold) Release() {
	l := h.of
	l.change(func() { l.holds = slices.DeleteFunc(l.holds, func(other *Hold) bool { return other == h }) })
}

// Counts returns what the fault has done so far. shared is true if another one holds a link too.
func (h *Hold) Counts() (f Counts, shared bool) {
	h.of.mu.Lock()
	defer h.of.mu.Unlock()
	return h.counts, slices.ContainsFunc(h.of.holds, func(other *Hold) bool {
		return other != h && slices.ContainsFunc(h.links, other.has)
	})
}

func (h *Hold) has(link cluster.Link) bool { return slices.Contains(h.links, link) }

func (l *Links) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
	close(l.changed)
	l.changed = make(chan struct{})
}

// Note takes each event of the clients, to find those that go around the proxies. A dequeue proves
// nothing, because its client may have fetched the message earlier.
func (l *Links) Note(e history.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e.Kind == history.Invoke {
		l.calls[e.Process] = time.Now()
		return
	}
	began := l.calls[e.Process]
	delete(l.calls, e.Process)
	if !history.Served(e.Kind, e.Error) || e.F == history.Dequeue {
		return
	}
	for _, h := range l.holds {
		struck := h.has(requests(e.Node)) || h.has(answers(e.Node))
		if struck && began.After(h.since) && (h.delay == 0 || time.Since(began) < h.delay-h.jitter) {
			h.counts.Around++
		}
	}
}

func requests(node string) cluster.Link { return cluster.Link{From: history.Clients, To: node} }
func answers(node string) cluster.Link  { return cluster.Link{From: node, To: history.Clients} }

// message is something on its way over a link.
type message struct {
	data   []byte // empty: the end of the connection
	sent   time.Time
	spread float64 // its share of the jitter, from -1 to 1
	heldBy []*Hold
}

// send puts data on a link.
func (l *Links) send(link cluster.Link, data []byte) message {
	m := message{data: data, sent: time.Now(), spread: 2*rand.Float64() - 1}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, h := range l.holds {
		if h.has(link) && len(data) > 0 {
			h.counts.Held++
			m.heldBy = append(m.heldBy, h)
		}
	}
	return m
}

// await returns when a message may arrive, or the links are closed.
func (l *Links) await(link cluster.Link, m message) {
	for l.life.Err() == nil {
		left, changed := l.left(link, m)
		if left <= 0 {
			return
		}
		select {
		case <-time.After(left):
		case <-changed:
		case <-l.life.Done():
		}
	}
}

// left returns how long a message must still wait, unless the faults change.
func (l *Links) left(link cluster.Link, m message) (left time.Duration, changed <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, h := range l.holds {
		switch {
		case !h.has(link):
		case h.delay == 0:
			return math.MaxInt64, l.changed
		default:
			left += h.delay + time.Duration(m.spread*float64(h.jitter))
		}
	}
	return left - time.Since(m.sent), l.changed
}

// passed counts a message that has gone on.
func (l *Links) passed(m message, late bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, h := range m.heldBy {
		h.counts.Passed++
		if late {
			h.counts.Late++
		}
	}
}
