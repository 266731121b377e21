package run

import (
	"sync"

	"schism/cluster"
	"schism/history"
	"schism/run/internal/health"
)

// exitedNodes are the nodes that exited by themselves, and the causes.
type exitedNodes struct {
	mu     sync.Mutex
	nodes  map[string]bool
	causes history.Causes
	other  bool // there was an incident other than a cluster that is not ready at the end

	begun   bool            // the history has begun
	early   []history.Event // the exits before that
	crashed bool            // one of them was a crash
}

// keepEarly reports whether an incident comes before the history, and keeps it if it is an exit. It
// drops other incidents, because one that matters makes the set-up fail anyway.
func (n *exitedNodes) keepEarly(e history.Event, exit history.Exit) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.begun && e.F == history.Exited {
		n.early, n.crashed = append(n.early, e), n.crashed || exit.Crashed()
	}
	return !n.begun
}

// takeEarly returns the exits before the history, which begins now.
func (n *exitedNodes) takeEarly() []history.Event {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.begun = true
	return n.early
}

func (n *exitedNodes) crashedEarly() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.crashed
}

// add adds an incident, and reports whether it is the first one with its cause.
func (n *exitedNodes) add(i cluster.Incident, e history.Event) (first bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if i.Kind == cluster.Exited {
		if n.nodes == nil {
			n.nodes = make(map[string]bool)
		}
		n.nodes[i.Node] = true
	}
	n.other = n.other || i.Kind != health.NotReady && i.Kind != history.NoService
	return n.causes.Add(e)
}

func (n *exitedNodes) disturbed() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.other
}

func (n *exitedNodes) has(node string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.nodes[node]
}
