package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/nodeset"
	"schism/nemesis/internal/clientlink"
)

// Health knows how the nodes themselves see their state.
type Health interface {
	// Back waits until a restarted node takes part again: it answers, it follows or leads, and it has
	// applied everything that was committed before it came back.
	Back(ctx context.Context, node string) error
}

// Leadership knows who leads.
type Leadership interface {
	// Leader returns the node that currently reports itself as leader; of several, the one with the
	// highest term. It waits until there is one, or until ctx ends.
	Leader(ctx context.Context) (string, error)
	// RegionLeader returns the node that currently reports that it holds the region lease; of several,
	// the one with the highest epoch. It waits in the same way.
	RegionLeader(ctx context.Context) (string, error)
	// LastLeaders returns the node that Leader returns, and the last other node that led before it
	// since the clients began. It waits until there are both.
	LastLeaders(ctx context.Context) (leader, former string, err error)
}

// Recorder is the part of a history that the nemesis needs.
type Recorder interface {
	Record(history.Event) (history.Event, error)
}

// Env is what faults act on. Overlapping faults share it: a link stays cut, and a node down, until
// the last fault that holds it ends.
type Env struct {
	Cluster  cluster.Cluster
	Health   Health   // nil: a node counts as back when its process runs
	Asker    Asker    // nil: the schedule sends no operations
	Clients  Clients  // nil: there are none
	Control  Control  // nil: the nodes have no control port
	Board    *Board   // the announcements of their failpoints; nil without Control
	Disks    Disks    // needed by corrupt-tail
	Recorder Recorder // records how nodes react to damaged disks; needed with Disks
	// Clocks changes the wall clocks of the nodes; nil: Cluster does.
	Clocks cluster.WallClocks
	// Written reports whether the system has served a write that was sent after the last fault began
	// or ended; nil: no condition asks for that.
	Written func() bool
	// NextWrite returns a function that reports whether the system has served a write that was sent
	// after this call. It may be nil.
	NextWrite func() (served func() bool)
	// Stalled reports whether it has served writes before that, but none since; nil: it never stalls.
	Stalled func() bool
	// SoleWriter returns the node that alone accepts writes, or "". It may be nil.
	SoleWriter func() string
	// Recovered says why a node is not back, or returns "". It may wait until its context ends. An
	// error ends the wait. nil: a write is enough.
	Recovered func(context.Context) (missing string, err error)
	// Layout says what the nodes are for.
	Layout history.Layout
	// ClientLinks is needed by faults that name the clients.
	ClientLinks *clientlink.Links
	// Startup is how long the cluster needed to start. A node that is restarted may need that again.
	Startup time.Duration
	// Election is about how long the system takes to notice that its leader is gone.
	Election time.Duration
	// Failover is how long the writes then stop; 0: unknown.
	Failover time.Duration
	// Roster knows the members; nil: the Env makes one. Members is needed to change them, and so is
	// Recorder.
	Roster  *Roster
	Members Membership
	// Offers are the transfer and the maintenance that the system has without a control port.
	Offers Offers
	// Ready waits until a node passes its readiness check; nil: there is none.
	Ready func(ctx context.Context, node string) error
	// Runs returns what a node runs after an upgrade. Its log begins at an offset. It may be nil.
	Runs func(ctx context.Context, node, upgrade string, offset int64) history.Tested
	// Report receives the crash of a node during its shutdown, and a stuck change. It may be nil.
	Report func(cluster.Incident)
	// Patience returns how long a change of the members may be stuck; nil: forever. It needs Written
	// and Report.
	Patience func() time.Duration

	ledgers
	rostering sync.Once  // makes the Roster, if there is none
	standing  sync.Mutex // keeps the events about members in the order of the changes
	worked    sync.Map   // the offers and the removals that have succeeded
}

// start starts a node in the state that the active faults demand. The node still holds its election
// timer if it did so when it went down. If such a fault began or ended in the meantime, start
// corrects the timer. It does so under the lock of the ledger: otherwise, a fault that ends at this
// moment could release the timer first, and start would then stop it for good.
func (e *Env) start(ctx context.Context, node string) error {
	preparing, prepared := forUndo(ctx)
	starts, err := e.prepare(preparing, node)
	prepared()
	if !starts {
		return err
	}
	e.restarted.Store(node, true)
	e.exited.Delete(node)
	e.starts.Add(1)
	starting, started := forUndo(ctx)
	err = e.Cluster.StartNode(starting, node)
	started()
	if err != nil && e.Roster.MayExit(node) {
		return nil
	}
	ctx, cancel := forUndo(ctx)
	defer cancel()
	if hurt, ok := e.damaged.find(node); ok {
		var up bool
		up, err = e.startDamaged(ctx, node, hurt, err)
		if !up {
			return err
		}
	}
	if err != nil || e.Control == nil {
		return err
	}
	if _, trapped := e.trapped.Load(node); trapped && !e.timersUsed.Load() {
		return nil // its disk may hold a call for the next fault, and the port opens only after that call
	}
	return e.heldTimers.change([]string{node}, 0, func(held, _ []string) error {
		want := slices.Contains(held, node)
		_, err := e.reach(ctx, node, func() error {
			if is, err := e.Control.ElectionHeld(ctx, node); err != nil || is == want {
				return err
			}
			return e.Control.HoldElection(ctx, node, want)
		})
		if err != nil {
			return fmt.Errorf("stop the election timer of %s again: %w", node, err)
		}
		return nil
	})
}

// restart kills what is left of a node, and starts it.
func (e *Env) restart(ctx context.Context, node string) error {
	if err := e.Cluster.KillNode(ctx, node); err != nil {
		return err
	}
	return e.start(ctx, node)
}

// release ends one hold on each node that is down, and starts those that no other fault holds.
func (e *Env) release(ctx context.Context, nodes []string) error {
	return e.down.change(nodes, -1, func(_, changed []string) error {
		return nodeset.Each(changed, func(node string) error { return e.start(ctx, node) })
	})
}

func (e *Env) clocks() cluster.WallClocks {
	if e.Clocks != nil {
		return e.Clocks
	}
	return e.Cluster
}

// Restarted reports whether a fault has started the node again.
func (e *Env) Restarted(node string) bool {
	_, was := e.restarted.Load(node)
	return was
}

// NoteExit notes that a node has exited by itself, so that no fault waits for it to run again.
func (e *Env) NoteExit(node string) { e.exited.Store(node, true) }

// exitedAgain reports whether a node has exited by itself since a fault last started it.
func (e *Env) exitedAgain(node string) bool {
	_, exited := e.exited.Load(node)
	return exited && e.Restarted(node)
}

// errExited ends the wait for the end of a fault.
var errExited = errors.New("it exited again after its start")

// KeepsDown reports whether a fault keeps the node down. The fault starts the node when it ends.
func (e *Env) KeepsDown(node string) bool { return e.down.holds(node) }

// reach calls do, which uses a node's control port, until it succeeds: a node that is just starting
// refuses connections for a while. If the node is down, reach returns up = false and no error.
func (e *Env) reach(ctx context.Context, node string, do func() error) (up bool, err error) {
	for {
		if up, err = e.running(ctx, node); err != nil || !up {
			return up, err
		}
		if err = do(); err == nil {
			return true, nil
		}
		clock.Sleep(ctx, startPoll)
		if ctx.Err() != nil {
			return true, err
		}
	}
}

// startPoll is the time between two attempts to reach a node that is starting.
const startPoll = 10 * time.Millisecond

// running asks the operating system whether the node's process exists, frozen or not.
func (e *Env) running(ctx context.Context, node string) (bool, error) {
	state, err := e.Cluster.State(ctx, node)
	return err == nil && state != cluster.Stopped, err
}

// frozen asks the operating system whether the node's process is paused.
func (e *Env) frozen(ctx context.Context, node string) (bool, error) {
	state, err := e.Cluster.State(ctx, node)
	return err == nil && state == cluster.Paused, err
}

// cut adds a hold on each link (by is +1) or removes one (-1). A link is cut while any fault holds
// it.
func (e *Env) cut(ctx context.Context, links []cluster.Link, by int) error {
	return e.cuts.change(links, by, func(held, _ []cluster.Link) error {
		slices.SortFunc(held, compareLinks)
		return e.Cluster.SetCuts(ctx, held)
	})
}

func compareLinks(a, b cluster.Link) int {
	return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
}
