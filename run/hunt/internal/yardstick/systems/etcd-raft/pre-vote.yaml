name: etcd-raft-pre-vote
description: >-
  In version 3.2.0, a node grants a pre-vote with its own term, and the candidate ignores answers of
  older terms. So a node that has missed two elections cannot help to elect a leader. The control is
  version 3.3.27.
source: https://github.com/etcd-io/etcd/issues/8243
cluster:
  runtime: process
  binary: ./kv-3.2.0
  nodes: 3
  env: {PREVOTE: "true"}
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
workload: {name: register, rate: 30/s, timeout: 1s, duration: 3m, stop: after-faults}
limits: {unavailable: 12s}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - kill: n3
        name: behind
        meanwhile:
          - {restart: [n1, n2]}
          - {until: written, within: 30s}
          - {restart: [n1, n2]}
          - {until: written, within: 30s}
          - {kill: leader, meanwhile: [{end: behind}, {wait: 18s}]}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [unavailable]}
  control:
    cluster: {binary: ./kv-3.3.27}
