package final

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/wait"
	"schism/nemesis"
	"schism/run/internal/health"
)

// Lists has what a Reader needs to compare the members that the nodes list with those that the run
// has proved.
type Lists struct {
	Membership nemesis.Membership // nil: no list is read
	Rostered   cluster.Cluster    // as a nemesis.Roster shows it; nil: the members never change
	// Spread is how long a change may take to reach a node that has caught up.
	Spread time.Duration
	// MayRejoin reports whether a removed node may have joined again by itself.
	MayRejoin func(node string) bool
}

// ListError is the error of a run whose nodes did not list each other when they had started.
type ListError struct{ Err error }

func (e *ListError) Error() string { return e.Err.Error() }
func (e *ListError) Unwrap() error { return e.Err }

// Check waits until the members list each other, and else returns a ListError.
func (l Lists) Check(ctx context.Context, members []string) error {
	lists, err := l.wrong(ctx, members, members)
	if err != nil {
		return &ListError{fmt.Errorf("%w; each node must answer cluster.members.list, also a follower", err)}
	}
	for _, node := range slices.Sorted(maps.Keys(lists)) {
		if !slices.Equal(lists[node], slices.Sorted(slices.Values(members))) {
			return &ListError{fmt.Errorf("%s lists the members [%s], but they are %s%s; check cluster.members.list "+
				"and id", node, strings.Join(lists[node], ", "), strings.Join(members, ", "), l.quote(ctx, node))}
		}
	}
	return nil
}

// quote returns the start of a node's list as it has sent it, if the scenario describes the list.
func (l Lists) quote(ctx context.Context, node string) string {
	const limit = 5 * time.Second
	described, ok := l.Membership.(interface {
		ListText(context.Context, cluster.Node) (string, error)
	})
	if !ok {
		return ""
	}
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	text, err := described.ListText(ctx, cluster.Node{Name: node, Cluster: l.Rostered})
	if err != nil {
		return ""
	}
	return fmt.Sprintf("; its answer is %.300q", strings.TrimSpace(text))
}

// wrong waits until each of some nodes lists exactly the members. It returns the last lists if they
// do not, and an error if a node has shown none.
func (l Lists) wrong(ctx context.Context, nodes, members []string) (lists map[string][]string, err error) {
	lists = make(map[string][]string)
	for {
		right := true
		for _, node := range nodes {
			list, failed := l.Membership.List(ctx, cluster.Node{Name: node, Cluster: l.Rostered})
			if failed == nil {
				lists[node] = entries(list)
			} else if lists[node] == nil && (err == nil || ctx.Err() == nil) {
				err = fmt.Errorf("%s shows no list of the members: %w", node, failed)
			}
			right = right && slices.Equal(lists[node], slices.Sorted(slices.Values(members)))
		}
		if right {
			return nil, nil
		}
		if len(lists) == len(nodes) {
			err = nil
		}
		if !wait.For(ctx, finalPoll) {
			return lists, err
		}
	}
}

// Disagreement describes two nodes that list different members now, or returns "".
func (l Lists) Disagreement(ctx context.Context, nodes []string) (string, error) {
	var first string
	for i, node := range nodes {
		list, err := l.Membership.List(ctx, cluster.Node{Name: node, Cluster: l.Rostered})
		if err != nil {
			return "", fmt.Errorf("%s shows no list of the members: %w", node, err)
		}
		if own := strings.Join(entries(list), ", "); i == 0 {
			first = own
		} else if own != first {
			return fmt.Sprintf("%s lists the members %s, but %s lists %s", nodes[0], first, node, own), nil
		}
	}
	return "", nil
}

func entries(list map[string]bool) []string {
	all := []string{}
	for _, name := range slices.Sorted(maps.Keys(list)) {
		if !list[name] {
			name += " (without a vote)"
		}
		all = append(all, name)
	}
	return all
}

// ReadLists follows Read. It reports members whose lists stay wrong. That proves nothing if all
// have the same one, and the system may have made each difference by itself.
func (r *Reader) ReadLists(run context.Context) {
	if r.Membership == nil || r.Troubled || r.Health.Disturbed() || run.Err() != nil {
		return // a node that is behind has an old list
	}
	pending.Next(run, "the nodes to list their members")
	members, nodes, spread := r.Observer.Members(), r.holding(), r.Spread
	if len(members.Unsure) > 0 { // a new node may not have caught up yet
		spread = max(spread, r.Recover)
	}
	ctx, cancel := clock.WithTimeout(run, time.Duration(float64(spread)/max(health.LeastShare, r.Health.Share())))
	defer cancel()
	listed := r.listedAmong(ctx, members.Unsure, nodes)
	members.Nodes, nodes = slices.Concat(members.Nodes, listed), slices.Concat(nodes, listed)
	lists, err := r.wrong(ctx, nodes, members.Nodes)
	if run.Err() != nil || lists == nil {
		return
	} else if err != nil {
		r.notReady("", err.Error())
		return
	}
	kind := health.NotReady
	for _, list := range lists {
		if !slices.Equal(list, lists[nodes[0]]) || !r.mayBeOwnChange(list, members) {
			kind = history.WrongMembers
		}
	}
	for _, node := range nodes {
		if !slices.Equal(lists[node], slices.Sorted(slices.Values(members.Nodes))) {
			r.Report(cluster.Incident{Node: node, Kind: kind, What: fmt.Sprintf("lists %s at the end, but the members are %s",
				cmp.Or(strings.Join(lists[node], ", "), "no node"), strings.Join(members.Nodes, ", "))})
		}
	}
}

// listedAmong returns the nodes without an outcome that the first member lists as voters. Either
// outcome is right, but all must then have that list.
func (r *Reader) listedAmong(ctx context.Context, unsure, members []string) []string {
	if len(unsure) == 0 || len(members) == 0 {
		return nil
	}
	// Without a list, the comparison cannot blame any node for these.
	votes, _ := r.Membership.List(ctx, cluster.Node{Name: members[0], Cluster: r.Rostered})
	return slices.DeleteFunc(slices.Clone(unsure), func(node string) bool { return !votes[node] })
}

// mayBeOwnChange reports whether a system may have a list by its own choice: it may drop a member
// that was away, take back a node that joins when it starts, and end a change that has no outcome.
func (r *Reader) mayBeOwnChange(list []string, members history.Members) bool {
	unexplained := func(entry string) bool {
		node, _, _ := strings.Cut(entry, " ")
		return !members.Has(entry) && !slices.Contains(members.Unsure, node) &&
			!(slices.Contains(members.Removed, entry) && r.MayRejoin(entry))
	}
	lost := func(node string) bool {
		return !slices.Contains(list, node) && !r.Health.WasAway(node) && !slices.Contains(members.Unsure, node)
	}
	return !slices.ContainsFunc(list, unexplained) && !slices.ContainsFunc(members.Nodes, lost)
}
