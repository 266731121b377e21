package failpoint

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// ErrInjected is the error that a failpoint with the action Fail returns.
var ErrInjected = errors.New("injected by a failpoint")

// Set contains the failpoints of one node. In a nil Set, none is armed. A Set is safe for
// concurrent use.
type Set struct {
	node string
	die  func() // does not return

	armed atomic.Int32 // number of armed failpoints; while it is 0, a passage costs only one load

	mu      sync.Mutex
	peers   []string
	points  map[Name]*point
	noted   map[string]Passage // by key: the first entry on it after a failpoint was armed for it
	streams map[*Stream]bool
	closed  bool
	dying   bool // a crash has been triggered
}

// point is the state of one failpoint. The fields after arm belong to the present arming.
type point struct {
	arm      *Arm // nil: not armed
	passed   map[string]int
	fired    int
	held     int
	limits   map[string]uint64 // by held peer: the index up to which entries may pass
	released chan struct{}     // closed by disarming
}

// New creates the failpoints of a node without peers.
func New(node string) *Set {
	s := &Set{node: node, die: kill, points: map[Name]*point{}, noted: map[string]Passage{}, streams: map[*Stream]bool{}}
	for _, k := range table() {
		s.points[k.name] = &point{}
	}
	return s
}

// SetPeers sets the names of the other nodes.
func (s *Set) SetPeers(names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.peers = names
}

// kill ends this process so abruptly that nothing can flush or close anything.
func kill() {
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Kill() // if it fails, os.Exit below has the same effect except for the status
		time.Sleep(time.Second)
	}
	os.Exit(137)
}

// Arm arms a failpoint. If it is already armed, Arm disarms it first.
func (s *Set) Arm(name Name, arm Arm) error {
	k, err := kindOf(name)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := arm.check(k, s.peers); err != nil {
		return err
	}
	arm.Hit = max(arm.Hit, 1)
	if s.closed {
		return errors.New("the node is stopping")
	}
	s.disarm(name)
	delete(s.noted, arm.Key)
	*s.points[name] = point{arm: &arm, passed: map[string]int{}, limits: map[string]uint64{},
		released: make(chan struct{})}
	s.armed.Add(1)
	return nil
}

// Disarm disarms a failpoint and releases everything that it holds.
func (s *Set) Disarm(name Name) error {
	if _, err := kindOf(name); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.disarm(name)
	return nil
}

// DisarmAll disarms all failpoints.
func (s *Set) DisarmAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.points {
		s.disarm(name)
	}
}

// Close disarms all failpoints for good, and ends the streams.
func (s *Set) Close() {
	s.DisarmAll()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for stream := range s.streams {
		s.end(stream)
	}
}

func (s *Set) disarm(name Name) {
	p := s.points[name]
	if p.arm == nil {
		return
	}
	p.arm, p.limits, p.held = nil, nil, 0
	close(p.released)
	s.armed.Add(-1)
}

// States returns the states of all failpoints, in the order of the table.
func (s *Set) States() []State {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []State
	for _, k := range table() {
		p := s.points[k.name]
		state := State{Name: k.name, Armed: p.arm, Fired: p.fired, Held: p.held + len(p.limits)}
		for _, n := range p.passed {
			state.Passed += n
		}
		all = append(all, state)
	}
	return all
}

// Any reports whether a failpoint is armed. Only then must the caller collect the data about a
// passage.
func (s *Set) Any() bool { return s != nil && s.armed.Load() > 0 }

// Note registers an entry that is about to be written to disk. An acknowledgement contains an index
// but no key. So this is how a failpoint that is armed for a key knows which acknowledgement to
// hold.
func (s *Set) Note(concerns func(key string) (Passage, bool)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.points {
		if p.arm == nil || p.arm.Key == "" {
			continue
		}
		if _, known := s.noted[p.arm.Key]; known {
			continue
		}
		if passage, ok := concerns(p.arm.Key); ok {
			s.noted[p.arm.Key] = passage
		}
	}
}

// Noted returns the first entry on the key that was registered after a failpoint was armed for the
// key.
func (s *Set) Noted(key string) (Passage, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, ok := s.noted[key]
	return p, ok
}

// Concerns reports whether a passage concerns the key, and describes the passage. With "", every
// key matches.
type Concerns func(key string) (Passage, bool)

// Begin passes a failpoint without waiting. If held is not nil, the caller must not continue before
// held is closed. An error means that the step fails. Begin does not return if the failpoint
// crashes the node.
func (s *Set) Begin(name Name, concerns Concerns) (held <-chan struct{}, err error) {
	if !s.Any() {
		return nil, nil
	}
	s.stopIfDying()
	arm, p, a := s.match(name, "", concerns)
	if p == nil {
		return nil, nil
	}
	s.announce(a)
	switch arm.Action {
	case Crash:
		s.die()
	case Fail:
		return nil, fmt.Errorf("%s: %w", name, ErrInjected)
	}
	return s.hold(p, arm), nil
}

// Pass passes a failpoint, and waits while the failpoint holds the caller.
func (s *Set) Pass(name Name, concerns Concerns) error {
	held, err := s.Begin(name, concerns)
	if held != nil {
		<-held
	}
	return err
}

// match counts a passage. p is nil if the failpoint does not act on it.
func (s *Set) match(name Name, peer string, concerns Concerns) (arm Arm, p *point, a Announcement) {
	now := s.armOf(name)
	if now == nil || now.Peer != "" && now.Peer != peer {
		return
	}
	passage, ok := concerns(now.Key) // may ask the node, so it must not run under the lock
	if !ok || now.Index > 0 && passage.Index <= now.Index {
		return
	}
	path := ""
	if now.Action == Hold {
		path = peer
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p = s.points[name]
	if p.arm != now { // armed again or disarmed in the meantime
		return Arm{}, nil, a
	}
	p.passed[path]++
	hit := p.passed[path]
	if hit < now.Hit || hit > now.Hit && !now.Every {
		return Arm{}, nil, a
	}
	p.fired++
	s.dying = now.Action == Crash
	return *now, p, Announcement{
		Failpoint: name, Node: s.node, Action: now.Action, Key: passage.Key, Index: passage.Index, Term: passage.Term,
		Peer: peer, Durable: passage.Durable, Hit: hit,
	}
}

// stopIfDying blocks forever after a crash has been triggered. The announcement of a crash takes a
// moment. During that time, no other path may do what the crash must prevent, such as process the
// acknowledgement of another peer.
func (s *Set) stopIfDying() {
	s.mu.Lock()
	dying := s.dying
	s.mu.Unlock()
	if dying {
		select {}
	}
}

func (s *Set) armOf(name Name) *Arm {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.points[name].arm
}

// hold returns a channel that is closed when the sleep is over or the failpoint is disarmed.
func (s *Set) hold(p *point, arm Arm) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.arm == nil {
		return nil
	}
	p.held++
	if arm.Action == Hold {
		return p.released
	}
	awake := make(chan struct{})
	armed, released := p.arm, p.released
	go func() {
		defer close(awake)
		select {
		case <-time.After(time.Duration(arm.For)):
		case <-released:
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if p.arm == armed {
			p.held--
		}
	}()
	return awake
}
