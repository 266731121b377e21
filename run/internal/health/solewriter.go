package health

import (
	"time"

	"schism/history"
)

// writerTurns notes whether one node at a time serves the writes.
type writerTurns struct {
	node            string        // that served the last write
	at              time.Duration // of that write
	failed          bool          // that node has refused a later write
	served, changes int           // writes, and changes of the node
	refused         bool          // another node has refused a write, or sent its client on
}

// note adds the answer to a write that a client has sent to a node.
func (w *writerTurns) note(sentTo string, answer history.Event) {
	if answer.Kind == history.Fail && !history.Served(answer.Kind, answer.Error) {
		w.failed = w.failed || answer.Node == w.node
		w.refused = w.refused || w.node != "" && answer.Node != w.node
		return
	}
	if answer.Kind != history.OK { // a replica may find a mismatch too, and a leader may be slow
		return
	}
	if w.served++; w.node != "" && answer.Node != w.node {
		w.changes++
	}
	w.node, w.at, w.failed, w.refused = answer.Node, answer.At(), false, w.refused || sentTo != answer.Node
}

// SoleWriter returns the node that serves the writes while the others refuse them. It returns "" if
// the nodes forward writes, or if another one may have taken over.
func (s *Service) SoleWriter() string {
	const forEachChange = 10  // writes
	const fresh = time.Second // before the last event of a fault
	s.mu.Lock()
	defer s.mu.Unlock()
	if w := s.turns; w.refused && !w.failed && w.served > forEachChange*w.changes && w.at+fresh >= s.fault {
		return w.node
	}
	return ""
}
