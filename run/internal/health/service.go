package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"schism/history"
)

// kind is a kind of operations that a node may serve.
type kind string

const (
	reads  kind = "reads"
	writes kind = "writes"
)

func kindOf(f string, value history.Value) kind {
	if history.IsWrite(f, value) {
		return writes
	}
	return reads
}

// Service notes which nodes serve clients, before the first fault and after the last one. A system
// owes only what it has shown that it can do. The zero value is ready to use.
type Service struct {
	// Direct is true if clients never retry, so each operation begins at the node of its invocation.
	Direct bool
	// Unconditional is true if clients send plain writes.
	Unconditional bool

	mu      sync.Mutex
	calls   map[history.Process]history.Event // the invocations that have no completion yet
	kinds   map[kind]*served
	faulted bool
	fault   time.Duration         // time of the last event of a fault
	changed time.Duration         // the same, without steps that did not strike
	latest  time.Duration         // time of the last event of a client
	newest  time.Duration         // when the newest write was sent that has succeeded
	active  map[int]time.Duration // when each fault struck, by its ID
	longest time.Duration         // how long the longest fault lasted
	harmed  bool                  // a fault may have left damage behind
	away    map[string]bool       // the nodes that a fault has stopped or cut off since they joined
	stored  map[string]bool       // the keys with an acknowledged write
	sent    map[string]int        // how many writes each key may have had
	emptied bool                  // a dequeue has found a queue empty
	// writers has the fastest write of each node that was sent after the last event of a fault.
	writers map[string]time.Duration
	turns   writerTurns
	awaits  bool          // a step waits for a member to recover
	behind  time.Duration // for how long after the last fault such a step has seen that member missing
}

// served records how the nodes have served one kind of operation.
type served struct {
	last  map[string]time.Duration // when each node last succeeded
	now   map[string]bool          // each node's latest operation succeeded, and began after the last fault
	early []string                 // the nodes of the successes before the first fault, in order
}

func (s *Service) of(k kind) *served {
	if s.kinds == nil {
		s.kinds = make(map[kind]*served)
	}
	if s.kinds[k] == nil {
		s.kinds[k] = &served{last: make(map[string]time.Duration), now: make(map[string]bool)}
	}
	return s.kinds[k]
}

// Note adds an event of a client. A node that sends a client on to the leader has served it too.
func (s *Service) Note(e history.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls == nil {
		s.calls, s.writers = make(map[history.Process]history.Event), make(map[string]time.Duration)
		s.stored, s.sent = make(map[string]bool), make(map[string]int)
	}
	s.latest = e.At()
	if e.Kind == history.Invoke {
		s.calls[e.Process] = e
		return
	}
	call := s.calls[e.Process]
	delete(s.calls, e.Process)
	k, ok := kindOf(call.F, call.Value), e.Kind == history.OK
	if k == writes {
		s.turns.note(call.Node, e)
	}
	answeredBy := e.Node
	if s.Direct {
		e.Node = call.Node
	}
	s.emptied = s.emptied || ok && call.F == history.Dequeue && history.IsNil(e.Value)
	if k == writes && e.Kind != history.Fail {
		s.sent[call.Key]++
	}
	of, recent := s.of(k), call.At() >= s.fault
	if history.Served(e.Kind, e.Error) {
		if k == writes && recent && !history.Inconclusive(e.Error, s.Unconditional) {
			took := e.At() - call.At()
			s.writers[answeredBy] = min(took, cmp.Or(s.writers[answeredBy], took))
		}
		if !ok {
			return
		}
	}
	of.now[e.Node] = ok && recent
	if !ok {
		return
	}
	of.last[e.Node] = e.At()
	if k == writes {
		s.stored[call.Key], s.newest = true, max(s.newest, call.At())
	}
	if n := len(of.early); !s.faulted && n < mostEarly && (n == 0 || of.early[n-1] != e.Node) {
		of.early = append(of.early, e.Node)
	}
}

// mostEarly limits the successes before the first fault that a Service keeps.
const mostEarly = 10_000

// Fault adds an event of a fault.
func (s *Service) Fault(f history.Fault, at time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.Phase == history.FaultProof { // a measurement does not disturb the system
		return
	}
	if s.active == nil {
		s.active, s.away = make(map[int]time.Duration), make(map[string]bool)
	}
	if struck, known := s.active[f.ID]; known {
		s.longest = max(s.longest, at-struck)
	} else {
		s.active[f.ID] = at
	}
	s.faulted, s.fault, s.awaits = true, at, false
	if f.Phase != history.FaultStart {
		s.changed, s.behind = at, 0
	}
	clear(s.writers)
	s.harmed = s.harmed || len(f.Effects.Any(history.Damaged, history.Commanded)) > 0
	s.noteAway(f)
	for _, of := range s.kinds {
		clear(of.now)
	}
}

// noteAway notes the nodes that lose more than one peer by a fault.
func (s *Service) noteAway(f history.Fault) {
	peers := make(map[string]string)
	for _, link := range f.Cut {
		for i, node := range link {
			peers[node] = cmp.Or(peers[node], link[1-i])
			s.away[node] = s.away[node] || peers[node] != link[1-i]
		}
	}
	for _, node := range f.Effects.Any(history.Down, history.Restarted, history.Paused, history.DiskFailed,
		history.DiskError) {
		s.away[node] = true
	}
	for _, node := range f.Effects[history.Joined] {
		s.away[node] = false
	}
}

// sinceFault returns how long the clients have run since the last fault began or ended.
func (s *Service) sinceFault() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.changed == 0 {
		return 0
	}
	return max(0, s.latest-s.changed)
}

// noteRecovery notes whether a step still waits for a member.
func (s *Service) noteRecovery(awaits bool) {
	waited := s.sinceFault()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaits, s.behind = awaits, 0
	if awaits {
		s.behind = waited
	}
}

// Waits reports whether the run can only wait: the system has stopped serving writes, or a step
// needs a member that is not back.
func (s *Service) Waits() bool {
	stalled := s.stalled()
	s.mu.Lock()
	defer s.mu.Unlock()
	return stalled || s.awaits
}

// back reports whether the system has served a write since the last fault that struck, and each
// node what it owes.
func (s *Service) back(readers, writers []string) bool {
	wrote := s.wroteAgain(writers)
	s.mu.Lock()
	defer s.mu.Unlock()
	return wrote && s.idleSince(s.changed, readers, writers) == ""
}

// wroteAgain reports whether one of some nodes has served a write since the last fault that struck.
func (s *Service) wroteAgain(nodes []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(nodes, func(node string) bool { return s.of(writes).last[node] >= s.changed })
}

// servedAgain reports whether a node has served a client since the last fault that struck.
func (s *Service) servedAgain(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(s.of(reads).last[node], s.of(writes).last[node]) > s.changed
}

// WasAway reports whether a fault has stopped a node or cut it off since it joined.
func (s *Service) WasAway(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.away[node]
}

// NoteLastRead notes whether a node has served one of the last reads of a run.
func (s *Service) NoteLastRead(node string, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(reads).now[node] = ok
}

// written reports whether the system has served a write that was sent after the last fault began or
// ended.
func (s *Service) written() bool { return len(s.Fastest()) > 0 }

// nextWrite returns a function that reports whether a write has succeeded that was sent after this
// call. It is always true if no write has ever succeeded: the clients may only read.
func (s *Service) nextWrite() (served func() bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.latest
	return func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.newest > now || s.newest == 0
	}
}

// EverWritten reports whether any write has succeeded.
func (s *Service) EverWritten() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.of(writes).last) > 0
}

// everServed reports whether any operation has succeeded at a node.
func (s *Service) everServed(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of(reads).last[node]+s.of(writes).last[node] > 0
}

// stalled reports whether the system has served writes, but none since the last fault began or
// ended.
func (s *Service) stalled() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.of(writes).last) > 0 && len(s.writers) == 0
}

// Fastest returns the nodes that have answered writes since the last fault began or ended, the
// fastest first.
func (s *Service) Fastest() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Keys(s.writers), func(a, b string) int {
		return cmp.Or(cmp.Compare(s.writers[a], s.writers[b]), cmp.Compare(a, b))
	})
}

// notResumed describes a node that has not served since the last fault what all served before the
// first one, or returns "". Clients that retry may have left a node for good, so they prove
// nothing.
func (s *Service) notResumed(readers, writers []string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.idleSince(s.fault, readers, writers)
}

func (s *Service) idleSince(since time.Duration, readers, writers []string) string {
	for k, nodes := range map[kind][]string{reads: readers, writes: writers} {
		i := slices.IndexFunc(nodes, func(node string) bool { return s.of(k).last[node] < since })
		if i >= 0 && s.Direct && s.owedByEach(k, nodes) {
			return fmt.Sprintf("%s has served no %s since the last fault", nodes[i], k)
		}
	}
	return ""
}

// The following methods are for the end of a run. Clients and faults have stopped then.

// owedByEach reports whether all these nodes served side by side before the first fault. Where only
// the leader serves, each node may have served too, but one after the other.
func (s *Service) owedByEach(k kind, nodes []string) bool {
	early := s.of(k).early
	return len(early) >= 2*len(nodes) && !slices.ContainsFunc(nodes, func(n string) bool {
		return !slices.Contains(early, n)
	})
}

// byRecency returns the nodes in the order of their last successes, the latest first.
func (s *Service) byRecency(k kind, nodes []string) []string {
	last := s.of(k).last
	return slices.SortedStableFunc(slices.Values(nodes), func(a, b string) int { return cmp.Compare(last[b], last[a]) })
}
