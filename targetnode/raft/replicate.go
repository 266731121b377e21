package raft

// Propose appends a batch of commands at consecutive indexes, and returns the first index and the
// term. It keeps the data. After ErrNotLeader or ErrTransferring, nothing was appended.
//
// The commands may be committed later, as the entries at these indexes with this term. If one of
// these indexes gets an entry of another term, the command is lost.
func (n *Node) Propose(now Time, data [][]byte) (first Index, term Term, err error) {
	n.advance(now)
	if n.role != Leader {
		return 0, 0, ErrNotLeader
	}
	if n.transferring() {
		return 0, 0, ErrTransferring
	}
	first = n.log.last() + 1
	for _, d := range data {
		n.appendOwn(Entry{Kind: EntryCommand, Data: d})
	}
	return first, n.term, nil
}

func (n *Node) appendOwn(e Entry) {
	e.Index, e.Term = n.log.last()+1, n.term
	n.log.append(e)
	if e.Kind == EntryMembership {
		n.noteMembers([]Entry{e})
		n.updatePeers(e.Index)
	}
	if n.cfg.Defects.AckBeforeFsync {
		n.countSelf(e.Index)
	}
}

// countSelf notes which entries are on this leader's own disk.
func (n *Node) countSelf(last Index) {
	if p := n.progressOf(n.cfg.ID); p != nil && p.matched(last) {
		n.advanceCommit()
	}
}

// replicate sends each follower the entries that it lacks, within the limits.
func (n *Node) replicate() {
	for i := range n.peers {
		p := &n.peers[i]
		for p.id != n.cfg.ID && p.readyToSend(n.log.last(), n.cfg.MaxInflight) {
			if p.next <= n.log.base {
				n.sendChunk(p)
				continue
			}
			entries := n.log.batch(p.next, n.cfg.MaxAppendBytes)
			n.sendAppend(p, entries)
			p.sent(n.now, entries[len(entries)-1].Index)
		}
	}
}

// sendAppend need not wait for this leader's own disk. The leader counts itself only after its own
// write, and followers may be faster (Raft thesis, §10.2.1).
func (n *Node) sendAppend(p *progress, entries []Entry) {
	prev := p.next - 1
	n.send(Message{
		Type: MsgAppend, To: p.id, Term: n.term, LogIndex: prev, LogTerm: n.log.term(prev),
		Entries: entries, Commit: n.commit, Round: n.rounds.newest(),
	})
}

func (n *Node) broadcastHeartbeat() {
	n.beginRound()
	for i := range n.peers {
		p := &n.peers[i]
		if p.id != n.cfg.ID {
			n.send(Message{
				Type: MsgHeartbeat, To: p.id, Term: n.term,
				Commit: n.commitFor(p), Round: n.rounds.newest(),
			})
		}
	}
}

// commitFor returns how far a follower may commit after a heartbeat. A heartbeat does not check
// which of the follower's entries match.
func (n *Node) commitFor(p *progress) Index {
	if n.cfg.Defects.FollowerCommitUncapped {
		return n.commit
	}
	return min(n.commit, p.match)
}

// handleFollowerReply processes the answer to an append, a heartbeat or a snapshot chunk.
func (n *Node) handleFollowerReply(m Message) {
	if m.Round == 0 || m.Round > n.rounds.newest() {
		return // it answers a message of an older term
	}
	p := n.progressOf(m.From)
	if p == nil {
		return // the sender was removed
	}
	n.noteContact(p, m.Round)
	switch {
	case m.Type == MsgHeartbeatReply:
		n.resend(p)
	case m.Type == MsgSnapshotReply:
		p.received(m.LogIndex, m.Offset)
	case m.Reject:
		p.refused(m.LogIndex, n.log.lastBelow(m.Match, m.ConflictTerm))
	case p.matched(m.Match):
		n.completeTransfer()
		n.advanceCommit() // may end the leadership
	}
}

// resend repeats appends that have been unanswered for a heartbeat interval. The follower has just
// answered something else, so it is reachable. A probe is simply sent again. After pipelined
// appends, an empty append asks whether all of them have arrived. If not, its refusal starts the
// search for the match.
func (n *Node) resend(p *progress) {
	if !p.overdue(n.now, n.cfg.HeartbeatInterval) {
		return
	}
	if p.next <= n.log.base { // the entry before next is gone, so an append is impossible: the follower needs a snapshot
		p.pipelined, p.inflight = false, p.inflight[:0]
	}
	if !p.pipelined {
		p.probing = false
		return
	}
	n.sendAppend(p, nil)
	p.sentAt = n.now
}

// advanceCommit commits the entries that a quorum has, but only if the last of them is from the
// current term. An entry of an earlier term can be on a quorum and still be replaced, by a later
// leader that never had it (Raft paper, figure 8). Once an entry of the current term follows it on
// a quorum, no such leader can be elected any more.
func (n *Node) advanceCommit() {
	stored := n.quorumValue(func(p *progress) Index { return p.match })
	if stored > n.commit && (n.log.term(stored) == n.term || n.cfg.Defects.CommitOldTerm) {
		n.commit = stored
		n.stepDownIfRemoved()
	}
}

func (n *Node) progressOf(id NodeID) *progress {
	for i := range n.peers {
		if n.peers[i].id == id {
			return &n.peers[i]
		}
	}
	return nil // not a member, or not any more
}
