package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/nemesis"
	"schism/run/internal/final"
	"schism/run/internal/health"
	"schism/systems"
	"schism/workload"
)

// lists returns how to read the system's own lists of members, if the schedule can change them.
func (r *run) lists() final.Lists {
	if !r.s.Nemesis.ChangesMembers() && !r.s.Nemesis.Upgrades() && len(r.s.Layout().Spares) == 0 {
		return final.Lists{}
	}
	l := final.Lists{Membership: r.s.Membership(), Rostered: r.roster.Cluster(r.cluster), Spread: r.bounds.recover}
	l.MayRejoin = func(node string) bool { return r.journal.env.Load().MayRejoin(node) }
	if system, known := r.s.Cluster.Options.(systems.Elector); known { // its nodes say when they have caught up
		l.Spread = max(3*time.Second, 10*system.LeastElectionTimeout())
	}
	return l
}

// checkLists returns an error unless the nodes list each other when they have started. A list that
// is described wrongly could prove a removal, and schism would wipe the disk of a member.
func (r *run) checkLists(ctx context.Context) error {
	l, members := r.lists(), r.roster.Members().Nodes
	if l.Membership == nil {
		return nil
	}
	pending.Next(ctx, "the nodes to list each other as members")
	ctx, cancel := context.WithTimeout(ctx, r.bounds.ready)
	defer cancel()
	return l.Check(ctx, members)
}

// disagreement describes two members whose lists differ, or returns "".
func (r *run) disagreement(ctx context.Context) (string, error) {
	if !r.s.Nemesis.ChangesMembers() {
		return "", nil
	}
	return r.lists().Disagreement(ctx, r.watch.Present())
}

// compareLists reports members that never agree on a change without an outcome, although they all
// follow one leader. Either outcome is right, but completing the change would repair a wrong list.
func (r *run) compareLists(ctx context.Context) {
	const pause, askLimit = time.Second, 10 * time.Second
	if len(r.roster.Members().Unsure) == 0 {
		return
	}
	pending.Next(ctx, "the members to agree on their lists")
	limit := time.Duration(float64(r.bounds.recover) / max(health.LeastShare, r.health.Share()))
	differ := func() string {
		ctx, cancel := clock.WithTimeout(ctx, askLimit)
		defer cancel()
		if how, _ := r.disagreement(ctx); how != "" && r.health.United(ctx) { // a missing list proves nothing
			return how
		}
		return ""
	}
	for began, how := clock.Now(ctx), differ(); how != ""; how = differ() {
		if waited := clock.Since(ctx, began); waited >= limit {
			r.journal.incident(cluster.Incident{Kind: history.WrongMembers,
				What: fmt.Sprintf("%v after the last fault, %s", waited.Round(time.Second), how)})
			return
		}
		clock.Sleep(ctx, pause)
	}
}

// settleMembers ends the changes of members that a fault has interrupted. Then it sends a write to
// each removed node: if that node wrongly acknowledges it, the last reads show a lost write. It
// returns the next process number that is free.
func (r *run) settleMembers(ctx context.Context, p history.Process) (history.Process, error) {
	if !r.s.Nemesis.ChangesMembers() || r.quorumLost(ctx) {
		return p, nil
	}
	r.compareLists(ctx)
	pending.Next(ctx, "the changes of members to end")
	err := r.journal.env.Load().Settle(ctx, r.watch, r.log.Event)
	switch {
	case err == nil || ctx.Err() != nil:
	case errors.Is(err, nemesis.ErrUndone):
		r.journal.incident(cluster.Incident{Kind: history.WrongMembers, What: strings.ReplaceAll(err.Error(), "\n", "; ")})
	default:
		r.journal.incident(cluster.Incident{Kind: health.NotReady, What: "after the last fault, " + err.Error()})
	}
	for _, node := range r.roster.Members().Removed {
		op, ok := health.DrawWrite(r.clients.generator, workload.Random(r.s.Seed))
		if !ok || !slices.Contains(r.s.Writers(), node) || r.watch.Exited(ctx, node) {
			continue
		}
		op.Model, op.Size = r.kind().Model, r.clients.size
		client := r.clients.dialDirectly(node)
		workload.Prepare(ctx, client)
		a, err := workload.Do(masked{r.clients.tally}, client, p, node, op, r.s.Workload.Timeout)
		client.Close()
		if err != nil {
			return p, err
		}
		r.clients.generator.Done(op, a)
		p++
	}
	return p, nil
}
