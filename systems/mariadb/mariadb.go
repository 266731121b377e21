// Package mariadb runs MariaDB as a system under test. Several nodes are a Galera cluster, in which
// each node accepts writes.
package mariadb

import (
	"embed"
	"io/fs"
	"path"
	"strings"
	"time"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/systems"
)

// System is MariaDB, made by New.
type System struct {
	Image string `yaml:"image,omitempty"` // such as mariadb:11.4; empty: Debian's MariaDB 10.11
	// SnapshotIsolation makes repeatable read refuse to change a row that is newer than the snapshot.
	// nil: as the version does by default; 11.6.2 and newer do.
	SnapshotIsolation *bool    `yaml:"snapshot-isolation,omitempty"`
	Flags             []string `yaml:"flags,omitempty,flow"` // more flags, such as --sync-binlog=1
}

var _ systems.System = (*System)(nil)

// New has MariaDB's own settings.
func New() *System { return &System{} }

// Check reports flags that MariaDB would refuse.
func (s *System) Check(d *strictyaml.Document) {
	for i := range s.Flags {
		if flag := &s.Flags[i]; !strings.HasPrefix(*flag, "--") {
			d.Errorf("write --sync-binlog=1", []any{flag, &s.Flags, s}, "%q is not a flag of MariaDB", *flag)
		}
	}
}

var (
	//go:embed image
	build embed.FS
	//go:embed node.sh
	script string
)

// Program runs the server of a node. The official images have an entrypoint, which leaves commands
// other than mariadbd alone.
func (s *System) Program(string) cluster.Program {
	p := cluster.Program{
		Image: s.Image,
		Ports: []cluster.Port{{Name: cluster.ClientPort, Number: 3306}},
		Args:  s.args,
		Env:   environment,
		Files: func(cluster.View) map[string]string { return map[string]string{"node.sh": script} },
		Ready: cluster.Readiness{
			// A node that has not joined its cluster refuses this.
			Command: []string{"sh", "-c", `mariadb --socket="$DATADIR/socket" --execute="SELECT * FROM mysql.db LIMIT 0"`},
			Within:  5 * time.Minute,
		},
	}
	if s.Image == "" {
		p.Build, _ = fs.Sub(build, "image") // it fails only for invalid paths
	}
	return p
}

func environment(v cluster.View) []string {
	first := ""
	if v.Node == v.Nodes[0] {
		first = "yes"
	}
	return []string{"DATADIR=" + path.Join(v.Data, "mariadb"), "FIRST=" + first}
}

func (s *System) args(v cluster.View) []string {
	args := []string{
		"sh", path.Join(v.Data, "node.sh"),
		"--skip-grant-tables", // clients need no account
		"--skip-name-resolve",
	}
	if snapshots := s.SnapshotIsolation; snapshots != nil && *snapshots {
		args = append(args, "--innodb-snapshot-isolation=ON")
	} else if snapshots != nil {
		args = append(args, "--loose-innodb-snapshot-isolation=OFF") // loose: older versions do not have it
	}
	if len(v.Nodes) > 1 {
		args = append(args, galera(v)...)
	}
	return append(args, s.Flags...)
}

func galera(v cluster.View) []string {
	var hosts []string
	for _, node := range v.Nodes {
		hosts = append(hosts, templates.PeerOf(v, node).Host())
	}
	return []string{
		"--wsrep-on=ON",
		"--wsrep-provider=/usr/lib/galera/libgalera_smm.so",
		"--wsrep-provider-options=pc.wait_prim_timeout=PT5M", // for the first node to be ready
		"--wsrep-cluster-address=gcomm://" + strings.Join(hosts, ","),
		"--wsrep-node-address=" + templates.PeerOf(v, v.Node).Host(),
		"--wsrep-sst-method=rsync",
		"--binlog-format=ROW",
		"--innodb-autoinc-lock-mode=2",
	}
}
