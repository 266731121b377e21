// Package nats runs NATS with JetStream as a system under test. Each node is a server of one
// cluster.
//
// NATS 2.10 starts with GOMAXPROCS=1. Otherwise some servers never send Raft messages on a busy
// machine.
package nats

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/systems"
)

// System is a cluster of NATS servers, made by New.
type System struct {
	Version cluster.Version `yaml:"version"`
	// SyncInterval is how often a server flushes streams to the disk: "always", or a time.
	SyncInterval string `yaml:"sync-interval"`

	status *http.Client
}

var (
	_ systems.Leader   = (*System)(nil)
	_ systems.Elector  = (*System)(nil)
	_ systems.Settling = (*System)(nil)
)

const always = "always"

// New returns a recent version with its own default settings.
func New() *System {
	return &System{Version: "2.12.1", SyncInterval: "2m", status: jsonhttp.NewClient()}
}

// LeastElectionTimeout is the shortest time after which a server campaigns. It is fixed.
func (*System) LeastElectionTimeout() time.Duration { return 4 * time.Second }

// before reports whether the version is older than another one.
func (s *System) before(other ...int) bool {
	version := make([]int, 3)
	_, _ = fmt.Sscanf(string(s.Version), "%d.%d.%d", &version[0], &version[1], &version[2])
	return slices.Compare(version, other) < 0
}

// Check reports settings that NATS refuses, and versions that schism cannot watch: without /raftz,
// servers do not say who leads.
func (s *System) Check(d *strictyaml.Document) {
	if s.before(2, 10, 17) {
		d.Errorf("2.10.17 or newer", []any{&s.Version, s}, "NATS %s does not say who leads", s.Version)
	}
	if span, err := time.ParseDuration(s.SyncInterval); s.SyncInterval != always && (err != nil || span <= 0) {
		d.Errorf("always, or a time such as 10s", []any{&s.SyncInterval, s}, "invalid interval %q", s.SyncInterval)
	}
}

const (
	routePort   = "route"
	monitorPort = "monitor"
)

// Program runs one server.
func (s *System) Program(string) cluster.Program {
	const command = "nats-server"
	return cluster.Program{
		Image:  "nats:" + string(s.Version) + "-alpine",
		Module: cluster.Module{Command: command, Package: "github.com/nats-io/nats-server/v2", Version: s.Version},
		Ports:  []cluster.Port{{Name: cluster.ClientPort}, {Name: routePort, Peer: true}, {Name: monitorPort}},
		Args:   func(v cluster.View) []string { return []string{command, "--config", v.Data + "/" + configFile} },
		Env:    s.environment,
		Files:  s.files,
		Ready:  cluster.Readiness{HTTP: monitorPort + health, Within: 2 * time.Minute},
	}
}

// environment keeps a server of NATS 2.10 from starting in the wrong order, which happens more
// often the busier the machine is. Such a server never sends a message to the others for consensus,
// and no stream can have it as a replica. With one thread for Go code, the order is right.
func (s *System) environment(cluster.View) []string {
	if s.before(2, 11, 0) {
		return []string{"GOMAXPROCS=1"}
	}
	return nil
}

// health is where a server answers with an error until it has recovered and holds all its streams.
const health = "/healthz"

// Settled returns nil if the server is healthy. Until then it may not find a stream that exists.
func (s *System) Settled(ctx context.Context, n cluster.Node) error {
	return jsonhttp.Get(ctx, s.status, "http://"+n.Address(monitorPort)+health, new(struct{}))
}

const configFile = "nats.conf"

// files is the configuration. NATS reads JSON, too.
func (s *System) files(v cluster.View) map[string]string {
	// A server expects as many members of the meta group as it has routes. So it needs one to itself,
	// which it ignores otherwise. Without it, the third of three servers may never become a member.
	var routes []string
	for _, node := range v.Members() {
		routes = append(routes, "nats://"+v.Dial[node][routePort])
	}
	users := []map[string]string{{"user": operator, "password": operator}}
	config, err := json.MarshalIndent(map[string]any{
		"server_name": serverName(v, v.Node),
		"accounts":    map[string]any{"$SYS": map[string]any{"users": users}}, // clients still need no password
		"listen":      v.Listen[cluster.ClientPort],
		"http":        v.Listen[monitorPort],
		"jetstream":   map[string]any{"store_dir": v.Data + "/jetstream", "sync_interval": s.SyncInterval},
		"cluster":     map[string]any{"name": "schism", "listen": v.Listen[routePort], "routes": routes},
	}, "", "  ")
	if err != nil {
		panic(err) // texts can always be written
	}
	return map[string]string{configFile: string(config)}
}

// roles are the states of Raft by the names that schism has for them.
var roles = map[string]string{"LEADER": "leader", "FOLLOWER": "follower", "CANDIDATE": "candidate"}

// Status asks the server for its place in the meta group, to which all servers belong. Its leader
// decides which streams there are. Each stream has a group and a leader of its own.
func (s *System) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	meta, err := s.meta(ctx, n)
	if err != nil {
		return systems.Status{}, err
	}
	role, known := roles[meta.State]
	if !known {
		return systems.Status{}, fmt.Errorf("unknown state of the meta group %q", meta.State)
	}
	return systems.Status{
		Role: history.Role{Role: role, Term: meta.Term}, Commit: meta.Committed, Applied: meta.Applied,
	}, nil
}

// group is a group of Raft as one server sees it.
type group struct {
	State              string
	Term               uint64
	Committed, Applied uint64
	Peers              map[string]struct { // by their IDs, without the server itself
		Name  string
		Known bool // its addition is committed
	}
}

func (s *System) meta(ctx context.Context, n cluster.Node) (group, error) {
	var groups map[string]map[string]group
	err := jsonhttp.Get(ctx, s.status, "http://"+n.Address(monitorPort)+"/raftz", &groups)
	return groups["$SYS"]["_meta_"], err
}
