// Package postgres runs PostgreSQL with streaming standbys as a system under test. PostgreSQL never
// promotes a standby by itself: the schedule does.
//
// So that standbys reconnect soon after a fault, wal_sender_timeout and wal_receiver_timeout are
// 5s, wal_retrieve_retry_interval is 500ms, and wal_keep_size is 512MB. max_connections is 1000.
// The option settings overrides them. A node removes an empty postmaster.pid before it starts: a
// kill can leave one, and PostgreSQL then refuses to start.
package postgres

import (
	"context"
	"embed"
	"errors"
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"schism/clients/postgres"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/systems"
)

// System is PostgreSQL, made by New. The node n1 is the first primary.
type System struct {
	Image string `yaml:"image,omitempty"` // such as postgres:17; empty: Debian's PostgreSQL 15
	// Synchronous makes a primary wait with its answer until a standby has the transaction.
	Synchronous bool     `yaml:"synchronous"`
	Settings    []string `yaml:"settings,omitempty,flow"` // more of them, such as synchronous_commit=remote_apply
}

var _ systems.Costly = (*System)(nil)

// New has PostgreSQL's own settings: its replication is asynchronous.
func New() *System { return &System{} }

// Check reports settings without a value.
func (s *System) Check(d *strictyaml.Document) {
	for i := range s.Settings {
		if setting := &s.Settings[i]; !strings.Contains(*setting, "=") {
			d.Errorf("write synchronous_commit=remote_apply", []any{setting, &s.Settings, s}, "%q has no value", *setting)
		}
	}
}

var (
	//go:embed image
	build embed.FS
	//go:embed node.sh
	script string
)

// port is that of every server. It also carries the replication.
const port = 5432

// Program runs the server of a node.
func (s *System) Program(string) cluster.Program {
	p := cluster.Program{
		Image: s.Image,
		Ports: []cluster.Port{{Name: cluster.ClientPort, Number: port, Peer: true}},
		Args:  s.args,
		Env:   environment,
		Files: func(cluster.View) map[string]string { return map[string]string{"node.sh": script} },
		Ready: cluster.Readiness{Within: 2 * time.Minute},
	}
	if s.Image == "" {
		p.Build, _ = fs.Sub(build, "image") // it fails only for invalid paths
	}
	return p
}

func (s *System) args(v cluster.View) []string {
	settings := []string{
		"listen_addresses=*",
		"max_connections=1000", // a connection whose client gave up stays as long as its COMMIT waits for a standby
		"wal_keep_size=512MB",  // a standby that was cut off finds what it missed
		// After a partition, standbys connect again within seconds.
		"wal_sender_timeout=5s", "wal_receiver_timeout=5s", "wal_retrieve_retry_interval=500ms",
	}
	if s.Synchronous {
		settings = append(settings, "synchronous_standby_names=*")
	}
	args := []string{"sh", path.Join(v.Data, "node.sh")}
	for _, setting := range append(settings, s.Settings...) {
		args = append(args, "-c", setting)
	}
	return args
}

// environment is that of node.sh, and of commands that the schedule runs on the node.
func environment(v cluster.View) []string {
	var others []string
	for _, node := range v.Nodes {
		if node != v.Node {
			others = append(others, templates.PeerOf(v, node).Host())
		}
	}
	first := ""
	if v.Node == v.Nodes[0] {
		first = "yes"
	}
	return []string{
		"PGDATA=" + path.Join(v.Data, "postgres"),
		"PGUSER=postgres",
		"OTHERS=host=" + strings.Join(others, ",") + " user=postgres connect_timeout=5 target_session_attrs=read-write",
		"FIRST=" + first,
	}
}

// PollEvery limits the load: each poll starts a process of the server.
func (*System) PollEvery() time.Duration { return 500 * time.Millisecond }

// status shows the role, the timeline and the position in the log of a server, and the primary that
// a standby follows. A standby that receives no log has no row.
const status = `
SELECT 'leader', ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint,
	(pg_current_wal_lsn() - '0/0')::bigint, ''
WHERE NOT pg_is_in_recovery()
UNION ALL
SELECT 'follower', received_tli, (pg_last_wal_replay_lsn() - '0/0')::bigint, sender_host
FROM pg_stat_wal_receiver WHERE status = 'streaming'`

// Status asks the server about its replication. The term is the timeline: a promoted standby begins
// a new one.
func (s *System) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	config, err := postgres.Config(n.Address(cluster.ClientPort))
	if err != nil {
		return systems.Status{}, err
	}
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return systems.Status{}, err
	}
	defer conn.Close(ctx)
	var role, primary string
	var timeline, position uint64
	err = conn.QueryRow(ctx, status, pgx.QueryExecModeSimpleProtocol).Scan(&role, &timeline, &position, &primary)
	if errors.Is(err, pgx.ErrNoRows) {
		return systems.Status{Role: history.Role{Role: "follower"}}, nil
	}
	if err != nil {
		return systems.Status{}, err
	}
	v, err := n.View()
	return systems.Status{
		Role:   history.Role{Role: role, Term: timeline, Leader: nodeAt(v, primary)},
		Commit: position, Applied: position,
	}, err
}

// nodeAt returns the node with this host; "" if there is none.
func nodeAt(v cluster.View, host string) string {
	for _, node := range v.Nodes {
		if templates.PeerOf(v, node).Host() == host {
			return node
		}
	}
	return ""
}
