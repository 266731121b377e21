package scenario

import (
	"slices"

	"schism/clients"
	etcdclient "schism/clients/etcd"
	mysqlclient "schism/clients/mysql"
	natsclient "schism/clients/nats"
	postgresclient "schism/clients/postgres"
	raftclient "schism/clients/raftkv"
	redisclient "schism/clients/redis"
	"schism/systems"
	"schism/systems/etcd"
	"schism/systems/mariadb"
	"schism/systems/nats"
	"schism/systems/postgres"
	"schism/systems/raftkv"
	"schism/systems/redis"
)

// SystemKind is one system that a scenario can name as its cluster.system.
type SystemKind struct {
	Name  string
	About string // one line for people
	New   func() systems.System
	// Driver makes the driver that its clients use where a scenario names no other.
	Driver func() clients.Driver
}

// table lists the systems that a scenario can name. To add one, write a folder in systems and one
// in clients, and add a line here.
var table = []SystemKind{
	{
		Name: "etcd", About: "etcd 3.4 or newer, in containers",
		New:    func() systems.System { return etcd.New() },
		Driver: func() clients.Driver { return etcdclient.New() },
	},
	{
		Name: "mariadb", About: "MariaDB; several nodes are a Galera cluster",
		New:    func() systems.System { return mariadb.New() },
		Driver: func() clients.Driver { return mysqlclient.New() },
	},
	{
		Name: "nats", About: "NATS with JetStream, in containers",
		New:    func() systems.System { return nats.New() },
		Driver: func() clients.Driver { return natsclient.New() },
	},
	{
		Name: "postgres", About: "PostgreSQL with streaming standbys, which the schedule can promote",
		New:    func() systems.System { return postgres.New() },
		Driver: func() clients.Driver { return postgresclient.New() },
	},
	{
		Name: "raft-kv", About: "the bundled Raft key-value store, with defects that can be switched on",
		New:    func() systems.System { return raftkv.New() },
		Driver: func() clients.Driver { return raftclient.New() },
	},
	{
		Name: "redis", About: "Redis with Sentinel, which promotes a replica if the master fails",
		New:    func() systems.System { return redis.New() },
		Driver: func() clients.Driver { return redisclient.New() },
	},
}

// Systems returns all systems that a scenario can name.
func Systems() []SystemKind { return slices.Clone(table) }

// AddSystem lets scenarios name one more system, such as one that only a test has. Call it before
// the first scenario is read.
func AddSystem(t SystemKind) { table = append(table, t) }

func systemNames() []string {
	var names []string
	for _, t := range Systems() {
		names = append(names, t.Name)
	}
	return names
}
