package final

import (
	"sync"

	"schism/workload"
)

// connections are the clients that the readers share. A node may accept no more of them than it has
// had in a workload.
type connections struct {
	dial func(node string) workload.Client
	most int // of each node

	mu    sync.Mutex
	idle  map[string][]workload.Client
	taken map[string]chan struct{}
}

func newConnections(dial func(string) workload.Client, most int) *connections {
	return &connections{dial: dial, most: most, idle: make(map[string][]workload.Client),
		taken: make(map[string]chan struct{})}
}

// take waits for a client of a node. A single reader always gets the same one, until it hangs up.
func (c *connections) take(node string) workload.Client {
	c.mu.Lock()
	if c.taken[node] == nil {
		c.taken[node] = make(chan struct{}, c.most)
	}
	taken := c.taken[node]
	c.mu.Unlock()
	taken <- struct{}{} // each read has a time-out, so this ends
	c.mu.Lock()
	defer c.mu.Unlock()
	idle := c.idle[node]
	if len(idle) == 0 {
		return c.dial(node)
	}
	c.idle[node] = idle[1:]
	return idle[0]
}

// giveBack frees a client for the next read, or closes it.
func (c *connections) giveBack(node string, client workload.Client, hangUp bool) {
	if hangUp {
		client.Close()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !hangUp {
		c.idle[node] = append(c.idle[node], client)
	}
	<-c.taken[node]
}

// close closes the clients that no reader has.
func (c *connections) close() {
	c.mu.Lock()
	idle := c.idle
	c.idle = make(map[string][]workload.Client)
	c.mu.Unlock()
	for _, clients := range idle {
		for _, client := range clients {
			client.Close()
		}
	}
}
