package raft

// readQueue holds the ReadIndex reads that wait for a quorum.
type readQueue struct {
	waiting    []ReadReady // they need a round that is sent after they arrived
	confirming []ReadReady // they wait until a quorum has acknowledged round
	round      uint64
}

// Read requests permission to read the applied state at this node. The permission follows later in
// Effects.Reads with the same id. If leadership is lost, the id appears in Effects.ReadsFailed
// instead. An immediate refusal is ErrNotLeader or ErrNotReady.
//
// After a leader has ordered another node to campaign, it has no lease for the rest of its term. It
// then serves lease reads by ReadIndex.
func (n *Node) Read(now Time, id uint64, mode ReadMode) error {
	n.advance(now)
	if n.cfg.Defects.ServeBeforeReplay && n.commit < n.recovered {
		n.out.Reads = append(n.out.Reads, ReadReady{ID: id})
		return nil
	}
	if n.role != Leader {
		return ErrNotLeader
	}
	if mode == ReadLocal {
		n.out.Reads = append(n.out.Reads, ReadReady{ID: id})
		return nil
	}
	// Until an entry of this term is committed, this node's commit index may be too low: earlier
	// leaders may have committed and acknowledged more.
	if n.log.term(n.commit) != n.term && !n.cfg.Defects.ReadIndexNoNoop {
		return ErrNotReady
	}
	r := ReadReady{ID: id, Index: n.commit}
	if mode == ReadLease && n.leaseVoid() {
		mode = ReadIndex // a quorum's answers can still prove what a lease no longer can
	}
	switch {
	case mode == ReadIndex && len(n.reads.confirming) > 0 && n.cfg.Defects.ReadIndexCtxReused:
		n.reads.confirming = append(n.reads.confirming, r)
	case mode == ReadIndex:
		n.reads.waiting = append(n.reads.waiting, r)
	case n.now < n.leaseUntil():
		n.out.Reads = append(n.out.Reads, r)
	default:
		return ErrNotReady
	}
	return nil
}

// startReadRound sends heartbeats for the waiting reads. Only an answer to a message that was sent
// after a read arrived proves that this node was still the leader at that time. Only one such round
// is pending at a time. Reads that arrive meanwhile share the next one. If the round is lost, the
// answers to any later heartbeat confirm it too.
func (n *Node) startReadRound() {
	if len(n.reads.waiting) == 0 || len(n.reads.confirming) > 0 {
		return
	}
	n.broadcastHeartbeat()
	n.reads.confirming, n.reads.waiting = n.reads.waiting, nil
	n.reads.round = n.rounds.newest()
	n.confirmReads()
}

func (n *Node) confirmReads() {
	if len(n.reads.confirming) == 0 {
		return
	}
	if n.quorumValue(func(p *progress) uint64 { return p.ackRound }) >= n.reads.round {
		n.out.Reads = append(n.out.Reads, n.reads.confirming...)
		n.reads.confirming = nil
	}
}

func (n *Node) failReads() {
	for _, r := range n.reads.confirming {
		n.out.ReadsFailed = append(n.out.ReadsFailed, r.ID)
	}
	for _, r := range n.reads.waiting {
		n.out.ReadsFailed = append(n.out.ReadsFailed, r.ID)
	}
	n.reads = readQueue{}
}
