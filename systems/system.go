// Package systems defines what a system under test can do. Each system has a folder below this one.
// schism only talks to a system through these interfaces.
package systems

import (
	"context"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
)

// System is a system under test with its settings: a pointer to a struct, whose `yaml` tags are the
// scenario's cluster.options.
//
// These methods are all that a system needs. The other interfaces of this package are optional
// abilities, found by type assertion. `schism plan` refuses a scenario that needs an ability which
// its system lacks.
type System interface {
	// Check reports invalid settings.
	Check(d *strictyaml.Document)
	// Program says how a node is run; the binary is schism's own.
	Program(binary string) cluster.Program
}

// Leader is an optional ability of a System: its nodes say who leads. Selectors and conditions can
// name the leader then, and the report shows the role of each node.
type Leader interface {
	System
	// Status is what the node says about itself.
	Status(ctx context.Context, n cluster.Node) (Status, error)
}

// Status is what a node says about itself. No safety checker ever sees it.
type Status struct {
	// Role has the term 0 in a system without terms. If several nodes claim to lead, the one with
	// the highest term counts, and among equal terms the newest claim.
	history.Role
	// Commit and Applied are positions in the log, 0 in a system without one.
	Commit  uint64
	Applied uint64
	// CommitUnknown says that a new leader has not yet learned what the leaders before it had
	// committed, so that Commit may be too low (Raft paper, section 8).
	CommitUnknown bool
	// Leaderless says that the node knows no leader, although it would name one as a follower. A
	// system with terms need not set it.
	Leaderless bool
}

// Costly is an optional interface of a Leader whose Status is expensive. PollEvery is the interval
// at which each node is polled.
type Costly interface {
	Leader
	PollEvery() time.Duration
}

// Termless marks a Leader without terms. Two of its nodes may lead for a while without an error of
// the system, so the check one-leader does not apply.
type Termless interface {
	Leader
	Termless()
}

// Settling is an optional interface of a System that can report whether the nodes agree again after
// the last fault.
type Settling interface {
	System
	// Settled asks one node. It returns nil if the nodes agree.
	Settled(ctx context.Context, n cluster.Node) error
}

// State is an optional ability of a Leader: what one node holds can be read without asking another
// one. The check final-reads compares the nodes by it, once they have applied what the leader has
// committed. A run of a system without State ends with reads through every node instead.
type State interface {
	Leader
	// State is all that the node holds. Its error goes into the history: it begins with
	// history.Malformed if the answer came in full and makes no sense.
	State(ctx context.Context, n cluster.Node) (history.FinalState, error)
}

// Changeable is an optional ability of a System: nodes can join and leave while it runs.
type Changeable interface {
	System
	// Membership is nil if its settings do not allow that.
	Membership() nemesis.Membership
}

// Offering is an optional ability of a System: an operator can move its leader, or order
// maintenance. A transfer also needs Leader.
type Offering interface {
	System
	Offers() nemesis.Offers
}

// Controllable is an optional ability of a System: nodes that can be worked from within.
type Controllable interface {
	System
	// Controlled says whether its settings open the port.
	Controlled() bool
	// Failpoints are the names of the places at which a node can be trapped.
	Failpoints() []string
	// Within works the nodes of a cluster.
	Within(c cluster.Cluster) nemesis.Control
	// Release undoes whatever was set within the node, and returns what was: "the failpoint ack.hold
	// was still armed; it is disarmed".
	Release(ctx context.Context, n cluster.Node) (left []string, err error)
	// Announcements follows what the failpoints of the node announce until the stream breaks, or
	// ctx ends. Open is called when nothing can be missed any more.
	Announcements(ctx context.Context, n cluster.Node, open func(), heard func(history.Announcement)) error
}

// Logged is an optional ability of a System: it tells where the log of a node ends on its disk.
type Logged interface {
	System
	// NewestLog is the one of a data directory's files to which the node wrote last; "" if there is
	// none.
	NewestLog(files []string) string
	// LastRecord finds the last whole record of such a file that the node may have promised to
	// keep. Its error says that there is none.
	LastRecord(content []byte) (LogRecord, error)
}

// LogRecord is where a record stands in its file.
type LogRecord struct {
	Offset int64
	Byte   int64 // of its content: a change of it damages this record and no other
}

// Elector is a System that elects leaders after a time without one.
type Elector interface {
	// LeastElectionTimeout is the shortest time without a leader's word after which a node may
	// campaign.
	LeastElectionTimeout() time.Duration
}

// Drifting is a System that says how wrong the speed of a clock may be.
type Drifting interface {
	// ToleratedDrift is 0.1 if the system keeps its promises with clocks at 0.9 to 1.1 times the real
	// speed.
	ToleratedDrift() float64
}

// FixedReplicas is a System whose data has a fixed number of replicas. It may accept the removal of
// all members but one, and then owes nothing.
type FixedReplicas interface{ FixedReplicas() }

// ControlPort is the name of the port of a Controllable system.
const ControlPort = "control"

// Regional is a System in which one node may lead a region: it serves all clients then, and need
// not be the leader.
type Regional interface {
	HasRegion() bool
}

// Defective is a System with known bugs that can be switched on, to prove what a test finds.
type Defective interface {
	System
	// SwitchedOn are the names of those that are on.
	SwitchedOn() []string
	// With is the system with just these on.
	With(defects []string) System
}
