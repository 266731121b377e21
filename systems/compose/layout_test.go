package compose

import (
	"fmt"
	"strings"
	"testing"
)

// statefulSet returns an object with these containers.
func statefulSet(name string, replicas int, containers string) string {
	return fmt.Sprintf("---\napiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: %s}\n"+
		"spec: {replicas: %d, template: {spec: {containers: [%s]}}}\n", name, replicas, containers)
}

func deployment(name, containers string) string {
	return strings.Replace(statefulSet(name, 2, containers), "StatefulSet", "Deployment", 1)
}

// Each choice is right, or marked as a guess.
func TestFind_Stacks(t *testing.T) {
	for name, c := range map[string]struct{ file, want string }{
		"Kafka with separate controllers": {`services:
  c1: &c {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: controller, KAFKA_LISTENERS: "CONTROLLER://:9093"}}
  c2: *c
  b1: &b {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: broker, KAFKA_LISTENERS: "PLAINTEXT://:9092"}}
  b2: *b`, "c1 c2 b1 b2, port 9092; clients at [b1 b2], data at [[c1 c2] [b1 b2]]"},
		"Kafka with both roles, and the controller's listener first": {`services:
  k1: &k
    image: bitnami/kafka
    environment: ["KAFKA_CFG_PROCESS_ROLES=controller,broker", "KAFKA_CFG_LISTENERS=CONTROLLER://:9093,IN://:9092"]
  k2: *k`, "k1 k2, port 9092"},
		"Kafka with ZooKeeper, and this machine's listener first": {`services:
  zookeeper: {image: confluentinc/cp-zookeeper}
  k1: &k
    image: confluentinc/cp-kafka
    depends_on: [zookeeper]
    environment: {KAFKA_ADVERTISED_LISTENERS: "HOST://localhost:9092,IN://k:29092"}
  k2: *k`, "k1 k2, port 29092"},
		"TiDB": {`services:
  pd0: &pd {image: pingcap/pd, command: [--name=pd0, "--client-urls=http://0.0.0.0:2379"]}
  pd1: *pd
  tikv0: &kv {image: pingcap/tikv, command: ["--addr=0.0.0.0:20160", "--pd=pd0:2379"], depends_on: [pd0, pd1]}
  tikv1: *kv
  tidb: {image: pingcap/tidb, command: [--store=tikv, "--path=pd0:2379"], ports: ["4000:4000", "10080:10080"]}
  vision: {image: pingcap/tidb-vision, ports: ["8010:8010"]}`,
			"tidb pd0 pd1 tikv0 tikv1, port 4000, driver mysql; clients at [tidb], data at [[pd0 pd1] [tikv0 tikv1]]"},
		"MongoDB with shards": {`services:
  cfg: {image: mongo, command: mongod --configsvr --replSet cfg --port 27019}
  a1: &a {image: mongo, command: mongod --shardsvr --replSet a --port 27018}
  a2: *a
  b1: &b {image: mongo, command: mongod --shardsvr --replSet b --port 27018}
  b2: *b
  router: {image: mongo, command: "mongos --configdb cfg/cfg:27019 --bind_ip_all", depends_on: [a1, a2, b1, b2]}`,
			"router cfg a1 a2 b1 b2, port 27017; clients at [router], data at [[cfg] [a1 a2] [b1 b2]]"},
		"Patroni with etcd and HAProxy": {`services:
  etcd1: &e {image: quay.io/coreos/etcd}
  etcd2: *e
  etcd3: *e
  haproxy: {image: haproxy, ports: ["5000:5000"]}
  pg1: &p {image: ghcr.io/zalando/spilo-16, environment: {ETCD3_HOSTS: "etcd1:2379", PGPASSWORD_SUPERUSER: pw}}
  pg2: *p`, "pg1 pg2, port 5432, driver postgres; {password: pw}"},
		"one image with several jobs": {`services:
  bookie: {image: apachepulsar/pulsar, command: "bash -c 'bin/configure.py && exec bin/pulsar bookie'"}
  broker: {image: apachepulsar/pulsar, command: bin/pulsar broker}`, "bookie broker, port 6650, guess: they have " +
			"different jobs: bookie, broker. Say with clients-at and data-at what each is for"},
		"two listeners and a registry": {`services:
  r1: &r
    image: redpandadata/redpanda
    command: redpanda start --kafka-addr in://0.0.0.0:9092,out://0.0.0.0:19092
    ports: [18081, 19092]
  r2: *r`, "r1 r2, port 9092"},
		"the port is in a file": {`services:
  r1: &r {image: redpandadata/redpanda, ports: [18081, 19092]}
  r2: *r`, "r1 r2, port 18081, guess: the file names 18081, 19092 for r1, and not the usual 9092"},
		"a port for peers, and one for SQL": {`services:
  r1: &r {image: cockroachdb/cockroach, command: "start --listen-addr=:26357 --sql-addr=:26257"}
  r2: *r`, "r1 r2, port 26257"},
		"replicas, and a container for the client": {`services:
  client: {image: postgres, environment: {PGHOST: db}}
  db: {image: yugabytedb/yugabyte, deploy: {replicas: 3}}`,
			"db, port 5433, guess: db has 3 containers. Each needs a service of its own"},
		"a cluster on one database": {`services:
  storage: {image: postgres}
  v1: &v {image: hashicorp/vault, depends_on: [storage]}
  v2: *v`, "storage, port 5432, driver postgres, guess: v1 could be the database, too"},
		"an unknown cluster without volumes": {`services:
  cache: {image: redis}
  s1: &s {image: own/store, command: "--peers s1:7000,s2:7000", expose: [7000]}
  s2: *s`, "s1 s2, port 7000, guess: cache could be the database, too"},
		"Valkey": {"services:\n  v: {image: bitnami/valkey, environment: {VALKEY_PASSWORD: pw}}",
			"v, port 6379, driver redis; {password: pw}"},
		"a password in a file": {"services:\n  v: {image: postgres, environment: {POSTGRES_PASSWORD_FILE: /run/pw}}",
			"v, port 5432, driver postgres; clients may need a login, because the nodes have POSTGRES_PASSWORD_FILE. " +
				"If so, add username and password to options"},
		"a StatefulSet with a side-car, and a Deployment": {
			deployment("web", "{image: shop, ports: [{containerPort: 80}]}") + statefulSet("db", 2, `{image: envoy},
  {image: redis, args: [--requirepass, $(PW)], env: [{name: PW, valueFrom: {secretKeyRef: {name: s, key: k}}}]}`),
			"db-0 db-1, port 6379, driver redis; {password: '${PW}'}"},
		"a login in other objects": {"apiVersion: v1\r\nkind: Secret\r\nmetadata: {name: s}\r\n" +
			"data: {POSTGRES_USER: YXBw, POSTGRES_PASSWORD: aGlkZGVu}\r\n---\r\n" +
			statefulSet("db", 1, "{image: postgres, envFrom: [{secretRef: {name: s}}]}"),
			"db-0, port 5432, driver postgres; {username: app, password: '${POSTGRES_PASSWORD}'}"},
		"clients need a Deployment": {statefulSet("kv", 1, "{image: tikv}") + deployment("sql", "{image: tidb}"),
			"kv-0, port 20160, guess: sql is a Deployment, whose pods have no fixed names. To test it, make it a StatefulSet"},
		"only a Deployment": {deployment("db", "{image: redis}"), "it has no StatefulSet and no Pod"},
		"a chart":           {statefulSet("{{ .Release.Name }}", 1, ""), "helm template"},
	} {
		f, err := find(t, c.file)
		if err != nil {
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v", name, err)
			}
			continue
		}
		got := found(f)
		if f.ClientsAt != nil {
			got += fmt.Sprintf("; clients at %v, data at %v", f.ClientsAt, f.DataAt)
		}
		if more := strings.TrimPrefix(Inline(f.Login)+f.Setup.Command+f.Lacks, "{}"); more != "" {
			got += "; " + more
		}
		if got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}
