name: early-answer
description: >-
  Up to etcd 3.5.4, a cluster of one member acknowledges a write while it still saves it to its log.
  A crash at that moment loses the write.
source: https://github.com/etcd-io/etcd/issues/14370
cluster:
  runtime: process
  nodes: 1
  ports: [client, peer]
  command: >-
    --name {{.Node}} --data-dir {{.Data}}/etcd --initial-cluster {{list .Nodes "{name}=http://{peer}"}}
    --listen-client-urls http://{{.Addr "client"}} --advertise-client-urls http://{{.Addr "client"}}
    --listen-peer-urls http://{{.Addr "peer"}}
    --initial-advertise-peer-urls http://{{.Self.Addr "peer"}}
client: {driver: etcd}
workload: {name: set, clients: 2, rate: 20/s, keys: 1, mix: {append: 1}, timeout: 5s, duration: 5m,
  stop: after-faults}
nemesis:
  - at: 1s
    times: 3
    sequence:
      - {until: {before: write, files: "*.wal"}, within: 30s}
      - {kill: n1, for: 10ms}
      - {until: written, within: 30s}
variants:
  anomaly:
    cluster: {binary: ./etcd-3.5.2}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control:
    cluster: {binary: ./etcd-3.5.16}
