name: hashicorp-raft-aside-3
description: >-
  Up to version 1.2.0, LogCache keeps entries that the disk has refused. A follower then appends
  behind them, and cannot start again because its log has a hole. The control is version 1.3.1.
source: https://github.com/hashicorp/raft/pull/460
cluster:
  runtime: process
  binary: ./kv-1.2.0
  nodes: 3
  env: {CACHE: "512"}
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
workload: {name: register, clients: 30, rate: 10/s, duration: 2m, stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - delay: {by: 150ms, links: followers->leader} # more entries arrive before the leader knows
        meanwhile:
          - load: 100/s
            meanwhile: [{wait: 500ms}, {disk-error: {at: followers, call: write}}]
      - {load: 1/s, for: 11s} # no snapshot covers the hole
      - {restart: one-follower}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {binary: ./kv-1.3.1}
