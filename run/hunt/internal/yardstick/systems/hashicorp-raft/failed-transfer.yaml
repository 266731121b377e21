name: hashicorp-raft-failed-transfer
description: >-
  In versions 1.3.4 to 1.3.6, a leader whose transfer of the leadership has failed refuses all
  writes for as long as it leads. The control is version 1.7.2.
source: https://github.com/hashicorp/raft/pull/493
cluster:
  runtime: process
  binary: ./kv-1.3.6
  nodes: 3
  transfer: {http: 'POST /transfer/{{.Member.Name}}/{{.Member.Addr "peer"}}'}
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
workload: {name: register, rate: 30/s, duration: 2m, stop: after-faults}
limits: {unavailable: 10s}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - {kill: one-follower, name: away, meanwhile: [{transfer: nodes of away}]}
      - {wait: 15s}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [unavailable]}
  control:
    cluster: {binary: ./kv-1.7.2}
