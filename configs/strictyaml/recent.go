package strictyaml

import (
	"sync"

	"gopkg.in/yaml.v3"
)

// trees has the nodes of texts that were parsed lately. A hunt reads one file with nearly the same
// assignments many times for each run, and a copy costs far less than the parser.
type trees struct {
	mu    sync.Mutex
	nodes map[string]*yaml.Node
	bytes int // of the texts
}

var recentFiles, recentValues trees

// parse returns the node that read returns for a text, or a copy of an earlier one. A text with a
// mistake is read each time, so that read can report it.
func (t *trees) parse(text string, read func() (n *yaml.Node, ok bool)) *yaml.Node {
	const mostBytes = 64 << 10
	t.mu.Lock()
	n := t.nodes[text]
	t.mu.Unlock()
	if n != nil {
		return clone(n)
	}
	n, ok := read()
	if !ok || len(text) > mostBytes/4 {
		return n
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.bytes += len(text); t.nodes == nil || t.bytes > mostBytes {
		t.nodes, t.bytes = make(map[string]*yaml.Node), len(text)
	}
	t.nodes[text] = clone(n)
	return n
}

// clone copies a node with all below it. Aliases keep their old targets: documents refuse them.
func clone(n *yaml.Node) *yaml.Node {
	c := *n
	if n.Content != nil {
		c.Content = make([]*yaml.Node, len(n.Content))
		for i, child := range n.Content {
			c.Content[i] = clone(child)
		}
	}
	return &c
}
