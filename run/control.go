package run

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
	"schism/nemesis"
	"schism/systems"
)

// listeners receive the announcements of all nodes during a run.
type listeners struct {
	target systems.Controllable
	heard  func(history.Announcement)

	mu     sync.Mutex
	open   map[string]bool
	opened chan struct{} // closed and replaced when a stream opens or breaks
}

// relisten is the delay before a broken stream is opened again.
const relisten = 20 * time.Millisecond

// listen reads the announcement stream of a node until ctx ends.
func (l *listeners) listen(ctx context.Context, node cluster.Node) {
	for ok := true; ok; ok = wait.For(ctx, relisten) {
		// The stream breaks when the node goes down. The next one belongs to the restarted node.
		_ = l.target.Announcements(ctx, node, func() { l.set(node.Name, true) }, l.heard)
		l.set(node.Name, false)
	}
}

func (l *listeners) set(node string, open bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open[node] = open
	close(l.opened)
	l.opened = make(chan struct{})
}

// await waits until the announcement stream of the node is open, so that no announcement is missed.
func (l *listeners) await(ctx context.Context, node string) error {
	for {
		l.mu.Lock()
		open, opened := l.open[node], l.opened
		l.mu.Unlock()
		if open {
			return nil
		}
		select {
		case <-opened:
		case <-ctx.Done():
			return fmt.Errorf("cannot receive the announcements of %s", node)
		}
	}
}

// heardControl waits for the announcement stream of a node before it arms a failpoint there.
type heardControl struct {
	nemesis.Control
	listeners *listeners
}

// Arm waits for the announcement stream of the node, and then arms the failpoint.
func (c heardControl) Arm(ctx context.Context, node string, t nemesis.Trap) error {
	if err := c.listeners.await(ctx, node); err != nil {
		return err
	}
	return c.Control.Arm(ctx, node, t)
}

// openControl gives the nemesis access to the control ports of the nodes, if they have any, and
// records the announcements. The returned function stops the listeners.
func (r *run) openControl(ctx context.Context, e *nemesis.Env) (stop func() error) {
	target, ok := r.s.Cluster.Options.(systems.Controllable)
	if !ok || !target.Controlled() {
		return func() error { return nil }
	}
	var recording error // set by the listeners; complete once they have stopped
	var mu sync.Mutex
	e.Board = new(nemesis.Board)
	heard := func(a history.Announcement) {
		r.log.Event("▌   %s reached failpoint %s, action %s", a.Node, a.Failpoint, a.Action)
		_, err := r.journal.recorder.Load().Record(history.Event{
			Process: history.Nemesis, Kind: history.Info, F: history.Announced, Node: a.Node, Value: history.Encode(a),
		})
		mu.Lock()
		recording = errors.Join(recording, err)
		mu.Unlock()
		e.Board.Post(a)
	}
	l := &listeners{target: target, heard: heard, open: make(map[string]bool), opened: make(chan struct{})}
	e.Control = heardControl{target.Within(r.cluster), l}
	r.journal.board.Store(e.Board)
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var streams sync.WaitGroup
	for _, node := range r.cluster.Nodes() {
		streams.Go(func() { l.listen(ctx, r.node(node)) })
	}
	return func() error {
		cancel()
		streams.Wait()
		r.journal.board.Store(nil)
		return recording
	}
}
