package process

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/cluster"
)

// detours finds out which nodes talk directly, by looking at the sockets of the nodes while a link
// has a fault. It forgets nothing: a node that knows another way can take it at any time.
type detours struct {
	cut, impaired atomic.Bool
	changed       chan struct{}

	mu      sync.Mutex
	sockets socketLister
	found   map[detour]string // the evidence
	blind   error             // why a scan was incomplete
}

// scanShare is the inverse of the share of one processor that the scans may take. They repeat as
// often as this allows, because a connection may last for one request only.
const scanShare = 25

// fault notes whether a kind of fault is in force.
func (d *detours) fault(kind *atomic.Bool, on bool) {
	kind.Store(on)
	select {
	case d.changed <- struct{}{}:
	default:
	}
}

// watchSockets looks at the sockets during faults of links, until ctx ends.
func (c *running) watchSockets(ctx context.Context) {
	d := &c.detours
	for {
		var next <-chan time.Time
		if d.cut.Load() || d.impaired.Load() {
			next = time.After(scanShare * c.scanSockets(true))
		}
		select {
		case <-ctx.Done():
			return
		case <-d.changed:
		case <-next:
		}
	}
}

// roots returns the nodes that run, by the ids of their first processes.
func (c *running) roots() map[int]string {
	roots := make(map[int]string)
	for name, n := range c.nodes {
		if p := n.current(); p != nil && !p.gone() {
			roots[p.pid()] = name
		}
	}
	return roots
}

// scanSockets adds the detours that the sockets show now, and returns its processor time. With
// onlyNew, it ends early if the nodes have opened no socket since the last scan.
func (c *running) scanSockets(onlyNew bool) time.Duration {
	roots := c.roots()
	d := &c.detours
	d.mu.Lock()
	defer d.mu.Unlock()
	sockets, cost, err := d.sockets.list(roots, onlyNew)
	if err != nil {
		d.blind = err
	}
	for way, evidence := range findDetours(sockets, c.spec.Nodes, c.targets) {
		if d.found[way] == "" {
			d.found[way] = evidence
		}
	}
	return cost
}

// Bypass implements cluster.Bypassable.
func (c *running) Bypass(links []cluster.Link, lasted time.Duration) (found bool, seen string) {
	c.scanSockets(false)
	d := &c.detours
	d.mu.Lock()
	defer d.mu.Unlock()
	if evidence := d.around(links); evidence != "" {
		return true, evidence
	}
	if lasted > 0 {
		if evidence := cmp.Or(c.strangers(links, lasted), c.unused(lasted)); evidence != "" {
			return true, evidence
		}
	}
	if d.blind != nil {
		return false, fmt.Sprintf("schism may miss direct connections between the nodes: %v", d.blind)
	}
	return false, ""
}

// around describes traffic that a fault of these links misses, or strikes by mistake.
func (d *detours) around(links []cluster.Link) string {
	const most = 2
	set := make(map[string]bool)
	for way, evidence := range d.found {
		if slices.Contains(links, way.link) != slices.Contains(links, way.via) {
			set[evidence] = true
		}
	}
	all := slices.Sorted(maps.Keys(set))
	if len(all) > most {
		all = append(all[:most], fmt.Sprintf("and %d more", len(all)-most))
	}
	return strings.Join(all, "; ")
}
