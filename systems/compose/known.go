package compose

import (
	"cmp"
	"path"
	"strings"

	"schism/internal/lazy"
)

// System is a database or broker that people run with compose files.
type System struct {
	Names string // of its images and servers
	// Ports are the one for clients, and after it those for consoles and for the other nodes.
	Ports  []int
	Driver string // that schism has for it; empty: none
	Broker bool   // clients send messages to it, instead of changing values
	Serves bool   // other systems keep their settings in it
	// Tools are programs and flags of services without data: clients, arbiters, proxies, consoles.
	Tools string

	// fronts and backs are images, programs, flags and roles of the parts of a system: see part.
	fronts, backs string
	via           *System // what clients see at a front; nil: the system itself
}

func (s *System) atFront() *System { return cmp.Or(s.via, s) }

var tidb = &System{Names: "tidb", Ports: []int{4000, 10080}, Driver: "mysql"}

// systems are those that `schism init` knows. To add one, add a line.
var systems = []*System{
	{Names: "activemq artemis", Ports: []int{61616, 8161}, Broker: true},
	{Names: "aerospike aerospike-server", Ports: []int{3000, 3001, 3002}},
	{Names: "arangodb", Ports: []int{8529}},
	{Names: "cassandra scylla", Ports: []int{9042, 7000, 7001, 7199, 9160}, Tools: "cqlsh nodetool"},
	{Names: "clickhouse clickhouse-server", Ports: []int{9000, 8123, 9009}, Tools: "clickhouse-client clickhouse-keeper"},
	{Names: "cockroach cockroachdb", Ports: []int{26257, 8080}},
	{Names: "consul", Ports: []int{8500, 8300, 8301, 8302, 8400, 8600}, Serves: true},
	{Names: "couchdb", Ports: []int{5984, 4369, 9100}},
	{Names: "elasticsearch opensearch", Ports: []int{9200, 9300}, Tools: "kibana opensearch-dashboards",
		backs: "master cluster_manager"},
	{Names: "etcd", Ports: []int{2379, 2380}, Driver: "etcd", Serves: true, Tools: "etcdctl etcdkeeper"},
	{Names: "foundationdb fdbserver", Ports: []int{4500}, Tools: "fdbcli"},
	{Names: "hazelcast", Ports: []int{5701}},
	{Names: "kafka cp-server", Ports: []int{9092, 9093, 9094, 9101}, Broker: true, backs: "controller",
		Tools: "cp-server-connect kafka-connect kafka-rest kafka-topics kafka-topics.sh schema-registry kafdrop akhq"},
	{Names: "mariadb mariadbd mysql mysqld percona pxc galera", Ports: []int{3306, 4444, 4567, 4568, 33060},
		Driver: "mysql", Tools: "mariadb mysql mariadb-admin mysqladmin mysqlsh garbd phpmyadmin maxscale mysql-router"},
	{Names: "minio", Ports: []int{9000, 9001}, Serves: true, Tools: "mc"},
	{Names: "mongo mongodb mongod", Ports: []int{27017}, Tools: "mongo mongosh mongos --configsvr",
		fronts: "mongos", backs: "configsvr"},
	{Names: "nats nats-server", Ports: []int{4222, 6222, 8222}, Driver: "nats", Broker: true, Tools: "nats nats-box"},
	{Names: "neo4j", Ports: []int{7687, 5000, 6000, 7000, 7474}},
	{Names: "postgres postgresql postgis timescaledb patroni spilo", Ports: []int{5432, 8008}, Driver: "postgres",
		Tools: "psql pg_isready pg_basebackup patronictl pgadmin pgadmin4 pgbouncer pgpool"},
	{Names: "pulsar", Ports: []int{6650, 8080}, Broker: true, Tools: "pulsar-admin"},
	{Names: "rabbitmq rabbitmq-server", Ports: []int{5672, 4369, 5552, 15672, 15692, 25672}, Broker: true,
		Tools: "rabbitmqctl rabbitmq-diagnostics"},
	{Names: "redis redis-server valkey valkey-server keydb keydb-server", Ports: []int{6379, 16379}, Driver: "redis",
		Tools: "redis-cli valkey-cli redis-sentinel sentinel --sentinel redisinsight"},
	{Names: "redpanda", Ports: []int{9092, 8081, 8082, 9644, 33145}, Broker: true, Tools: "rpk"},
	{Names: "rethinkdb", Ports: []int{28015, 8080, 29015}},
	{Names: "rqlite rqlited", Ports: []int{4001, 4002}},
	{Names: "tikv tikv-server", Ports: []int{20160, 20180}, Tools: "pd pd-server tidb tidb-server",
		fronts: "tidb tidb-server", backs: "pd pd-server", via: tidb},
	{Names: "vault", Ports: []int{8200, 8201}, Serves: true},
	{Names: "yugabyte yugabyted yb-tserver", Ports: []int{5433, 7000, 7100, 9000, 9042, 9100, 12000, 13000, 15433},
		Tools: "yb-master yb-admin ysqlsh ycqlsh", backs: "yb-master"},
	{Names: "zookeeper", Ports: []int{2181, 2888, 3888}, Serves: true, Tools: "zkCli.sh"},
}

const (
	// helpers are programs and images that hold no data.
	helpers = "adminer envoy grafana haproxy nginx prometheus proxysql pushgateway traefik"
	// companions are words of images that only accompany the system in their name, such as kafka-ui.
	companions = "admin bench benchmark box client commander console dashboard dashboards exporter express manager " +
		"perf proxy ui"
	// jobs are programs, and commands of the program in an image, that end or do nothing.
	jobs = "cat curl echo init nc sleep sql tail true wget"
)

// FindSystem recognizes an image by its name; nil: schism does not know it, or it is only a tool.
func FindSystem(image string) *System {
	if system, tool := ofImage(image); !tool {
		return system
	}
	return nil
}

// ofImage finds the system to which an image belongs: the one with the longest name in that of the
// image. tool reports that it holds no data.
func ofImage(image string) (found *System, tool bool) {
	image = imageName(image)
	length := 0
	for _, s := range systems {
		for _, names := range []string{s.Names, s.Tools} {
			for _, name := range strings.Fields(names) {
				if len(name) > length && hasWords(image, name) {
					found, tool, length = s, names == s.Tools, len(name)
				}
			}
		}
	}
	words := helpers
	if found != nil {
		words += " " + companions
	}
	for _, word := range strings.Fields(words) {
		tool = tool || hasWords(image, word)
	}
	return found, tool
}

// imageName leaves out the registry, the owner and the version.
func imageName(image string) string {
	image, _, _ = strings.Cut(path.Base(image), "@")
	image, _, _ = strings.Cut(image, ":")
	return image
}

// ofProgram finds the system to which a program belongs. tool reports that it holds no data.
func ofProgram(program string) (found *System, tool bool) {
	for _, s := range systems {
		if hasWord(s.Tools, program) {
			return s, true
		}
		if hasWord(s.Names, program) {
			found = s
		}
	}
	return found, hasWord(helpers+" "+jobs, program)
}

func hasWord(list, word string) bool { return strings.Contains(" "+list+" ", " "+word+" ") }

var separators = lazy.Regexp(`[^a-z0-9]+`)

// hasWords reports whether a name such as My_redis-2 consists of words, and some of them are these.
func hasWords(name, words string) bool {
	normal := func(text string) string { return "-" + separators().ReplaceAllString(strings.ToLower(text), "-") + "-" }
	return strings.Contains(normal(name), normal(words))
}
