package targetnode

import (
	"math/rand/v2"
	"time"

	"schism/targetnode/api"
	"schism/targetnode/failpoint"
	"schism/targetnode/kv"
	"schism/targetnode/lease"
	"schism/targetnode/raft"
)

// region is the part of a node that uses the region lease. Every node accepts requests. A node that
// is not the region leader forwards them to it. The region leader answers reads from its own state,
// without asking another node. It has writes replicated by the Raft leader, which is usually
// another node. Only the loop uses region.
type region struct {
	node   *node
	self   raft.NodeID
	keeper *lease.Keeper
	writes regionWrites

	passed map[uint64]passedOn // requests that this node forwarded to the region leader
	nextID uint64

	// The data that was forwarded to this node as Raft leader in the present round, and its senders.
	proposals [][]byte
	proposers []raft.NodeID

	sweepAt raft.Time // when sweep checks the pending requests again
}

// passedOn is a client's request that this node forwarded to the region leader.
type passedOn struct {
	request *request
	holder  raft.NodeID
	since   raft.Time
}

// newRegion returns nil for a node without a region lease.
func newRegion(n *node, defects lease.Defects) (*region, error) {
	if n.cfg.RegionLease == 0 {
		return nil, nil
	}
	cfg := lease.Config{
		Self:       n.cfg.id(),
		Home:       n.cfg.idOf(n.cfg.RegionHome),
		Duration:   raft.Duration(n.cfg.RegionLease),
		RenewEvery: raft.Duration(min(n.cfg.RegionLease/3, n.cfg.ElectionTimeout)),
		ClockError: n.cfg.ClockError,
		Defects:    defects,
		// Random, because answers to an earlier life of this node may still be under way. This life must
		// not mistake them for its own.
		FirstTicket: rand.Uint64(),
	}
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	g := &region{
		node:   n,
		self:   cfg.Self,
		keeper: lease.New(cfg, n.store.Lease(), n.clock.now()),
		passed: map[uint64]passedOn{},
		nextID: rand.Uint64(),
	}
	g.writes = newRegionWrites(g)
	return g, nil
}

// round processes the waiting inputs and proposes new entries to the core.
func (g *region) round(now raft.Time, forwarded []forwarded, requests []*request) {
	g.writes.noteLeader(g.node.core.Status())
	for _, f := range forwarded {
		g.step(now, f)
	}
	for _, r := range requests {
		g.route(now, r)
	}
	if now >= g.sweepAt {
		g.sweep(now)
	}
	g.askForLease(now)
	g.propose(now)
}

// step processes a message that another node forwarded.
func (g *region) step(now raft.Time, f forwarded) {
	switch m := f.message.(type) {
	case regionRequest:
		r := &request{command: &m.command,
			onAnswer: func(a answer) { g.node.transport.Forward(f.from, regionAnswer{m.id, a}.encode()) }}
		if !m.command.ReadOnly() {
			r.data = m.command.Encode()
		}
		if !g.keeper.Holds(now) {
			// Do not forward it to a third node. Two nodes that take each other for the region leader would
			// forward it forever.
			g.refuse(r)
			return
		}
		g.serve(now, r)
	case regionAnswer:
		if p, waits := g.passed[m.id]; waits && p.holder == f.from {
			delete(g.passed, m.id)
			p.request.reply(m.answer)
		}
	case regionProposal:
		g.proposals = append(g.proposals, m.data)
		g.proposers = append(g.proposers, f.from)
	case regionDeclined:
		g.writes.declined(m.stamp)
	}
}

// route serves a client's request or forwards it to the region leader.
func (g *region) route(now raft.Time, r *request) {
	holder := g.keeper.State().Holder
	switch {
	case g.keeper.Holds(now):
		g.serve(now, r)
	case holder == 0 || holder == g.self:
		g.refuse(r)
	default:
		g.pass(now, r, holder)
	}
}

func (g *region) pass(now raft.Time, r *request, holder raft.NodeID) {
	g.nextID++
	if !g.node.transport.Forward(holder, regionRequest{g.nextID, *r.command}.encode()) {
		g.refuse(r)
		return
	}
	g.passed[g.nextID] = passedOn{r, holder, now}
	g.sweepSoon(now)
}

// refuse answers a request that no region leader accepted.
func (g *region) refuse(r *request) {
	r.reply(answer{err: &api.Error{Outcome: api.NotLeader, Leader: g.node.nameOf(g.keeper.State().Holder)}})
}

// serve answers a request as region leader. A read needs no other node, because this node has
// applied every write that was acknowledged:
//
//   - A write of this epoch is applied here before it is answered.
//   - A write of an earlier epoch was applied here before this node learned that it holds the
//     lease. Writes of earlier epochs have no effect after that point.
func (g *region) serve(now raft.Time, r *request) {
	if r.data == nil {
		r.reply(answer{result: g.node.store.Read(r.command)})
		return
	}
	g.writes.take(now, r)
	g.sweepSoon(now)
}

// applied processes an entry that was just applied.
func (g *region) applied(now raft.Time, e raft.Entry, result kv.Result) {
	g.writes.applied(kv.StampOf(e.Data), result)
	g.noteLease(now)
}

// noteLease reads the lease from the applied state.
func (g *region) noteLease(now raft.Time) {
	before := g.keeper.State()
	g.keeper.TookEffect(now, g.node.store.Lease())
	after := g.keeper.State()
	if after.Epoch == before.Epoch {
		return
	}
	g.node.log.Info("region", "holder", g.node.nameOf(after.Holder), "epoch", after.Epoch)
	for id, p := range g.passed {
		if p.request.data == nil && p.holder != after.Holder { // a read has no effect, so it can be repeated elsewhere
			delete(g.passed, id)
			g.route(now, p.request)
		}
	}
}

// askForLease proposes to take or renew the lease when that is due and there is a Raft leader.
func (g *region) askForLease(now raft.Time) {
	s := g.node.core.Status()
	if s.Leader == 0 {
		g.keeper.Leaderless(now)
		return
	}
	if e, due := g.keeper.Tick(now, s.Role == raft.Leader); due && g.mayRenew(e) {
		g.forward(s.Leader, kv.EncodeLease(e))
	}
}

// mayRenew passes the failpoint before the holder requests the lease again, for a renewal or after
// it expired. If the failpoint holds the request, it is not proposed. It will be due again later.
func (g *region) mayRenew(e lease.Entry) bool {
	if g.keeper.State().Holder != g.self || !g.node.points.Any() {
		return true
	}
	upTo, err := g.node.points.Limit(failpoint.LeaseBeforeRenew, "", func(string) (failpoint.Passage, bool) {
		return failpoint.Passage{Index: uint64(e.Replaces), Durable: true}, true
	})
	return err == nil && upTo > 0
}

// forward sends data to the Raft leader, which appends it to the log. It returns false if the data
// will certainly not be appended.
func (g *region) forward(leader raft.NodeID, data []byte) bool {
	switch leader {
	case 0:
		return false
	case g.self:
		g.proposals = append(g.proposals, data)
		g.proposers = append(g.proposers, leader)
		return true
	}
	return g.node.transport.Forward(leader, regionProposal{data}.encode())
}

// propose passes the collected data to the core as one batch. If this node is not the Raft leader,
// it says so to the senders. Nothing was appended, so they may try another node.
func (g *region) propose(now raft.Time) {
	if len(g.proposals) == 0 {
		return
	}
	if _, _, err := g.node.core.Propose(now, g.proposals); err != nil {
		for i, data := range g.proposals {
			g.decline(g.proposers[i], kv.StampOf(data))
		}
	}
	clear(g.proposals) // the core keeps the data
	g.proposals, g.proposers = g.proposals[:0], g.proposers[:0]
}

func (g *region) decline(proposer raft.NodeID, s kv.Stamp) {
	switch {
	case s == kv.Stamp{}: // about the lease, which will be requested again anyway
	case proposer == g.self:
		g.writes.declined(s)
	default:
		g.node.transport.Forward(proposer, regionDeclined{s}.encode())
	}
}

// sweep gives up requests that have waited too long, and retries writes that were not forwarded
// yet.
func (g *region) sweep(now raft.Time) {
	for id, p := range g.passed {
		if now-p.since > raft.Duration(g.node.cfg.OpTimeout) {
			delete(g.passed, id) // its client has been answered by then
		}
	}
	g.writes.sweep(now)
	g.sweepAt = never
	g.sweepSoon(now)
}

// never is later than every reading of a clock.
const never raft.Time = 1 << 62

func (g *region) sweepSoon(now raft.Time) {
	if len(g.passed)+len(g.writes.pending) > 0 {
		g.sweepAt = min(g.sweepAt, now+raft.Duration(g.node.cfg.ElectionTimeout/6))
	}
}

// deadline returns the time at which the region has something to do.
func (g *region) deadline() raft.Time {
	s := g.node.core.Status()
	if s.Leader == 0 {
		return g.sweepAt
	}
	return min(g.sweepAt, g.keeper.Deadline(s.Role == raft.Leader))
}

// regionView is the published state of the lease.
type regionView struct {
	state lease.State
	until raft.Time
}

func (g *region) view() regionView {
	if g == nil {
		return regionView{}
	}
	return regionView{g.keeper.State(), g.keeper.Until()}
}

func (n *node) regionStatus(v regionView) *api.Region {
	if n.region == nil {
		return nil
	}
	s := &api.Region{Holder: n.nameOf(v.state.Holder), Epoch: v.state.Epoch}
	if v.state.Holder == n.cfg.id() {
		left := max(0, time.Duration(v.until-n.clock.now()).Seconds()*1000)
		s.LeftMS, s.Holds = &left, left > 0
	}
	return s
}
