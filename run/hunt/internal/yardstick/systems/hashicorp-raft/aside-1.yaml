name: hashicorp-raft-aside-1
description: >-
  When raft-wal 0.4.0 removes the end of a deposed leader's log, it closes the segment without an
  index. After its next start, that node cannot read its log. The control is raft-wal 0.4.1.
source: https://github.com/hashicorp/raft-wal/pull/33
cluster:
  runtime: process
  binary: ./kv-wal-0.4.0
  nodes: 3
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
workload: {name: register, clients: 12, rate: 40/s, duration: 2m, stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - {partition: [leader, rest], name: deposed, meanwhile: [{until: written, within: 30s}]}
      - {until: {log: clearing log suffix}, within: 30s}
      - {wait: 500ms}
      - {kill: nodes of deposed, for: 500ms}
      - {wait: 3s}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {binary: ./kv-wal-0.4.1}
