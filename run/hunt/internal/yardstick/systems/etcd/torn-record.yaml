# A new log has 64 MB of zeros, so the first torn record ends within the file. Its repair cuts the
# file short, and the second torn record ends beyond it.
name: torn-record
description: >-
  A member of etcd 3.5.5 never starts again if a power loss leaves its log with a last record that
  ends beyond the file. It takes the record for too large, and does not repair it.
source: https://github.com/etcd-io/etcd/pull/15069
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
workload: {name: register, clients: 2, rate: 20/s, keys: 1, mix: {write: 1}, value-size: 30000, timeout: 5s,
  duration: 20m, stop: after-faults}
nemesis:
  - at: 1s
    times: 16
    sequence:
      - {until: {before: fsync, files: "*.wal"}, within: 30s}
      - {torn-power-loss: n1, for: 10ms}
      - {until: written, within: 30s}
variants:
  anomaly:
    cluster: {binary: ./etcd-3.5.5}
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {binary: ./etcd-3.5.16}
