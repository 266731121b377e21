name: lost-stream
description: >-
  When all servers of a NATS cluster are killed and start again, version 2.10.22 can lose a whole
  JetStream stream with every message that it acknowledged. An earlier hunt has found this bug.
source: https://github.com/nats-io/nats-server/issues/6888
cluster:
  runtime: process
  nodes: 3
  ports: [client, route, monitor]
  command: >-
    --name {{.Node}} --addr {{.Host}} --port {{.Port "client"}} --http_port {{.Port "monitor"}}
    --jetstream --store_dir {{.Data}}
    --cluster_name test --cluster nats://{{.Addr "route"}} --routes {{list .Nodes "nats://{route}"}}
  env: {GOMAXPROCS: "1"} # see docs/systems.md
  ready: {http: monitor/healthz, within: 2m}
client: {driver: nats}
workload: {name: set, clients: 6, rate: 100/s, keys: 1, mix: {append: 1}, timeout: 5s, duration: 5m,
  stop: after-faults}
nemesis:
  - at: 3s
    sequence:
      - {kill: all, for: 1s}
variants:
  anomaly:
    cluster: {binary: ./nats-server-2.10.22}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control:
    cluster: {binary: ./nats-server-2.10.23}
