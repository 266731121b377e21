name: lost-key
description: >-
  While NATS 2.9.10 starts, it deletes the key of each encrypted stream, and saves a new one later. If
  it is killed between the two, it can never read the stream again.
source: https://github.com/nats-io/nats-server/pull/4210
cluster:
  runtime: process
  nodes: 1
  ports: [client]
  command: --addr {{.Host}} --port {{.Port "client"}} --config {{.Data}}/nats.conf
  files:
    nats.conf: 'jetstream {store_dir: "{{.Data}}", key: "only-for-tests"}'
client: {driver: nats, options: {replicas: 1}}
workload: {name: set, clients: 2, rate: 20/s, keys: 1, mix: {append: 1}, timeout: 5s, duration: 2m,
  stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - kill: n1
        name: first
        meanwhile:
          - {until: {after: unlink, files: meta.key, optional: true}, within: 10s, end: first}
          - {kill: n1, for: 100ms}
variants:
  anomaly:
    cluster: {binary: /usr/sbin/nats-server}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control:
    cluster: {binary: ./nats-server-2.10.23}
