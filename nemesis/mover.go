package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
)

// Membership changes the members of a system. Each method asks the node at. Its cluster has the
// views of all nodes. Add and Remove are called again after an error, and must not mind that.
type Membership interface {
	// List returns the members that are certain, and whether each one votes. An entry that is no node
	// keeps the name that the system has for it.
	List(ctx context.Context, at cluster.Node) (map[string]bool, error)
	// Add asks for a new member. The node starts after the first call, whatever that returns, because
	// some systems accept only a node that runs. Its view has the answer.
	Add(ctx context.Context, at cluster.Node, node string) (answer string, err error)
	Remove(ctx context.Context, at cluster.Node, node string) error
}

// Promoter is a Membership whose new nodes start only when Add has succeeded. They get a vote
// later.
type Promoter interface {
	Promote(ctx context.Context, at cluster.Node, node string) error
}

// selfJoining is a Membership whose nodes may join when they start, without a request.
type selfJoining interface{ JoinsByItself() bool }

// asynchronous is a Membership whose success may only mean that a change has begun.
type asynchronous interface{ Asynchronous() bool }

// ErrUndone is in the error of a change that the system has acknowledged, but does not have.
var ErrUndone = errors.New("the system has acknowledged")

// ErrDeclined is in the error of a change that the system has refused, and that has no effect. A
// cluster.Failed is a refusal too, but it may have one.
var ErrDeclined = errors.New("the system refuses")

func isRefusal(err error) bool {
	return errors.Is(err, ErrDeclined) || errors.As(err, new(cluster.Failed)) && !errors.Is(err, cluster.ErrNoProgram)
}

var errNoProof = errors.New("has no outcome")

// askBound limits one request about members.
const askBound = 5 * time.Second

// mover adds or removes one node. It asks until the system acknowledges that, and then waits until
// the system's own lists show it. A request that is sent again would hide a change that was lost.
type mover struct {
	*Env
	leaders Leadership
	node    string
	limit   time.Duration

	asked      int
	accepted   bool      // the system has accepted a removal, so a later refusal may mean that it is done
	acceptedAt time.Time // when it first did
	unknown    bool      // a request may have had an effect
	last       error     // of the last request
	refusal    error     // the system's latest refusal; nil if a later request succeeded
}

// move makes the node a member, or ends that. It describes the proof.
func (m *mover) move(ctx context.Context, adds bool) (seen string, err error) {
	if was := m.roster().seat(m.node).standing; was == joining || was == leaving {
		if seen, err = m.finish(ctx); err != nil || adds == (was == joining) {
			return seen, err
		}
		*m = mover{Env: m.Env, leaders: m.leaders, node: m.node, limit: m.limit}
	}
	s, what := m.Roster.seat(m.node), map[bool]string{true: "a", false: "no"}[adds]
	switch done := adds == (s.standing == member); {
	case done && s.doubted:
		return fmt.Sprintf("%s is still %s member", m.node, what), nil
	case done:
		return "", fmt.Errorf("%s is %s member already", m.node, what)
	case adds:
		err = m.down.change(nil, 0, func(_, _ []string) error { // no fault starts it meanwhile
			return errors.Join(m.stand(m.node, spare), m.Cluster.KillNode(ctx, m.node), m.stand(m.node, joining))
		})
	case len(m.Roster.with(member)) == 1:
		return "", fmt.Errorf("%s is the last member", m.node)
	default:
		err = m.stand(m.node, leaving)
	}
	if err != nil {
		return "", err
	}
	return m.persist(ctx)
}

// finish goes on with a change that an earlier step began.
func (m *mover) finish(ctx context.Context) (seen string, err error) {
	m.unknown = true
	return m.persist(ctx)
}

// persist asks until the change is proved, or the time is up.
func (m *mover) persist(run context.Context) (seen string, err error) {
	adds, began := m.Roster.seat(m.node).standing == joining, clock.Now(run)
	ctx, cancel := clock.WithTimeout(run, m.limit)
	defer cancel()
	for pause := 10 * time.Millisecond; ctx.Err() == nil && !m.inVain(ctx, began); pause = min(2*pause, time.Second) {
		if !adds {
			m.leave(ctx)
		} else if err := m.join(ctx); err != nil {
			return "", fmt.Errorf("%s cannot start: %w", m.node, err)
		}
		var proved bool
		proved, seen = m.listed(ctx, adds)
		if proved && (!adds || m.knowsItself(ctx, &seen)) && m.committed(ctx, adds, began, &seen) {
			return seen, m.conclude(run, adds)
		}
		clock.Sleep(ctx, pause)
	}
	what := map[bool]string{true: "addition", false: "removal"}[adds] + " of " + m.node
	if m.refusal == nil || m.accepted || m.Roster.seat(m.node).accepted {
		return "", fmt.Errorf("the %s %w after %v: %v", what, errNoProof, clock.Since(run, began).Round(time.Second),
			m.why(seen))
	}
	if m.unknown && !m.busy.since(began) { // nothing is under way any more, so the lists are right
		unchanged, _ := m.listed(run, !adds)
		m.unknown = !unchanged
	}
	if !m.unknown {
		err = m.withdraw(run, adds)
	}
	return "", errors.Join(fmt.Errorf("no %s: %w", what, m.refusal), err)
}

// committed reports whether a change is final that the lists show. A list may show it before its
// commit, and a fault may then bring a leader that lacks it. So unless the system has promised the
// change, a later write must succeed, and the lists must still show it.
func (m *mover) committed(ctx context.Context, adds bool, began time.Time, seen *string) bool {
	promised := m.Roster.seat(m.node).accepted && !m.onlyBegins() && !(adds && m.joinsByItself())
	if promised || m.NextWrite == nil || !m.busy.since(began) {
		return true
	}
	for served := m.NextWrite(); !served(); clock.Sleep(ctx, conditionPoll) {
		if ctx.Err() != nil {
			*seen += ", but no write has succeeded since"
			return false
		}
	}
	still, _ := m.listed(ctx, adds)
	return still
}

// inVain reports whether the fault around the step keeps its proof from coming. That fault waits
// for the step. It may hide the lists that show a removal, or leave no node with a majority.
func (m *mover) inVain(ctx context.Context, began time.Time) bool {
	switch {
	case !inside(ctx):
		return false
	case m.accepted && !m.onlyBegins():
		return clock.Since(ctx, m.acceptedAt) > m.reaction()
	}
	works := func(node string) bool { return m.hindrance(ctx, node) == "" }
	return clock.Since(ctx, began) > m.insideBound() && !slices.ContainsFunc(m.Roster.with(member), works)
}

func (m *mover) why(seen string) string {
	if m.last != nil {
		return seen + "; " + m.last.Error()
	}
	return seen
}

// conclude records a change that is proved. A new member gets time to catch up, because the next
// step may remove the node that it needs for that.
func (m *mover) conclude(ctx context.Context, adds bool) error {
	m.Roster.update(m.node, func(s *seat) { s.doubted = false })
	if !adds {
		return m.stand(m.node, removed)
	}
	if err := m.stand(m.node, member); err != nil {
		return err
	}
	_, _ = m.rejoin(ctx, m.node, true) // the checks at the end find a member that does not follow
	return nil
}

// withdraw records that a change will not happen.
func (m *mover) withdraw(ctx context.Context, adds bool) error {
	m.Roster.update(m.node, func(s *seat) { s.doubted = true })
	if !adds {
		return m.stand(m.node, member)
	}
	return m.down.change(nil, 0, func(_, _ []string) error {
		return errors.Join(m.stand(m.node, spare), m.Cluster.KillNode(context.WithoutCancel(ctx), m.node))
	})
}

// join takes the next step towards a new member. A node that has exited starts again: it may have
// come too early, or have been cut off.
func (m *mover) join(ctx context.Context) error {
	promoter, promotes := m.Members.(Promoter)
	if !m.Roster.seat(m.node).accepted {
		var answer string
		accepted := m.ask(ctx, func(ctx context.Context, at cluster.Node) (err error) {
			answer, err = m.Members.Add(ctx, at, m.node)
			return err
		})
		m.Roster.update(m.node, func(s *seat) { s.accepted, s.answer, s.starts = accepted, answer, accepted || !promotes })
	} else if promotes {
		m.ask(ctx, func(ctx context.Context, at cluster.Node) error { return promoter.Promote(ctx, at, m.node) })
	} else if m.onlyBegins() {
		m.ask(ctx, func(ctx context.Context, at cluster.Node) error {
			_, err := m.Members.Add(ctx, at, m.node)
			return err
		})
	}
	return m.down.change(nil, 0, func(held, _ []string) error {
		if up, err := m.running(ctx, m.node); up || err != nil || slices.Contains(held, m.node) {
			return nil // the next round looks again
		}
		return m.start(ctx, m.node)
	})
}

// leave asks for the removal, unless the system has acknowledged it.
func (m *mover) leave(ctx context.Context) {
	if m.Roster.seat(m.node).accepted && !m.MayRejoin(m.node) && !m.onlyBegins() {
		return
	}
	listed := false
	accepted := m.ask(ctx, func(ctx context.Context, at cluster.Node) error {
		list, _ := m.Members.List(ctx, at)
		_, listed = list[m.node] // a node that has an old list may agree without a change
		return m.Members.Remove(ctx, at, m.node)
	})
	if accepted && !m.accepted {
		m.accepted, m.acceptedAt = true, clock.Now(ctx)
	}
	m.Roster.update(m.node, func(s *seat) { s.accepted, s.startsBefore = accepted && listed, m.starts.Load() })
}

// undone returns an error if the system has acknowledged the change, and most members list the
// opposite. Call it only after the system has had its time.
func (m *mover) undone(ctx context.Context) error {
	s := m.Roster.seat(m.node)
	adds := s.standing == joining
	if !s.accepted || m.onlyBegins() || adds && (m.joinsByItself() || m.learns(ctx)) || !adds && m.MayRejoin(m.node) {
		return nil
	}
	opposite, seen := m.listed(ctx, !adds)
	if !opposite {
		return nil
	}
	if adds {
		seen = strings.Replace(seen, "no longer", "do not", 1)
		return fmt.Errorf("%w the addition of %s, but %s", ErrUndone, m.node, seen)
	}
	return fmt.Errorf("%w the removal of %s, but %s", ErrUndone, m.node, seen)
}

// learns reports whether the node has joined as a learner, which lists of members may leave out.
func (m *mover) learns(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, askBound)
	defer cancel()
	list, err := m.Members.List(ctx, m.at(m.node))
	return err == nil && len(list) > 0 && !list[m.node]
}

func (e *Env) joinsByItself() bool {
	system, says := e.Members.(selfJoining)
	return says && system.JoinsByItself()
}

// onlyBegins reports whether the system may drop a change that it has accepted.
func (e *Env) onlyBegins() bool {
	system, says := e.Members.(asynchronous)
	return says && system.Asynchronous()
}

// MayRejoin reports whether a node may have joined again by itself since its removal. That needs a
// system without a request for it, and a restart: of the node, or of one that knew of the removal.
func (e *Env) MayRejoin(node string) bool {
	return e.joinsByItself() && e.starts.Load() > e.roster().seat(node).startsBefore
}

// ask sends a request to the leader, or every other time to the next member.
func (m *mover) ask(ctx context.Context, do func(context.Context, cluster.Node) error) (ok bool) {
	members, at := m.Roster.with(member, leaving), m.leaderNow(ctx)
	if m.asked%2 == 1 || !slices.Contains(members, at) {
		at = members[m.asked/2%len(members)]
	}
	m.asked++
	if state, err := m.Cluster.State(ctx, at); err != nil || state != cluster.Running {
		return false
	}
	bounded, cancel := context.WithTimeout(ctx, min(askBound, m.limit/2))
	defer cancel()
	err := do(bounded, m.at(at))
	m.unknown = m.unknown || !errors.Is(err, ErrDeclined)
	switch {
	case err == nil:
		m.last, m.refusal = nil, nil
	case isRefusal(err) && bounded.Err() == nil:
		m.last, m.refusal = err, err
	case ctx.Err() == nil:
		m.last = err
	}
	return err == nil
}

// leaderNow returns the leader, or "" if there is none.
func (m *mover) leaderNow(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, gonePoll)
	defer cancel()
	leader, _ := m.leaders.Leader(ctx)
	return leader
}

// listed reports whether most of the other members list the node as a voter, or do not list it.
// Any two such majorities share a member, so an old list alone proves nothing. Another node that
// is leaving counts as a member if such a list has it.
func (m *mover) listed(ctx context.Context, in bool) (proved bool, seen string) {
	ctx, cancel := context.WithTimeout(ctx, min(askBound, m.limit/2))
	defer cancel()
	type witness struct {
		node string
		list map[string]bool // nil: it does not show the change
	}
	others := m.Roster.with(member)
	asked := slices.DeleteFunc(m.Roster.with(member, leaving), func(node string) bool { return node == m.node })
	witnesses := make(chan witness, len(asked))
	asker := &mover{Env: m.Env, node: m.node} // late answers outlive this call, and move resets m
	for _, node := range asked {
		go func() {
			list, err := asker.Members.List(ctx, asker.at(node))
			if err != nil || !list[node] || !asker.shows(list, in) {
				list = nil
			}
			witnesses <- witness{node, list}
		}()
	}
	agree, count := make(map[string]bool), 0
	for i := 0; i < len(asked) && !proved; i++ {
		w := <-witnesses
		agree[w.node] = w.list != nil
		for _, node := range asked {
			if w.list[node] && !slices.Contains(others, node) && slices.Contains(others, w.node) {
				others = append(others, node)
			}
		}
		count = len(slices.DeleteFunc(slices.Clone(others), func(node string) bool { return !agree[node] }))
		proved = 2*count > len(others)
	}
	verb := map[bool]string{true: "list", false: "no longer list"}[in]
	return proved, fmt.Sprintf("%d of %d other members %s %s", count, len(others), verb, m.node)
}

// shows reports whether a list has the node as a voter, or certainly lacks it.
func (m *mover) shows(list map[string]bool, in bool) bool {
	votes, there := list[m.node]
	for name := range list { // an entry without a known name may be the node
		there = there || !slices.Contains(m.Roster.nodes, name)
	}
	return in && votes || !in && !there
}

// knowsItself reports whether the new node has joined the others, and not begun a cluster of its
// own.
func (m *mover) knowsItself(ctx context.Context, seen *string) bool {
	ctx, cancel := context.WithTimeout(ctx, min(askBound, m.limit/2))
	defer cancel()
	list, err := m.Members.List(ctx, m.at(m.node))
	switch {
	case err != nil:
		*seen += fmt.Sprintf(", but it shows no list itself: %v", err)
	case !list[m.node] || len(list) < 2:
		*seen += ", but its own list does not show it among them"
	default:
		*seen += ", and so does its own list"
		return true
	}
	return false
}
