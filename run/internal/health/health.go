package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"schism/cluster"
	"schism/internal/nodeset"
	"schism/internal/wait"
	"schism/nemesis"
	"schism/run/internal/observer"
	"schism/systems"
)

// NotReady is the incident of a cluster that does not serve, although all faults are over. Nothing
// is known about its data.
const NotReady cluster.IncidentKind = "not-ready"

// Monitor knows the health of the cluster of one run.
type Monitor struct {
	Observer         *observer.Observer
	Readers, Writers []string      // the nodes at which clients may read, and write
	Slowest          time.Duration // of the system's start and of its time-outs

	Crashed   func(node string) bool   // reports whether a node has ever exited by itself
	Disturbed func() bool              // something has happened to the cluster that no fault ordered
	Share     func() float64           // the share of a processor that a busy process gets; 1 if idle
	Recovered func(took time.Duration) // hears how long each recovery of the schedule took; may be nil
	// Disagreement describes two nodes that list different members, or returns "".
	Disagreement func(context.Context) (string, error)

	Service
	guessed string // the leader after the last fault; "": unknown
}

// Serve lets the faults of an Env wait for the system.
func (m *Monitor) Serve(e *nemesis.Env) {
	e.Health, e.Ready, e.Recovered = m, m.awaitNode, m.recovered
	e.Written, e.NextWrite, e.Stalled, e.SoleWriter = m.written, m.nextWrite, m.stalled, m.SoleWriter
}

// Patience is the time after which a correct system is back. It is twice the longest fault or more,
// because a back-off may last as long again.
func (m *Monitor) Patience() time.Duration { return 2 * max(m.Slowest, m.longest) }

// AwaitReady waits until every node follows the leader. Nodes that are not polled must pass the
// readiness check. The returned state is a description for the log.
func (m *Monitor) AwaitReady(ctx context.Context) (state string, err error) {
	o := m.Observer
	if o.System == nil {
		return "every node is ready", m.allReady(ctx, o.Present())
	}
	leader, err := o.Leader(ctx)
	if err == nil {
		_, err = o.CaughtUp(ctx)
	}
	if err == nil {
		err = m.allReady(ctx, slices.DeleteFunc(o.Present(), o.Polls))
	}
	if regional, ok := o.System.(systems.Regional); ok && regional.HasRegion() && err == nil {
		_, err = o.RegionLeader(ctx)
	}
	return leader + " is the leader", err
}

// allReady waits until each of these nodes passes the readiness check. The error names those that
// do not.
func (m *Monitor) allReady(ctx context.Context, nodes []string) error {
	return nodeset.Each(nodes, func(node string) error {
		up, cancel := m.Observer.WhileUp(ctx, func() []string { return []string{node} })
		defer cancel()
		err := m.awaitNode(up, node)
		if errors.Is(context.Cause(up), observer.ErrGone) {
			return observer.ErrGone
		}
		return err
	})
}

// awaitNode waits until a node passes the readiness check.
func (m *Monitor) awaitNode(ctx context.Context, node string) error {
	return m.Observer.Program.AwaitReady(ctx, m.Observer.Cluster, node, nil)
}

// Back waits until a restarted node answers, leads or follows the leader, and has applied what the
// leader had committed when the wait began. A node that is not polled must pass the readiness
// check.
func (m *Monitor) Back(ctx context.Context, node string) error {
	if !m.Observer.Polls(node) {
		return m.awaitNode(ctx, node)
	}
	return m.Observer.AwaitApplied(ctx, node)
}

// recovered says which member is not ready, does not yet follow the leader, does not serve as it
// did before the first fault, or lists other members than the rest. The error names one that has
// exited, for which it is no use to wait.
func (m *Monitor) recovered(ctx context.Context) (missing string, err error) {
	if err := m.Gone(ctx); err != nil {
		return "", err
	}
	m.noteRecovery(true)
	defer func() { m.noteRecovery(missing != "") }()
	// Many nodes crash a moment after their restart, when this wait has begun.
	up, stop := context.WithCancel(ctx)
	defer stop()
	go wait.Once(up, func() bool { return m.Gone(up) != nil }, stop)
	late := m.notFollowing(up) // ranks second, because a time-out between two polls also sets it
	if late == "" && !m.Unserved() {
		late = m.notReady(up)
	}
	if err := m.Gone(ctx); err != nil {
		return "", err
	}
	missing = cmp.Or(m.notResumed(m.at(reads), m.at(writes)), late)
	if missing == "" { // the next restart could repair a wrong list
		if missing, err = m.Disagreement(ctx); err != nil {
			missing = err.Error()
		}
	}
	if took := m.sinceFault(); missing == "" && took > 0 && m.Recovered != nil {
		m.Recovered(took)
	}
	return missing, nil
}

// United reports whether the system has written since the last fault, all members follow its
// leader, and nothing else can explain a difference between them.
func (m *Monitor) United(ctx context.Context) bool {
	serves := m.wroteAgain(m.Writers)
	return serves && !m.harmed && !m.Disturbed() && m.notFollowing(ctx) == "" && ctx.Err() == nil
}

// Gone reports a member that has exited by itself, and is still down.
func (m *Monitor) Gone(ctx context.Context) error {
	for _, node := range m.Observer.Present() {
		if m.Crashed(node) && m.Observer.Exited(ctx, node) {
			return fmt.Errorf("%s has exited", node)
		}
	}
	return nil
}

// Overdue returns for how long after the last fault the run has waited in vain for a write, or for
// a member to serve or to follow again. It is 0 if the system is back.
func (m *Monitor) Overdue() time.Duration {
	if !m.back(m.at(reads), m.at(writes)) {
		return m.sinceFault()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.behind
}

// Unserved reports whether a member has not served since the last fault what it served before the
// first one.
func (m *Monitor) Unserved() bool { return m.notResumed(m.at(reads), m.at(writes)) != "" }

// notFollowing is Back for all members that are polled, if they have one leader. It says what is
// missing, or returns "".
func (m *Monitor) notFollowing(ctx context.Context) string {
	o := m.Observer
	nodes := slices.DeleteFunc(o.Present(), func(node string) bool { return !o.Polls(node) })
	if len(nodes) == 0 || len(o.Layout.DataAt) > 1 {
		return ""
	}
	if err := o.AwaitApplied(ctx, nodes...); err != nil {
		return err.Error()
	}
	for _, node := range nodes {
		if why := m.astray(node); why != "" {
			return node + ": " + why
		}
	}
	return ""
}

// notReady waits for the members that were away, and are not polled. Each must serve a client or
// pass the readiness check. It says what is missing, or returns "".
func (m *Monitor) notReady(ctx context.Context) string {
	for _, node := range m.Observer.Present() {
		serves := func() bool { return m.servedAgain(node) }
		if m.Observer.Polls(node) || !m.WasAway(node) || serves() {
			continue
		}
		silent, stop := context.WithCancel(ctx)
		go wait.Once(silent, serves, stop)
		err := m.awaitNode(silent, node)
		if stop(); err != nil && !serves() {
			return node + ": " + err.Error()
		}
	}
	return ""
}

// astray describes a node that does not follow the leader, or returns "". A node that has never
// named a leader may be unable to do so, or may not have joined yet. It is blamed only if it should
// have served clients from the start, and never has.
func (m *Monitor) astray(node string) string {
	o := m.Observer
	why := o.Astray(node)
	switch {
	case why == "" || o.EverNamedLeader(node):
		return why
	case o.Layout.Founders(m.Writers).Has(node) && !m.everServed(node):
		return why + "; in the whole run, it has neither named a leader nor served a client"
	}
	return ""
}

// at returns the members at which clients may ask for a kind of operation.
func (m *Monitor) at(k kind) []string {
	return slices.DeleteFunc(m.Observer.Present(), func(n string) bool { return !slices.Contains(m.places(k), n) })
}

func (m *Monitor) places(k kind) []string {
	return map[kind][]string{reads: m.Readers, writes: m.Writers}[k]
}
