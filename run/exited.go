package run

import (
	"sync"

	"schism/cluster"
	"schism/history"
	"schism/run/internal/final"
)

// exitedNodes are the nodes that exited by themselves since the history began, and the causes.
type exitedNodes struct {
	mu     sync.Mutex
	nodes  map[string]bool
	causes history.Causes
	other  bool // there was an incident other than a cluster that is not ready at the end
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
	n.other = n.other || i.Kind != final.NotReady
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
