package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/configs/strictyaml"
)

// trap waits for a call to the disk of a node. A disk has only one at a time.
type trap struct {
	e     *Env
	disks cluster.DiskCalls
	node  string
}

func (e *Env) setTrap(ctx context.Context, node string, what cluster.DiskTrap) (*trap, error) {
	disks, ok := e.Cluster.(cluster.DiskCalls)
	if !ok {
		return nil, errors.New("this runtime cannot hold calls to disks, or make them fail")
	}
	if _, taken := e.trapped.LoadOrStore(node, true); taken {
		return nil, fmt.Errorf("another step is waiting for a call of %s", node)
	}
	t := &trap{e, disks, node}
	if err := disks.TrapDiskCall(ctx, node, what); err != nil {
		return nil, errors.Join(err, t.close(ctx))
	}
	return t, nil
}

func (t *trap) caught(ctx context.Context) (cluster.DiskCall, error) {
	return t.disks.HeldDiskCall(ctx, t.node)
}

// close lets the calls go on, even if the run has ended.
func (t *trap) close(ctx context.Context) error {
	ctx, cancel := forUndo(ctx)
	defer cancel()
	defer t.e.trapped.Delete(t.node)
	return t.disks.TrapDiskCall(ctx, t.node, cluster.DiskTrap{})
}

// callBound is how long the proof of a fault waits for the first call that falls into its traps.
const callBound = 5 * time.Second

// trappedCalls is the common part of the strikes that make calls fail or hang.
type trappedCalls struct {
	victims
	what    cluster.DiskTrap
	holding *trap // of the step before, which holds the first call that is to be struck; may be nil

	mu     sync.Mutex
	traps  []*trap
	caught map[string]cluster.DiskCall // by node, as far as the disks have reported it
}

// aim chooses the nodes. With held, it takes over the call for which the step before has waited.
func (s *trappedCalls) aim(ctx context.Context, pick *Picker, at Group, what cluster.DiskTrap, held bool) (err error) {
	s.victims, err = pick.victims(ctx, at)
	s.what, s.caught = what, make(map[string]cluster.DiskCall)
	if w := pick.moment; held && w.came() && w.moment.call() != "" && slices.Contains(s.nodes, w.node) {
		s.what.Call, s.what.Files, s.what.Skip, s.holding = w.moment.call(), w.moment.Files, 0, w.takeTrap()
	}
	return err
}

func (s *trappedCalls) Before(context.Context, *Env) error { return nil }

// set sets the traps. One that holds a call is replaced: to close it would let the call pass.
func (s *trappedCalls) set(ctx context.Context, e *Env) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holding != nil {
		s.traps = append(s.traps, s.holding)
	}
	for _, node := range s.nodes {
		if t := s.holding; t != nil && t.node == node {
			if err := t.disks.TrapDiskCall(ctx, node, s.what); err != nil {
				return err
			}
			continue
		}
		t, err := e.setTrap(ctx, node, s.what)
		if err != nil {
			return err
		}
		s.traps = append(s.traps, t)
	}
	return nil
}

// struck asks the disks, and returns the nodes at which a call has fallen into the trap. With last,
// it then ends the traps.
func (s *trappedCalls) struck(ctx context.Context, last bool) (nodes []string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.traps {
		call, failure := t.caught(ctx)
		if err = errors.Join(err, failure); call.Failed > 0 || s.what.Hang && call.Name != "" {
			s.caught[t.node] = call
		}
		if last {
			err = errors.Join(err, t.close(ctx))
		}
	}
	if last {
		s.traps = nil
	}
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n string) bool { return s.caught[n].Name == "" }), err
}

// Bites waits until one of the nodes has made the call.
func (s *trappedCalls) Bites(ctx context.Context, _ *Env) (bool, string, error) {
	for began := clock.Now(ctx); clock.Since(ctx, began) < callBound && ctx.Err() == nil; clock.Sleep(ctx, gonePoll) {
		if nodes, err := s.struck(ctx, false); err != nil || len(nodes) > 0 {
			return err == nil, s.report(), err
		}
	}
	return false, fmt.Sprintf("%s made no such %s", strings.Join(s.nodes, ", "), s.what.Call), nil
}

// met returns the file of each call that has fallen into a trap, or its new name in a rename.
func (s *trappedCalls) met() (files []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, node := range s.nodes {
		if call, ok := s.caught[node]; ok {
			files = append(files, strictyaml.Mask(cmp.Or(call.To, call.File)))
		}
	}
	return files
}

// report says what each node has felt.
func (s *trappedCalls) report() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var words []string
	for _, node := range s.nodes {
		switch call := s.caught[node]; {
		case call.Name == "":
			words = append(words, node+" made no such call")
		case s.what.Hang:
			words = append(words, fmt.Sprintf("%s got no answer to the %s", node, call))
		default:
			words = append(words, fmt.Sprintf("%s got %s, from the %s", node, count(call.Failed, "I/O error"), call))
		}
	}
	return strings.Join(words, "; ")
}
