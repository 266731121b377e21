name: hashicorp-raft-aside-2
description: >-
  Since version 1.3.7, a node refuses its vote to a candidate that is not in its own list of
  members. If it has missed that node's addition, the two are a majority that never elects a leader.
  The control is version 1.3.6, which does not have this rule.
source: https://github.com/hashicorp/raft/pull/477
cluster:
  runtime: process
  binary: ./kv-1.7.2
  nodes: 3
  spares: 1
  ports: [client, peer]
  command: >-
    --id {{.Node}} --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    {{if not .Added}}--nodes {{list .Nodes "{name}={peer}"}}{{end}}
  leader: {http: GET /leader}
  members:
    add: {http: 'PUT /members/{{.Member.Name}}/{{.Member.Addr "peer"}}'}
    remove: {http: "DELETE /members/{{.Member.Name}}"}
    list: {http: GET /members}
client:
  read: {http: "GET /kv/{{.Key}}", absent: ""}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  append: {http: "POST /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  fail: [/node is not the leader/, /leadership transfer in progress/]
workload: {name: register, rate: 30/s, duration: 3m, stop: after-faults}
limits: {unavailable: 15s}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - kill: n3
        name: behind
        meanwhile:
          - {until: written, within: 30s}
          - {add: n4}
          - {remove: n1}
          - {until: written, within: 30s}
          - {kill: n2, meanwhile: [{wait: 2s}, {end: behind}, {wait: 22s}]} # n4 must not lead by then
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [unavailable]}
  control:
    cluster: {binary: ./kv-1.3.6}
