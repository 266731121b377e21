name: hashicorp-raft-nonvoter
description: >-
  In version 1.1.0, a leader counts nodes without a vote when it checks that it still has a
  majority. So it answers reads with old values while it is cut off together with such a node. The
  control is version 1.1.1.
source: https://github.com/hashicorp/raft/pull/308
cluster:
  runtime: process
  binary: ./kv-1.1.0
  nodes: 4
  env: {VOTERS: "3", READS: verify}
  ports: [client, peer]
  command: >-
    --id {{.Node}} --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    --nodes {{list .Nodes "{name}={peer}"}}
  leader: {http: GET /leader}
client:
  read: {http: "GET /kv/{{.Key}}", absent: ""}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  append: {http: "POST /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  fail: [/node is not the leader/, /leadership transfer in progress/]
workload: {name: register, rate: 60/s, keys: 2, watchers: true, duration: 2m, stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - {partition: [[leader, n4], rest], meanwhile: [{until: written, within: 30s}, {wait: 2s}]}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [stale-read]}
  control:
    cluster: {binary: ./kv-1.1.1}
