# The window is open while a member executes a transaction. With the option scan, it nearly always does.
name: skipped-write
description: >-
  A member of etcd 3.5.0 to 3.5.2 that is killed under load can skip a write forever. It had marked
  the write as applied on its disk before it applied it. An earlier hunt has found this bug, with the
  client and the workload of this scenario.
source: https://github.com/etcd-io/etcd/issues/13766
cluster:
  runtime: process
  nodes: 3
  ports: [client, peer]
  command: >-
    --name {{.Node}} --data-dir {{.Data}}/etcd --initial-cluster {{list .Nodes "{name}=http://{peer}"}}
    --listen-client-urls http://{{.Addr "client"}} --advertise-client-urls http://{{.Addr "client"}}
    --listen-peer-urls http://{{.Addr "peer"}}
    --initial-advertise-peer-urls http://{{.Self.Addr "peer"}}
client: {driver: etcd, options: {scan: true}}
workload: {name: set, clients: 30, keys: 1, mix: {append: 1}, timeout: 5s, duration: 10m, stop: after-faults}
nemesis:
  - {at: 8s, every: 6s, times: 8, for: 100ms, kill: one}
variants:
  anomaly:
    cluster: {binary: ./etcd-3.5.2}
    expect: {verdict: invalid, allow: [lost-write, stale-read]}
  control:
    cluster: {binary: ./etcd-3.5.16}
