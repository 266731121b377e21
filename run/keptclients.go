package run

import (
	"sync"

	"schism/nemesis"
	"schism/workload"
)

// keptClients holds the named connections of the schedule between their operations.
type keptClients struct{ byName sync.Map }

type keptClient struct {
	workload.Client
	node string
}

// take returns the connection that a question names, or nil if that is in use, closed, or goes to
// another node.
func (k *keptClients) take(q nemesis.Question) workload.Client {
	kept, ok := k.byName.LoadAndDelete(q.Connection)
	if !ok {
		return nil
	}
	c := kept.(keptClient)
	if c.node != q.Node {
		c.Close()
		return nil
	}
	return c.Client
}

func (k *keptClients) keep(q nemesis.Question, c workload.Client) {
	if other, ok := k.byName.Swap(q.Connection, keptClient{c, q.Node}); ok {
		other.(keptClient).Close()
	}
}

// close must come after the last operation.
func (k *keptClients) close() {
	for _, kept := range k.byName.Range {
		kept.(keptClient).Close()
	}
}
