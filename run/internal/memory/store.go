package memory

import (
	"context"
	"slices"
	"syscall"
	"time"

	"schism/cluster"
	"schism/history"
)

// The defects that a scenario can name in cluster.options.defects.
const (
	staleReads    = "stale-reads"    // a node without a leader answers reads from its own state
	lostWrites    = "lost-writes"    // all data is gone when all nodes are down
	deposedStuck  = "deposed-stuck"  // a leader that is deposed applies nothing more
	deposedSlow   = "deposed-slow"   // it applies one entry in each slowApply
	deposedAstray = "deposed-astray" // it follows no leader any more
	deposedLate   = "deposed-late"   // it follows the next leader only after backOff
	deposedLoads  = "deposed-loads"  // no defect: it applies nothing for loadTime
	deposedSkips  = "deposed-skips"  // it skips the entries that it has missed
	deposedDead   = "deposed-dead"   // it holds nothing more and never votes, but forwards requests
	neverJoins    = "never-joins"    // the last node follows no leader from the start
	leadsAlone    = "leads-alone"    // with never-joins: it claims to lead
	forwardsAgain = "forwards-again" // a follower that missed the answer sends a write again
	loadDelays    = "load-delays"    // each request of a client puts an election off
	wedged        = "wedged"         // all leaders but the first refuse writes
	rottenKey     = "rotten-key"     // after a failover, no node can read the key x
	idleReads     = "idle-reads"     // after a second without a write, no read is served until the next one
	writesHang    = "writes-hang"    // with wedged: they never answer them
	leaderOnly    = "leader-only"    // no defect: the other nodes refuse clients
	noPositions   = "no-positions"   // no defect: a status has no term and no position in the log
	namesNone     = "names-none"     // no defect: the status of the last node never names a leader
	namesWithAll  = "names-with-all" // no defect: a status names a leader only if all nodes talk to it
	threeReplicas = "three-replicas" // no defect: a write also needs two of n1, n2 and n3
	evicts        = "evicts"         // no defect: it waits for a silent node, which must then rejoin
	awaitsPaused  = "awaits-paused"  // no defect: writes wait 13 s for a paused node, unless just deposed
	hastyClient   = "hasty-client"   // no defect: the client gives up such a write after a second
	needsLast     = "needs-last"     // no defect: each write needs the last node
	noFailover    = "no-failover"    // no defect: only the first node can lead
	noLeader      = "no-leader"      // no defect: another node leads at once, as if there were no leader
	slowCopies    = "slow-copies"    // no defect: the same until it has led for ten seconds in a row

	declines       = "declines"        // no defect: it refuses all changes of its members
	beginsChanges  = "begins-changes"  // no defect: it says that it only begins them, and drops the first
	takesBack      = "takes-back"      // no defect: all list a removal that the next write replaces
	listsEarly     = "lists-early"     // no defect: a leader lists one removal before it is committed
	deposedRefuses = "deposed-refuses" // a leader that was once deposed refuses all removals
	ignoresChanges = "ignores-changes" // it accepts them, and does nothing
	revertsChanges = "reverts-changes" // a new leader goes back to the first members
	restartForgets = "restart-forgets" // a restarted node lists the first members for good
	keepsRemoval   = "keeps-removal"   // a leader without a majority drops a member from its own list
	staysOut       = "stays-out"       // an added node never lists the members
	joinsSlowly    = "joins-slowly"    // no defect: it lists them after joinTime
	cannotStart    = "cannot-start"    // in an upgrade: the node exits at its start

	offers            = "offers"             // no defect: it has a transfer and maintenance, unless it declines
	stepsDown         = "steps-down"         // no defect: its transfer takes no target
	compactionCrashes = "compaction-crashes" // a compaction crashes a node that has no leader
)

var defects = []string{staleReads, lostWrites, deposedStuck, deposedSlow, deposedAstray, deposedLate, deposedSkips,
	deposedLoads, wedged, writesHang, rottenKey, forwardsAgain, neverJoins, noPositions, namesNone, leadsAlone,
	leaderOnly, noFailover, declines, beginsChanges, ignoresChanges, restartForgets, cannotStart, keepsRemoval,
	deposedDead, loadDelays, threeReplicas, revertsChanges, offers, stepsDown, compactionCrashes, slowCopies, evicts,
	idleReads, takesBack, listsEarly, deposedRefuses, staysOut, joinsSlowly, noLeader, namesWithAll, awaitsPaused,
	hastyClient, needsLast}

const (
	// Latency is how long a node takes to answer.
	Latency = time.Millisecond
	// election is how long a majority needs to elect a leader.
	election  = 300 * time.Millisecond
	eviction  = 3 * time.Second // and as long again to rejoin
	slowApply = 7 * time.Second
	copyTime  = 10 * time.Second
	loadTime  = 45 * time.Second
	backOff   = 100 * time.Second
)

// entry is a committed write.
type entry struct {
	key   string
	value history.Value
}

// node has what one node knows. It learns nothing while it does not reach the leader.
type node struct {
	state   cluster.State
	hangs   bool
	refuses bool
	closed  bool
	crashes bool     // at its start
	starts  int      // so far
	lists   []string // as members
	omits   string   // from that list
	term    uint64
	leader  string
	deposed bool
	evicted bool
	worked  time.Time // when it last did
	loaded  time.Time // until then it applies nothing
	added   time.Time // when it was added; zero for an initial member
	away    time.Time // until then it follows no leader
	applied int       // entries of the log
	last    time.Time // when it applied the last of them
	data    data
}

func (n *node) works() bool { return n.state == cluster.Running && !n.hangs }

func (n *node) joins() bool { return !time.Now().Before(n.away) }

func (c *Cluster) has(defect string) bool { return slices.Contains(c.defects, defect) }

func (c *Cluster) founders() []string {
	return cluster.View{Nodes: c.spec.Nodes, Spares: c.spec.Spares}.Founders()
}

// talk reports whether two nodes work and hear each other.
func (c *Cluster) talk(a, b string) bool {
	return c.nodes[a].works() && c.nodes[b].works() &&
		!slices.Contains(c.cut, cluster.Link{From: a, To: b}) && !slices.Contains(c.cut, cluster.Link{From: b, To: a})
}

// count returns for how many members cond holds.
func (c *Cluster) count(cond func(name string) bool) (n int) {
	for _, name := range c.members {
		if cond(name) {
			n++
		}
	}
	return n
}

func (c *Cluster) hasMajority(name string) bool {
	follows := func(other string) bool {
		n := c.nodes[other]
		return c.talk(name, other) && n.joins() && !(n.deposed && c.has(deposedDead))
	}
	replica := func(other string) bool { return follows(other) && slices.Contains(c.spec.Nodes[:3], other) }
	if c.has(threeReplicas) && c.count(replica) < 2 {
		return false
	}
	return slices.Contains(c.members, name) && follows(name) && 2*c.count(follows) > len(c.members)
}

// served reports whether a node talks with a leader that has a majority.
func (c *Cluster) served(name string) bool {
	awaited := func(other string) bool { return !c.nodes[other].works() && c.nodes[other].joins() }
	if c.has(evicts) && c.count(awaited) > 0 || c.has(needsLast) && !c.nodes[c.lastNode()].works() {
		return false
	}
	return c.leader != "" && c.talk(c.leader, name) && c.nodes[name].joins() && slices.Contains(c.members, name)
}

// delay returns how long the answer to a write takes, and whether the client waits for it.
func (c *Cluster) delay() (took time.Duration, answered bool) {
	awaited := func(name string) bool {
		return !c.nodes[name].works() && (!c.nodes[name].deposed || time.Since(c.vacant) > time.Minute)
	}
	switch {
	case !c.has(awaitsPaused) || c.count(awaited) == 0:
		return 0, true
	case c.has(hastyClient):
		return time.Second, false
	}
	return 13 * time.Second, true
}

// heard reports whether the leader gets the messages of a node.
func (c *Cluster) heard(name string) bool {
	return c.leader != "" && !slices.Contains(c.cut, cluster.Link{From: name, To: c.leader})
}

// candidate returns the first of the nodes with a majority that have applied most, or "".
func (c *Cluster) candidate() (best string) {
	for i, name := range c.spec.Nodes {
		heir := !c.has(noFailover) && (c.copied || !c.has(slowCopies))
		able := c.hasMajority(name) && (i == 0 || heir) && c.nodes[name].joins()
		if able && (best == "" || c.nodes[name].applied > c.nodes[best].applied) {
			best = name
		}
	}
	return best
}

// step elects a leader if that is due. Then the nodes follow it.
func (c *Cluster) step() {
	if c.has(neverJoins) {
		c.nodes[c.lastNode()].away = time.Now().Add(24 * time.Hour)
	}
	if c.has(evicts) {
		c.evict()
	}
	if c.leader != "" && !c.hasMajority(c.leader) {
		c.leader, c.vacant = "", time.Now()
	}
	c.copied = c.copied || c.leader != "" && time.Since(c.vacant) >= copyTime
	switch next := c.candidate(); {
	case next == "":
		c.vacant = time.Now()
	case c.leader == "" && (time.Since(c.vacant) >= election || c.has(noLeader)):
		c.leader = next
		c.term++
		if c.has(leadsAlone) {
			alone := c.nodes[c.lastNode()] // in term 0, the others would seem to follow it until their next poll
			alone.leader, alone.term = c.lastNode(), c.term+1
		}
		if c.has(revertsChanges) {
			c.members = c.founders()
		}
	}
	if c.has(lostWrites) && c.count(func(name string) bool { return c.nodes[name].state != cluster.Stopped }) == 0 {
		c.log = nil
		for _, n := range c.nodes {
			n.applied = 0
			clear(n.data)
		}
	}
	for name, n := range c.nodes {
		if c.served(name) && n.leader == name && c.leader != name {
			c.depose(n)
		}
		if c.served(name) {
			n.term, n.leader = c.term, c.leader
			c.apply(n)
			n.lists = c.members
			if c.has(restartForgets) && n.starts > 1 {
				n.lists = c.founders()
			}
		}
	}
}

// evict lets a leader drop the nodes that have long been silent. They need a leader to rejoin.
func (c *Cluster) evict() {
	for _, n := range c.nodes {
		if n.works() {
			n.worked = time.Now()
		}
		if c.leader != "" && time.Since(n.worked) >= eviction || c.leader == "" && n.evicted {
			n.away = time.Now().Add(eviction)
		}
		n.evicted = !n.joins()
	}
}

// depose lets a leader learn that another node leads.
func (c *Cluster) depose(n *node) {
	n.deposed, n.leader = true, ""
	if c.has(deposedLoads) {
		n.loaded = time.Now().Add(loadTime)
	}
	switch {
	case c.has(deposedAstray):
		n.away = time.Now().Add(24 * time.Hour)
	case c.has(deposedLate):
		n.away = time.Now().Add(backOff)
	case c.has(deposedSkips):
		n.applied = len(c.log)
	}
}

func (c *Cluster) apply(n *node) {
	for _, e := range c.log[n.applied:] {
		if time.Now().Before(n.loaded) ||
			n.deposed && (c.has(deposedStuck) || c.has(deposedDead) ||
				c.has(deposedSlow) && time.Since(n.last) < slowApply) {
			return
		}
		n.data[e.key], n.last = e.value, time.Now()
		n.applied++
	}
}

const errRefused = syscall.ECONNREFUSED

// ask calls answer when a request has reached a node. A node that is paused or hangs lets it wait.
func ask(ctx context.Context, to cluster.Node, answer func(*Cluster, *node)) (err error) {
	found, ok := clusters.Load(to.Address(cluster.ClientPort))
	if !ok {
		return errRefused
	}
	c := found.(*Cluster)
	for waits, wait := true, Latency; waits; wait = 20 * Latency {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
		c.with(func() {
			switch n := c.nodes[to.Name]; {
			case n.state == cluster.Stopped || n.closed:
				waits, err = false, errRefused
			case n.works():
				waits = false
				answer(c, n)
			}
		})
	}
	return err
}
