name: etcd-raft-single-node
description: >-
  In version 3.3.27, the leader of a cluster of one node reports entries as committed before they
  are on its disk. A server that applies them at once, as etcd does, loses acknowledged writes in a
  crash. The control is version 3.6.0.
source: https://github.com/etcd-io/etcd/issues/14370
cluster:
  runtime: process
  binary: ./kv-3.3.27
  nodes: 1
  ports: [client, peer]
  command: >-
    --id {{.Number}} --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    --nodes {{list .Nodes "{peer}"}}
  leader: {http: GET /leader, id: "{{.Number}}"}
client:
  read: {http: "GET /kv/{{.Key}}", absent: ""}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  append: {http: "POST /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  fail: /refused/
workload: {name: append, clients: 4, rate: 100/s, duration: 3m, stop: after-faults}
nemesis:
  - at: 1s
    times: 3
    sequence:
      - {until: written, within: 30s}
      - {until: {before: fsync}, within: 10s}
      - {power-loss: all, for: 100ms}
variants:
  anomaly:
    expect: {verdict: invalid, allow: [lost-write, stale-read]}
  control:
    cluster: {binary: ./kv-3.6.0}
