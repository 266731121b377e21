package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"schism/history"
	"schism/internal/nodeset"
)

// namedOperations holds all named operations that the schedule has sent.
type namedOperations struct {
	mu   sync.Mutex
	last map[string]Question // by name
	done map[string]bool     // those that have their answer
}

func (a *namedOperations) add(q Question) {
	if q.Name == "" {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.last == nil {
		a.last, a.done = make(map[string]Question), make(map[string]bool)
	}
	a.last[q.Name], a.done[q.Name] = q, false
}

func (a *namedOperations) answer(q Question) {
	if q.Name == "" {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.done[q.Name] = true
}

func (a *namedOperations) isAnswered(name string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.done[name]
}

func (a *namedOperations) find(name string) (Question, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	q, ok := a.last[name]
	if !ok {
		return q, fmt.Errorf("%s has not been sent yet", name)
	}
	return q, nil
}

func (q Question) wrote(e LogEntry) bool { return history.Text(e.Value) == history.Text(q.Value) }

// indexOf returns the position of an operation's entry in a node's log.
func (e *Env) indexOf(ctx context.Context, node, name string) (uint64, error) {
	q, err := e.operations.find(name)
	if err != nil {
		return 0, err
	}
	entries, err := e.Control.Durable(ctx, node, q.Key)
	if err != nil {
		return 0, err
	}
	if i := slices.IndexFunc(entries, q.wrote); i >= 0 {
		return entries[i].Index, nil
	}
	return 0, fmt.Errorf("%s holds no entry of %s", node, name)
}

// holders returns the nodes that have the entry of an operation on their disks. For a living node,
// its log shows this. For a node that is down, the last announcement about the key does: the node
// sent it just before it went down.
func (e *Env) holders(ctx context.Context, name string) (history.Holders, error) {
	h := history.Holders{Name: name, Nodes: []string{}}
	q, err := e.operations.find(name)
	if err != nil {
		return h, err
	}
	nodes := e.Cluster.Nodes()
	holds := make([]bool, len(nodes))
	err = nodeset.Each(nodes, func(node string) error {
		i := slices.Index(nodes, node)
		up, err := e.running(ctx, node)
		if err != nil {
			return err
		}
		if !up {
			holds[i] = e.heldAtLast(node, q.Key)
			return nil
		}
		entries, err := e.Control.Durable(ctx, node, q.Key)
		holds[i] = slices.ContainsFunc(entries, q.wrote)
		return err
	})
	for i, node := range nodes {
		if holds[i] {
			h.Nodes = append(h.Nodes, node)
		}
	}
	return h, err
}

func (e *Env) heldAtLast(node, key string) bool {
	told := e.Board.since(0, func(a history.Announcement) bool { return a.Node == node && a.Key == key })
	if len(told) == 0 {
		return false
	}
	last := told[len(told)-1]
	return last.Index > 0 && last.Durable // without an index the announcement was not about an entry
}

// count checks whether exactly c.count nodes hold an operation's entry, and if so, records which
// ones.
func (n *Nemesis) count(ctx context.Context, c Condition) (seen string, holds bool, err error) {
	h, err := n.Env.holders(ctx, c.name)
	if err != nil {
		return err.Error(), false, nil
	}
	seen = fmt.Sprintf("held by %d nodes: %s", len(h.Nodes), strings.Join(h.Nodes, " "))
	if len(h.Nodes) != c.count {
		return seen, false, nil
	}
	_, err = n.Recorder.Record(history.Event{
		Process: history.Nemesis, Kind: history.Info, F: history.HoldersCounted, Value: history.Encode(h),
	})
	return seen, true, err
}
