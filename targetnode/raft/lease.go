package raft

import "math"

// rounds remembers when this leader sent each round of heartbeats, by its own clock. Messages carry
// only the number of the round, never a time.
type rounds struct {
	dropped uint64 // rounds 1 to dropped are forgotten
	sent    []Time
}

func (r *rounds) newest() uint64 {
	return r.dropped + uint64(len(r.sent))
}

func (r *rounds) begin(now Time) {
	r.sent = append(r.sent, now)
}

// forget drops the rounds that were sent before t, but keeps the newest.
func (r *rounds) forget(t Time) {
	old := 0
	for old < len(r.sent)-1 && r.sent[old] < t {
		old++
	}
	r.sent = r.sent[old:]
	r.dropped += uint64(old)
}

// sentAt returns when a round was sent, or longAgo for a forgotten round.
func (r *rounds) sentAt(round uint64) Time {
	if round <= r.dropped {
		return longAgo
	}
	return r.sent[round-r.dropped-1]
}

// beginRound starts a new round for the messages that are about to be sent to all followers. It
// forgets rounds older than the election timeout, because an answer to them proves nothing that
// still holds.
func (n *Node) beginRound() {
	n.rounds.forget(n.now - n.cfg.ElectionTimeout)
	n.rounds.begin(n.now)
	if self := n.progressOf(n.cfg.ID); self != nil {
		self.ackRound = n.rounds.newest()
	}
	n.heartbeatAt = n.now + n.cfg.HeartbeatInterval
}

// noteContact notes that a follower regarded this node as the leader at some time after the round
// was sent.
func (n *Node) noteContact(p *progress, round uint64) {
	if round <= p.ackRound {
		return
	}
	p.ackRound = round
	p.contact = max(p.contact, n.contactOf(round))
	n.confirmReads()
}

// contactOf returns a time that is certainly before the answer to a round was given. From the
// moment of its answer, the follower refuses to vote for another leader.
func (n *Node) contactOf(round uint64) Time {
	if n.cfg.Defects.LeaseFromAckTime {
		return n.now
	}
	return n.rounds.sentAt(round)
}

// quorumContact returns the latest time after which a quorum is known to have regarded this node as
// the leader.
func (n *Node) quorumContact() Time {
	return n.quorumValue(func(p *progress) Time {
		if p.id == n.cfg.ID {
			return n.now
		}
		return p.contact
	})
}

// quorumLostAt is one election timeout after the newest contact with a quorum. The first timeout
// starts with the election, because its votes do not count as contact. It starts again after a
// membership change, because a new voter has not had any contact yet.
func (n *Node) quorumLostAt() Time {
	return max(n.quorumContact(), n.checkQuorumFrom) + n.cfg.ElectionTimeout
}

// stepsDownAt is the time at which CheckQuorum ends this leadership. While the election timer is
// held, it never does: if all timers are held, no other node would become leader.
func (n *Node) stepsDownAt() Time {
	if !n.cfg.CheckQuorum || n.electionsHeld {
		return never
	}
	return n.quorumLostAt()
}

// refusesVotes reports whether a leader relies on this node not to vote for another. That leader is
// this node itself, or one that this node heard from less than an election timeout ago. The contact
// may have been before a restart.
//
// The result must not depend on the term, nor on the node that this node follows now. A message
// that only raises the term does not end the lease that an earlier answer has granted.
func (n *Node) refusesVotes() bool {
	return n.cfg.CheckQuorum && (n.role == Leader || n.now < n.noVoteUntil)
}

// leaseSpan is the length of a lease. The lease starts when the round was sent that a quorum
// acknowledged. A follower refuses votes for one election timeout ET of its own clock, and starts
// after the round was sent. If its clock is fast by ε, this takes only ET/(1+ε). If the leader's
// clock is slow by ε, it shows only (1−ε) of that time.
func (c *Config) leaseSpan() Duration {
	return Duration(math.Floor(float64(c.ElectionTimeout) * (1 - c.ClockError) / (1 + c.ClockError)))
}

// leaseUntil returns the end of the lease by this leader's clock, or a time long ago. The lease
// starts when the acknowledged round was sent, never when the answer arrived. A follower's promise
// starts when the follower gives it. If the answer is slow, a lease from its arrival would outlast
// the promise.
func (n *Node) leaseUntil() Time {
	switch {
	case n.role != Leader || !n.cfg.Lease || n.leaseVoid():
		return longAgo
	case n.cfg.Defects.CheckQuorumAsLease:
		return n.quorumLostAt()
	}
	return n.quorumContact() + n.cfg.leaseSpan()
}
