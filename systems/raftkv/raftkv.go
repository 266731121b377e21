// Package raftkv runs the bundled Raft key-value store as a system under test. The store itself is
// package targetnode.
package raftkv

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/clients"
	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/systems"
)

// Store is the bundled key-value store with its settings; New makes one. Each node is a process
// `schism node`, and schism talks to it only over HTTP. None of the store's code is linked to the
// tester.
type Store struct {
	Reads       string `yaml:"reads"` // local, read-index, lease
	PreVote     bool   `yaml:"pre-vote"`
	CheckQuorum bool   `yaml:"check-quorum"`
	// take a snapshot after this many applied entries, and drop the log before it
	SnapshotEntries int           `yaml:"snapshot-entries"`
	ElectionTimeout time.Duration `yaml:"election-timeout"` // minimum; each timeout is random, up to twice this
	// maximum error of a clock's rate that leases must tolerate
	ClockError float64 `yaml:"clock-error"`
	// length of the lease of the region leader, which serves all clients, whatever Reads says; 0: no
	// region leader
	RegionLease time.Duration `yaml:"region-lease,omitempty"`
	RegionHome  string        `yaml:"region-home,omitempty"` // the first region leader; "": any node but the Raft leader
	Defects     []string      `yaml:"defects,omitempty,flow"`
	Control     bool          `yaml:"control,omitempty"` // open the control port, which faults inside a node need

	status *http.Client // shared by Status and State
}

var _ systems.State = (*Store)(nil)

// New returns a store with correct settings and without defects.
func New() *Store {
	return &Store{
		Reads: "read-index", PreVote: true, CheckQuorum: true,
		ElectionTimeout: 300 * time.Millisecond, ClockError: 0.01, SnapshotEntries: 10000,
		status: jsonhttp.NewPlainClient(),
	}
}

// LeastElectionTimeout returns the shortest time after which a node starts an election.
func (r *Store) LeastElectionTimeout() time.Duration { return r.ElectionTimeout }

// ToleratedDrift returns the error of clocks that leases allow for.
func (r *Store) ToleratedDrift() float64 { return r.ClockError }

// SwitchedOn returns the defects that are on.
func (r *Store) SwitchedOn() []string { return r.Defects }

// With returns a copy of the store with exactly these defects on.
func (r *Store) With(defects []string) systems.System {
	c := *r
	c.Defects = defects
	return &c
}

// HasRegion reports whether a region leader serves all clients.
func (r *Store) HasRegion() bool { return r.RegionLease > 0 }

func ReadModes() []string { return []string{"local", "read-index", "lease"} }

// Defects returns the known defects of the bundled store, sorted by name.
func Defects() []string {
	return []string{
		"ack-before-commit", "ack-before-fsync", "answer-cut-short", "applied-ahead-of-state",
		"change-before-term-commit", "check-quorum-as-lease", "commit-old-term",
		"corrupt-tail-keeps-voting", "counts-learners", "dedup-in-memory", "deposed-stops-applying",
		"fail-but-commits",
		"follower-commit-uncapped", "half-is-majority", "ignores-write-errors", "lease-from-ack-time",
		"lease-survives-transfer", "lease-wall-clock", "never-fsyncs", "no-dedup", "prevote-no-recency",
		"promotion-not-saved", "quorum-of-first-members",
		"read-index-ctx-reused", "read-index-no-noop", "reads-local", "refused-txn-keeps-writes",
		"region-no-expiry", "region-no-fence", "region-no-wait", "removed-leads-alone", "replay-leads-alone",
		"replay-skips-deletes", "restart-forgets-members", "restart-votes-at-once", "scan-misses-restored",
		"serve-before-replay",
		"session-expiry-local-clock", "snapshot-drops-newer-suffix", "snapshot-forgets-sessions",
		"snapshot-old-config", "state-applied-split", "truncate-always", "txn-reads-snapshot", "vote-ignores-last-term",
		"vote-not-persisted", "votes-twice", "watch-hides-gap", "wiped-disk-same-id",
	}
}

// Choices are for editors.
func (r *Store) Choices() map[string][]string {
	return map[string][]string{"reads": ReadModes(), "defects": Defects()}
}

// Check reports invalid settings.
func (r *Store) Check(d *strictyaml.Document) {
	for i := range r.Defects {
		if name, known := &r.Defects[i], Defects(); !slices.Contains(known, *name) {
			d.Errorf(strictyaml.DidYouMean(*name, known), []any{name, &r.Defects, r}, "unknown defect %q", *name)
		}
	}
	if !slices.Contains(ReadModes(), r.Reads) {
		d.Errorf(strictyaml.DidYouMean(r.Reads, ReadModes()), []any{&r.Reads, r}, "unknown way to read %q", r.Reads)
	}
	if r.Reads == "lease" && !r.CheckQuorum {
		d.Errorf("check-quorum: true", []any{&r.CheckQuorum, &r.Reads, r},
			"a lease is safe only if nodes refuse to vote while they hear the leader: it needs check-quorum")
	}
	if r.ElectionTimeout < 20*time.Millisecond || r.ElectionTimeout > time.Minute {
		d.Errorf("20ms to 1m", []any{&r.ElectionTimeout, r}, "an election timeout of %v", r.ElectionTimeout)
	}
	if r.RegionLease != 0 && (r.RegionLease < 100*time.Millisecond || r.RegionLease > 10*time.Minute) {
		d.Errorf("100ms to 10m, or leave it out", []any{&r.RegionLease, r}, "a region lease of %v", r.RegionLease)
	}
	if r.RegionHome != "" && r.RegionLease == 0 {
		d.Errorf("region-lease: 2s", []any{&r.RegionHome, r}, "region-home names %s, but there is no region lease",
			r.RegionHome)
	}
	if r.ClockError < 0 || r.ClockError >= 1 {
		d.Errorf("0.01 is one per cent", []any{&r.ClockError, r}, "a clock error of %g", r.ClockError)
	}
	if r.SnapshotEntries < 1 {
		d.Errorf("at least 1", []any{&r.SnapshotEntries, r}, "a snapshot after every %d entries", r.SnapshotEntries)
	}
}

// Program runs each node as `schism node`.
func (r *Store) Program(binary string) cluster.Program {
	ports := []cluster.Port{{Name: cluster.ClientPort}, {Name: "peer", Peer: true}}
	if r.Control {
		ports = append(ports, cluster.Port{Name: systems.ControlPort})
	}
	return cluster.Program{Binary: binary, Ports: ports, Args: r.args}
}

func (r *Store) args(v cluster.View) []string {
	addresses := func(nodes []string) string {
		all := make([]string, len(nodes))
		for i, node := range nodes {
			all[i] = node + "=" + v.Dial[node]["peer"]
		}
		return strings.Join(all, ",")
	}
	args := []string{
		"node", "--name", v.Node, "--data", v.Data,
		"--listen-client", v.Listen[cluster.ClientPort], "--listen-peer", v.Listen["peer"],
		"--peers", addresses(v.Founders()),
		"--reads", r.Reads,
		"--election-timeout", r.ElectionTimeout.String(),
		"--clock-error", strconv.FormatFloat(r.ClockError, 'g', -1, 64),
		"--pre-vote=" + strconv.FormatBool(r.PreVote),
		"--snapshot-entries", strconv.Itoa(r.SnapshotEntries),
		"--check-quorum=" + strconv.FormatBool(r.CheckQuorum),
	}
	if v.Added(v.Node) > 0 {
		args = append(args, "--join", v.Changes.Answer)
	}
	if r.Control {
		// With proxies, each node has its own address for another one.
		args = append(args, "--listen-control", v.Listen[systems.ControlPort], "--reach", addresses(v.Nodes))
	}
	if r.RegionLease > 0 {
		args = append(args, "--region-lease", r.RegionLease.String(), "--region-home", r.RegionHome)
	}
	if len(r.Defects) > 0 {
		args = append(args, "--defects", strings.Join(r.Defects, ","))
	}
	return args
}

// Status reads /status.
func (r *Store) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	var s struct {
		history.Role
		Commit, Applied uint64
		AppliedTerm     uint64 `json:"applied_term"`
	}
	if err := jsonhttp.Get(ctx, r.status, "http://"+n.Address(cluster.ClientPort)+"/status", &s); err != nil {
		return systems.Status{}, err
	}
	return systems.Status{
		Role: s.Role, Commit: s.Commit, Applied: s.Applied,
		CommitUnknown: s.AppliedTerm < s.Term, // it must first apply an entry of its own term
	}, nil
}

// State reads /v1/state.
func (r *Store) State(ctx context.Context, n cluster.Node) (s history.FinalState, err error) {
	if err := jsonhttp.Get(ctx, r.status, "http://"+n.Address(cluster.ClientPort)+"/v1/state", &s); err != nil {
		return s, errors.New(clients.Reason(ctx, err))
	}
	return s, nil
}
