// Package targetnode runs one node of the bundled key-value store. Several nodes form a cluster,
// and keep equal copies of the data with the Raft consensus algorithm. schism tests itself with
// this store: a scenario can switch on a known bug of the store, and schism must find it.
//
// Package raft contains the algorithm and uses no clock, disk or network. This package connects it
// to all three. One loop passes messages, client requests and the time to the algorithm, and
// carries out what it decides. Other packages below this folder store the log on disk (storage),
// connect the nodes (transport), hold the data (kv) and serve the clients (api).
package targetnode

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"

	"schism/targetnode/raft"
)

// Peer is a member of the cluster.
type Peer struct {
	Name string
	Addr string // host:port of its peer listener, as seen from this node; unused for this node itself
}

// ParsePeers parses a list like n1=10.0.0.1:7000,n2=10.0.0.2:7000. The order of the list numbers
// the nodes, so every node of a cluster needs the same names in the same order.
func ParsePeers(list string) ([]Peer, error) {
	var peers []Peer
	for item := range strings.SplitSeq(list, ",") {
		name, addr, ok := strings.Cut(item, "=")
		if !ok || name == "" || addr == "" {
			return nil, fmt.Errorf("peer %q: want name=host:port", item)
		}
		peers = append(peers, Peer{name, addr})
	}
	return peers, nil
}

// Config configures a node. DefaultConfig fills in the fields that have a sensible default.
type Config struct {
	Name  string
	Peers []Peer // the initial members; all nodes need the same names in the same order, forever
	// Reach has the addresses of later members, if this node needs others than the cluster has for
	// them.
	Reach []Peer
	// Number is set for a node that joins later. The reply to the request that adds the node contains
	// its number. 0 means that the node is one of the peers.
	Number int

	DataDir      string // created if missing; used by this node alone
	ListenClient string // host:port of the HTTP interface
	ListenPeer   string // host:port of the Raft transport

	// ListenControl is the host:port of the control interface, through which a test triggers faults
	// inside this node. Everyone who can reach it can crash the node. "" disables it.
	ListenControl string

	Reads             string        // local, read-index or lease
	ElectionTimeout   time.Duration // minimum; each wait is random between one and two of it, in large clusters more
	HeartbeatInterval time.Duration // 0: a sixth of the election timeout
	PreVote           bool
	CheckQuorum       bool
	ClockError        float64       // the leases rely on it: the maximum rate error of a clock
	RegionLease       time.Duration // 0: none; otherwise the region leader serves all clients, and Reads has no effect
	RegionHome        string        // the peer that takes the region lease first; "": any node but the Raft leader
	Defects           []string      // known bugs to switch on, see KnownDefects

	SnapshotEntries int // applied entries between two snapshots; a snapshot replaces the log before it

	OpTimeout time.Duration // after this time, an operation is answered as not served or unknown
	Seed      uint64        // for the random election timeouts; 0: a random seed
	Log       *slog.Logger  // nil: text on standard error
}

// DefaultConfig returns the configuration of a correct node. Name, peers and addresses are missing.
func DefaultConfig() Config {
	return Config{
		Reads:           "read-index",
		ElectionTimeout: 300 * time.Millisecond,
		PreVote:         true,
		CheckQuorum:     true,
		ClockError:      0.01,
		SnapshotEntries: 10000,
		OpTimeout:       5 * time.Second,
	}
}

const (
	minElectionTimeout = 10 * time.Millisecond // shorter timeouts drown in the scheduling delays
	maxElectionTimeout = 10 * time.Minute

	minRegionLease = 100 * time.Millisecond
	maxRegionLease = 10 * time.Minute
)

// Validate returns everything that is wrong with the configuration.
func (c *Config) Validate() error {
	var errs []error
	wrong := func(bad bool, format string, args ...any) {
		if bad {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	wrong(c.Name == "", "the node has no name")
	wrong(c.Name != "" && c.id() == 0, "%s is not among the peers %s and has no number to join with",
		c.Name, c.names())
	wrong(!validName(c.Name), "the name is %q: it must not contain = or commas", c.Name)
	wrong(c.Number != 0 && c.Number <= len(c.Peers),
		"%s cannot join as node %d: the first %d numbers belong to the peers", c.Name, c.Number, len(c.Peers))
	for i, p := range c.Peers {
		wrong(slices.ContainsFunc(c.Peers[:i], func(q Peer) bool { return q.Name == p.Name }), "the peers contain %s twice",
			p.Name)
		wrong(!validAddr(p.Addr), "peer %s has the address %q: want host:port", p.Name, p.Addr)
	}
	wrong(c.DataDir == "", "there is no data directory")
	wrong(!validAddr(c.ListenClient), "the client address is %q: want host:port", c.ListenClient)
	wrong(!validAddr(c.ListenPeer), "the peer address is %q: want host:port", c.ListenPeer)
	wrong(c.ListenControl != "" && !validAddr(c.ListenControl), "the control address is %q: want host:port",
		c.ListenControl)
	wrong(c.OpTimeout <= 0, "the operation time-out is %v: it must be positive", c.OpTimeout)
	wrong(c.SnapshotEntries < 1, "the snapshot interval is %d entries: it must be at least 1", c.SnapshotEntries)
	c.checkProtocol(wrong)
	_, unknown := parseDefects(c.Defects)
	return errors.Join(append(errs, unknown)...)
}

func (c *Config) checkProtocol(wrong func(bool, string, ...any)) {
	mode, known := readModes[c.Reads]
	wrong(!known, "unknown read mode %q: want local, read-index or lease", c.Reads)
	wrong(mode == raft.ReadLease && !c.CheckQuorum,
		"lease reads need check-quorum: without it, another leader can be elected during the lease")
	wrong(c.ElectionTimeout < minElectionTimeout || c.ElectionTimeout > maxElectionTimeout,
		"the election timeout is %v: it must be between %v and %v", c.ElectionTimeout, minElectionTimeout,
		maxElectionTimeout)
	wrong(c.HeartbeatInterval < 0 || c.HeartbeatInterval > c.ElectionTimeout/2,
		"the heartbeat interval is %v: it must be at most half of the election timeout of %v, or one lost heartbeat "+
			"causes an election",
		c.HeartbeatInterval, c.ElectionTimeout)
	wrong(c.RegionLease != 0 && (c.RegionLease < minRegionLease || c.RegionLease > maxRegionLease),
		"the region lease is %v: it must be between %v and %v, or 0 for none", c.RegionLease, minRegionLease, maxRegionLease)
	wrong(c.RegionHome != "" && c.idOf(c.RegionHome) == 0,
		"the region home %s is not among the peers %s", c.RegionHome, c.names())
	wrong(c.RegionLease == 0 && slices.ContainsFunc(c.Defects, isRegionDefect),
		"the defects %v need a region lease: set its duration", c.Defects)
	wrong(!(c.ClockError >= 0 && c.ClockError <= 0.5), "the clock error is %v: it must be between 0 and 0.5",
		c.ClockError)
}

var readModes = map[string]raft.ReadMode{
	"lease":      raft.ReadLease,
	"local":      raft.ReadLocal,
	"read-index": raft.ReadIndex,
}

func validAddr(addr string) bool {
	_, port, err := net.SplitHostPort(addr)
	return err == nil && port != ""
}

// id returns the node's number: Number if it is set, else the node's place among the peers, counted
// from 1. 0 means that it has none.
func (c *Config) id() raft.NodeID {
	if c.Number != 0 {
		return raft.NodeID(c.Number)
	}
	return c.idOf(c.Name)
}

func (c *Config) idOf(name string) raft.NodeID { return book(c.Peers).idOf(name) }

func (c *Config) names() string { return book(c.Peers).names() }

// identity names the node that a data directory belongs to. It contains the order of the peers,
// because votes on disk refer to nodes by number.
func (c *Config) identity() string {
	if c.Number != 0 {
		return fmt.Sprintf("%s, node %d, of %s", c.Name, c.Number, c.names())
	}
	return fmt.Sprintf("%s of %s", c.Name, c.names())
}

const (
	maxAppendBytes = 1 << 20
	maxInflight    = 32 // unanswered appends per follower
)

func (c *Config) raftConfig(restarted bool, defects raft.Defects) (raft.Config, error) {
	rc := raft.Config{
		ID:                c.id(),
		ElectionTimeout:   raft.Duration(c.ElectionTimeout),
		HeartbeatInterval: raft.Duration(cmp.Or(c.HeartbeatInterval, c.ElectionTimeout/6)),
		PreVote:           c.PreVote,
		CheckQuorum:       c.CheckQuorum,
		ClockError:        c.ClockError,
		Lease:             readModes[c.Reads] == raft.ReadLease,
		Restarted:         restarted,
		MaxAppendBytes:    maxAppendBytes,
		MaxInflight:       maxInflight,
		CatchUp:           c.SnapshotEntries,
		Seed:              cmp.Or(c.Seed, rand.Uint64()),
		Defects:           defects,
	}
	for i := range c.Peers {
		rc.Nodes = append(rc.Nodes, raft.NodeID(i+1))
	}
	return rc, rc.Validate()
}
