package process

import (
	"context"
	"fmt"
	"sync"
	"time"

	"schism/cluster"
	"schism/cluster/wallclock"
)

// clock is the wall clock of a node, over all its restarts.
type clock struct {
	mu     sync.Mutex // held while the clock is read or set, because that stops processes for a moment
	clocks wallclock.Clocks
	family wallclock.Family
	stop   chan struct{} // ends the polling; nil: the clock is right
}

// SetWallClock implements cluster.WallClocks.
func (c *running) SetWallClock(_ context.Context, node string, s cluster.ClockShift) error {
	n, err := c.open(node)
	if err == nil {
		err = n.setClock(s)
	}
	if err != nil {
		return fmt.Errorf("wall clock of node %s: %w", node, err)
	}
	return nil
}

// ReadWallClock implements cluster.WallClocks.
func (c *running) ReadWallClock(_ context.Context, node string) ([]cluster.ClockReading, error) {
	n, err := c.open(node)
	if err != nil {
		return nil, err
	}
	n.clock.mu.Lock()
	defer n.clock.mu.Unlock()
	n.clock.clocks.List = n.processes
	seen, err := n.clock.clocks.Read()
	if err != nil {
		return nil, fmt.Errorf("wall clock of node %s: %w", node, err)
	}
	return seen, nil
}

// processes lists the processes of the node.
func (n *node) processes() ([]int, error) {
	p := n.current()
	if p == nil || p.gone() {
		return nil, nil
	}
	if n.clock.family.Root != p.pid() {
		n.clock.family = wallclock.Family{Root: p.pid()}
	}
	return n.clock.family.List()
}

func (n *node) setClock(s cluster.ClockShift) error {
	k := &n.clock
	k.mu.Lock()
	defer k.mu.Unlock()
	k.clocks.List = n.processes
	if k.stop != nil {
		close(k.stop)
		k.stop = nil
	}
	if s != (cluster.ClockShift{}) {
		k.stop = make(chan struct{})
		go n.keepClock(k.stop)
	}
	return k.clocks.Set(s)
}

// keepClock also changes the clocks of processes that start later.
func (n *node) keepClock(stop <-chan struct{}) {
	for poll := time.Tick(wallclock.Poll); ; {
		select {
		case <-stop:
			return
		case <-poll:
		}
		n.clock.mu.Lock()
		_ = n.clock.clocks.Keep() // the next one tries again, and ReadWallClock shows what is missing
		lapsed := n.clock.clocks.Lapsed()
		n.clock.mu.Unlock()
		if lapsed {
			n.cluster.spec.Report(cluster.Incident{Node: n.name, Kind: cluster.DeadMan, What: wallclock.WasRight})
		}
	}
}
