package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func find(t *testing.T, content string) (*Found, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "docker-compose.yml")
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
	return Find(t.Context(), file)
}

// found is the part of Found that the user sees, in one line.
func found(f *Found) string {
	text := strings.Join(f.Nodes, " ")
	switch {
	case f.OwnPorts:
		text += ", own ports"
	default:
		text += fmt.Sprintf(", port %d", f.Port)
	}
	if f.System != nil && f.System.Driver != "" {
		text += ", driver " + f.System.Driver
	}
	for _, why := range []string{f.NodesWhy, f.PortWhy} {
		if why != "" {
			text += ", guess: " + why
		}
	}
	return text
}

func TestFind(t *testing.T) {
	for name, c := range map[string]struct{ services, want string }{
		"the largest group, though only one node publishes a port": {`
  a1: {image: web, ports: ["80:80"]}
  a2: {image: web, ports: ["81:80"]}
  db1: {image: db}
  db2: {image: db, ports: ["15432:5432"]}
  db3: {image: db}`, "db1 db2 db3, port 5432, guess: a1 could be the database, too"},
		"workers have no port": {`
  db: {image: db, expose: [5432]}
  worker1: {image: worker}
  worker2: {image: worker}`, "db, port 5432"},
		"no service has a port": {`
  cache: {image: cache}
  db1: {image: db}
  db2: {image: db}`, "db1 db2, port 0, guess: cache could be the database, too"},
		"the same build": {`
  db1: {build: ./db, ports: ["5432"]}
  db2: {build: {context: ./db}, ports: ["5432"]}`, "db1 db2, port 5432"},
		"one service builds the image of the others, and each has a port of its own": {`
  kv1: {image: my/kv, build: ., ports: ["7001:7001"]}
  kv2: {image: my/kv, ports: ["7002:7002"]}
  kv3: {image: my/kv, ports: ["7003:7003"]}`, "kv1 kv2 kv3, own ports"},
		"a job joins the servers, and ends": {`
  r1: &r {image: "redis:7", command: redis-server --cluster-enabled yes}
  r2: *r
  r3: *r
  join: {image: "redis:7", command: "sh -c 'sleep 3; redis-cli --cluster create r1:6379 r2:6379 r3:6379'"}`,
			"r1 r2 r3, port 6379, driver redis"},
		"a test client with an image of its own": {`
  e1: &e {image: etcd-node, volumes: [/data]}
  e2: *e
  load: {image: etcd-load, entrypoint: [/load], volumes: ["./plan:/plan:ro"], depends_on: [e1, e2]}`,
			"e1 e2, port 2379, driver etcd, guess: schism takes load for a job or an arbiter"},
		"its image says that it is a client": {`
  e1: {image: etcd-node}
  load: {image: etcd-client}`, "e1, port 2379, driver etcd"},
		"nothing says whether it is a client": {`
  e1: {image: etcd-node}
  e2: {image: etcd-load, entrypoint: [/load]}`,
			"e1 e2, port 2379, driver etcd, guess: e2 has another image than e1, and may be no server"},
		"etcd with a port of this machine for each member": {`
  m1: &m
    image: quay.io/coreos/etcd:v3.5.9
    command: etcd --listen-client-urls http://0.0.0.0:2379
    ports: ["12380:2380", "12379:2379"]
  m2: {<<: *m, ports: ["22380:2380", "22379:2379"]}
  m3: {<<: *m, ports: ["32380:2380", "32379:2379"]}`, "m1 m2 m3, port 2379, driver etcd"},
		"NATS with a monitoring page on one server, and a port for each": {`
  n1: {image: "nats:2", command: -js -m 8222, ports: ["4222:4222", "8222:8222"]}
  n2: {image: "nats:2", command: -js -p 5222, ports: ["5222:5222"]}`, "n1 n2, own ports, driver nats"},
		"NATS publishes only its monitoring page": {`
  n1: {image: "nats:2", command: -js -m 8222, ports: ["8222:8222"]}
  n2: {image: "nats:2", command: -js}`, "n1 n2, port 4222, driver nats"},
		"an image joins the servers if a variable says so": {`
  c0: &c {image: bitnami/redis-cluster, volumes: ["/bitnami"]}
  c1: *c
  cluster-init: {image: bitnami/redis-cluster, depends_on: [c0, c1]}`,
			"c0 c1, port 6379, driver redis, guess: schism takes cluster-init for a job or an arbiter"},
		"a script waits for all servers, and joins them": {`
  r1: &r {image: "redis:7", command: redis-server /etc/redis.conf, volumes: ["./redis.conf:/etc/redis.conf:ro"]}
  r2: *r
  r3: *r
  cluster: {image: "redis:7", command: sh /join.sh, depends_on: [r1, r2, r3]}`,
			"r1 r2 r3, port 6379, driver redis, guess: schism takes cluster for a job or an arbiter"},
		"a replica waits for the others": {`
  r1: {image: "redis:7", command: redis-server}
  r2: {image: "redis:7", command: redis-server --replicaof r1 6379}
  r3: {image: "redis:7", command: "sh -c 'sleep 9; redis-server --replicaof r1 6379'", depends_on: [r1, r2]}`,
			"r1 r2 r3, port 6379, driver redis"},
		"a service that is not started again": {`
  s1: &s {image: own/store, restart: always, ports: [7000]}
  s2: *s
  load: {image: own/store, restart: "no", volumes: ["./load:/load:ro"], depends_on: [s1, s2]}`,
			"s1 s2, port 7000, guess: schism takes load for a job or an arbiter"},
		"a server that waits for the others is still one": {`
  m1: &m {image: "mongo:7", command: --replSet rs, ports: [27017]}
  m2: *m
  m3: {<<: *m, depends_on: [m1, m2]}`, "m1 m2 m3, port 27017"},
		"others wait until the job has ended": {`
  s1: {image: own/store, expose: [7000]}
  s2: {image: own/store, expose: [7000]}
  s3: {image: own/store, expose: [7000]}
  keys: {image: own/store}
  app: {image: own/app, depends_on: {keys: {condition: service_completed_successfully}}}`, "s1 s2 s3, port 7000"},
		"servers of MongoDB, of which one only votes": {`
  a: &mongo {image: "mongo:7", command: --replSet rs}
  b: *mongo
  c: *mongo
  start:
    image: "mongo:7"
    command: mongosh --host a --eval 'rs.initiate({members:[{_id:0,host:"a"},{_id:1,host:"b"},
      {_id:2,host:"c:27017",arbiterOnly:true}]})'`,
			"a b, port 27017"},
		"the role of an arbiter is a variable": {`
  a: {image: bitnami/mongodb, environment: {MONGODB_REPLICA_SET_MODE: primary}}
  b: {image: bitnami/mongodb, environment: {MONGODB_REPLICA_SET_MODE: secondary}}
  c: {image: bitnami/mongodb, environment: {MONGODB_REPLICA_SET_MODE: arbiter}}`, "a b, port 27017"},
		"CockroachDB shows only its console": {`
  r1: &r {image: cockroachdb/cockroach, command: "start --insecure --join=r1,r2", ports: ["8080"]}
  r2: *r
  init: {image: cockroachdb/cockroach, command: init --insecure --host=r1}
  shell: {image: cockroachdb/cockroach, entrypoint: [tail, -f, /dev/null]}
  lb: {image: haproxy, ports: ["26257:26257"]}`, "r1 r2, port 26257"},
		"Patroni, etcd and a proxy run from one image": {`
  e1: &etcd {image: patroni, command: etcd --name e1}
  e2: *etcd
  e3: *etcd
  proxy: {image: patroni, command: haproxy, ports: ["5000:5000"]}
  p1: &db {image: patroni, environment: {PATRONI_NAME: p1}}
  p2: *db`, "p1 p2, port 5432, driver postgres"},
		"Sentinels beside Redis": {`
  a: {image: "redis:7"}
  b: {image: "redis:7", command: redis-server --port 6380 --replicaof a 6379}
  w1: &watch {image: "redis:7", command: redis-server /s.conf --sentinel, ports: ["26379:26379"]}
  w2: *watch
  w3: *watch`, "a b, own ports, driver redis"},
		"Sentinels that a shell starts": {`
  a: &r {image: "redis:7"}
  b: *r
  w1: &watch {image: "redis:7", command: "sh -c 'cp /in /out; redis-server /out --sentinel'", depends_on: [a, b]}
  w2: *watch`, "a b, port 6379, driver redis"},
		"Kafka with its coordinators and a console": {`
  z1: &z {image: "zookeeper:3.9", ports: ["2181"]}
  z2: *z
  z3: *z
  k1:
    image: confluentinc/cp-kafka
    ports: ["9092:9092"]
    environment: {KAFKA_ADVERTISED_LISTENERS: "INNER://k1:19092,OUTER://localhost:9092"}
  web: {image: provectuslabs/kafka-ui, ports: ["8080:8080"]}`, "k1, port 19092"},
		"the health check names the system": {`
  x1: &x {image: registry.example/team/main, healthcheck: {test: "pg_isready -U app || exit 1"}}
  x2: *x`, "x1 x2, port 5432, driver postgres"},
		"the own image has a word of a tool": {`
  m1: &m {image: own/lock-manager, expose: [7000], volumes: ["/data"]}
  m2: *m
  db: {image: "postgres:16"}
  metrics: {image: quay.io/prometheuscommunity/postgres-exporter}`,
			"m1 m2, port 7000, guess: db could be the database, too"},
		"a server for data beside several of the application": {`
  web1: {image: shop, ports: ["80"]}
  web2: {image: shop, ports: ["80"]}
  db: {image: "mysql:8", volumes: ["/var/lib/mysql"]}`, "db, port 3306, driver mysql"},
		"ports that the scenario cannot express": {`
  n1: {image: "nats:2", command: -js -p 4222 -m 8222, ports: ["8222"]}
  n2: {image: "nats:2", command: -js -p 5222 -m 8222, ports: ["8222"]}`, "n1 n2, port 4222, driver nats, guess: " +
			"the nodes serve clients at 4222, 5222. Let all use one port, inside their containers"},
	} {
		got, err := find(t, "services:"+c.services)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if found(got) != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, found(got), c.want)
		}
	}
	if _, err := find(t, "services: {}"); err == nil || !strings.Contains(err.Error(), "has no services") {
		t.Errorf("without services: %v", err)
	}
}

// A Dockerfile tells what a service runs.
func TestFind_Dockerfile(t *testing.T) {
	folder := t.TempDir()
	for name, text := range map[string]string{
		"Dockerfile": "ARG BASE=rabbitmq:3-management\nFROM golang AS tool\nCMD redis-server\n" +
			"FROM --platform=linux/amd64 ${BASE}\n",
		"cache": "FROM debian:bookworm-slim\nCMD [\"redis-server\", \"--port\", \"7000\"]\n",
		"compose.yml": "services:\n  q1: {build: ., ports: [15672]}\n  q2: {build: {context: .}, ports: [15672]}\n" +
			"  c1: {build: {context: ., dockerfile: cache}}\n",
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := Find(t.Context(), filepath.Join(folder, "compose.yml"))
	if err != nil {
		t.Fatal(err)
	}
	if want := "q1 q2, port 5672, guess: c1 could be the database, too"; found(got) != want {
		t.Errorf("got  %s\nwant %s", found(got), want)
	}
}

// The driver logs in as the services say. A password that stands elsewhere stays there.
func TestFind_Login(t *testing.T) {
	t.Setenv("SECRET", "hidden word")
	for _, c := range []struct{ image, settings, want string }{
		{"postgres:16", `environment: {POSTGRES_USER: app, POSTGRES_PASSWORD: known}`, "{username: app, password: known}"},
		{"postgres:16", `environment: ["POSTGRES_PASSWORD=${SECRET}"]`, "{password: '${SECRET}'}"},
		{"postgres:16", `environment: {POSTGRES_PASSWORD: "${OTHER:-usual}"}`, "{password: usual}"},
		{"postgres:16", `env_file: secret.env`, "{password: '${POSTGRES_PASSWORD}'}"},
		{"redis:7", `command: 'redis-server --requirepass "${SECRET}"'`, "{password: '${SECRET}'}"},
		{"mariadb:11", `environment: {MARIADB_ROOT_PASSWORD: "a$${b", MARIADB_DATABASE: shop}`,
			"{password: 'a$${b', database: shop}"},
		{"mysql:8", `environment: {MYSQL_ROOT_PASSWORD: root}`, "{password: root} " +
			`sh -c 'MYSQL_PWD="$MYSQL_ROOT_PASSWORD" $(command -v mariadb || command -v mysql) -uroot ` +
			`-e "CREATE DATABASE IF NOT EXISTS test"'`},
		{"nats:2", `command: -m 8222`, "{} the driver needs JetStream: start each node with -js, -n, " +
			"--cluster_name and --routes"},
		{"nats:2", `command: -c /nats.conf`, "{}"},
	} {
		file := filepath.Join(t.TempDir(), "compose.yml")
		for name, text := range map[string]string{
			file: "services:\n  db: {image: \"" + c.image + "\", " + c.settings + "}\n",
			filepath.Join(filepath.Dir(file), "secret.env"): "POSTGRES_PASSWORD=from-the-file\n",
		} {
			if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		f, err := Find(t.Context(), file)
		if err != nil {
			t.Errorf("%s: %v", c.settings, err)
		} else if got := strings.TrimSpace(Inline(f.Login) + " " + f.Setup.Command + f.Lacks); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.settings, got, c.want)
		}
	}
}
