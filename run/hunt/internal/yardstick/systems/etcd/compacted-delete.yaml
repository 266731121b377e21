# After each delete, its client compacts the history up to that revision.
name: compacted-delete
description: >-
  Up to etcd 3.4.33 and 3.5.15, a compaction at the revision of a delete drops this delete. A watch
  that begins at that revision is accepted, and misses the event without an error.
source: https://github.com/etcd-io/etcd/issues/18089
cluster:
  runtime: process
  nodes: 1
  ports: [client, peer]
  command: >-
    --name {{.Node}} --data-dir {{.Data}}/etcd --initial-cluster {{list .Nodes "{name}=http://{peer}"}}
    --listen-client-urls http://{{.Addr "client"}} --advertise-client-urls http://{{.Addr "client"}}
    --listen-peer-urls http://{{.Addr "peer"}}
    --initial-advertise-peer-urls http://{{.Self.Addr "peer"}}
client: {driver: etcd, options: {compact: true}}
workload: {name: watch, clients: 10, rate: 60/s, keys: 1, mix: {write: 8, delete: 1, watch: 6}, timeout: 3s,
  duration: 8s}
variants:
  anomaly:
    cluster: {binary: etcd}
    expect: {verdict: invalid, anomalies: [skipped-record]}
  control:
    cluster: {binary: ./etcd-3.5.16}
