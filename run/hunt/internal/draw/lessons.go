package draw

import (
	"strings"
	"time"

	"schism/cluster"
	"schism/internal/logline"
	"schism/nemesis"
	"schism/run/internal/census"
)

// Lessons is what a hunt has learned from its runs.
type Lessons struct {
	Startup time.Duration // how long the cluster needs to start
	Slower  int           // how often to double the wait for a recovery
	Ease    int           // how often to halve the load, and to double the time-outs
	Pace    Pace
	Without []string // kinds of faults to leave out, unless no others are left
	Avoided []string // the same for those that lead to findings. A theme's first turn may have them
	Failing []string // workloads that are invalid without a failure
	Moments []Moment // at which to strike, the most urgent first
	Leader  Leadership
	Running map[string]int     // how many runs of each opening go on
	Seconds map[string]float64 // how long a turn of each recipe has taken on average
	Turns   Turns              // must not be nil
}

// SlowStart is the time from which a new cluster costs more than the faults of a short run.
const SlowStart = 10 * time.Second

// In Lessons.Without, these stand for steps of several kinds.
const (
	Disks   = "disks"   // all that need disks that can fail
	Rejoins = "rejoins" // all that may add a node which was a member before
)

// Leadership is what the runs of the recipe Failovers have shown.
type Leadership struct {
	Tries int  `json:"tries,omitempty"`
	Known bool `json:"known,omitempty"`
	// Leads is true if writes stop without the leader, or without the node that is guessed to be
	// it.
	Leads bool `json:"leads,omitempty"`
	// Failover is how long they stop; 0: until that node is back.
	Failover time.Duration `json:"failover,omitempty"`
	// AfterCut is how long they stop if that node is cut off or frozen; 0: unknown.
	AfterCut time.Duration `json:"after_cut,omitempty"`
	// QuickestCut is the shortest of those times. A split vote can make a single one much longer.
	QuickestCut time.Duration `json:"quickest_cut,omitempty"`
	// Missed is the first kind of fault after which no node took over in a new cluster, and Waited
	// the longest of those waits. Late is the failover after that fault in a settled cluster.
	Missed string        `json:"missed,omitempty"`
	Waited time.Duration `json:"waited,omitempty"`
	Late   time.Duration `json:"late,omitempty"`
	// Degraded is how long even the quickest write takes while a node is away; 0: as long as ever.
	Degraded time.Duration `json:"degraded,omitempty"`
	// AtRest is a time within which a node takes over while the clients rest; 0: none is known.
	AtRest time.Duration `json:"at_rest,omitempty"`
	// Spared is the longest gap in the writes while each node in turn was away. It is 0 if the system
	// needs one of them. Only systems that seem to have no leader are tested so.
	Spared time.Duration `json:"spared,omitempty"`
	// Unnamed is true if the nodes name no leader while the old one is away, although writes succeed.
	Unnamed bool `json:"unnamed,omitempty"`
	// Forwards is true if the clients of all nodes get their writes to the leader.
	Forwards bool `json:"forwards,omitempty"`
}

// Untimed reports whether the hunt has given up timing a failover.
func (l Leadership) Untimed() bool { return !l.Known && l.Tries >= mostTries }

// SlowToPause reports whether a run would take long if it ended by pausing nodes. Each pause may
// cost a failover.
func (l Leadership) SlowToPause() bool { return max(l.Failover, l.AfterCut, l.Spared) > enoughTime/2 }

// Settle returns how long a new cluster must run before it can fail over.
func (l Leadership) Settle() time.Duration {
	if 0 < l.Late && l.Late*3/2 < l.Waited { // else the first wait may have been too short: failovers vary
		return Settling
	}
	return 0
}

// Moment is a kind of line or call that the system has shown, and what the hunt has done about it.
type Moment struct {
	census.Kind
	After  bool `json:"after_call,omitempty"` // most calls are two moments
	Runs   int  `json:"runs"`                 // that have shown it
	Calm   int  `json:"calm,omitempty"`       // those that have shown it before any fault
	Tried  int  `json:"tried,omitempty"`      // how many steps were to wait for it
	Struck int  `json:"struck,omitempty"`
	Missed int  `json:"missed,omitempty"` // how often it did not come in time

	hit int // which call of its kind; 0: the first
}

// Repeats reports whether the files are mostly the same as at a neighbouring moment. What matters
// is the state before an fsync, and after any other call.
func (m Moment) Repeats() bool {
	return m.Call != "" && strings.HasPrefix(m.Call, cluster.CallFsync+" ") == m.After
}

// Until returns the condition that waits for the moment at some nodes, or at all. It is optional,
// so a run tests a plain fault if the moment does not come.
func (m Moment) Until(at ...nemesis.Selector) nemesis.Condition {
	name, files, _ := strings.Cut(m.Call, " ")
	c := &nemesis.Moment{Log: logline.Pattern(m.Line), Before: name, Files: files, Hit: m.hit, At: at, Optional: true}
	if m.After {
		c.Before, c.After = "", name
	}
	return nemesis.UntilMoment(c)
}
