# All nodes are killed eight times: during a write, or while they are idle.
name: seaweed-half-entry
description: >-
  A node of seaweedfs/raft 1.2.4 that was killed in the middle of an entry appends behind the half.
  Its next start drops all later entries. The control kills the nodes while they are idle.
source: https://github.com/seaweedfs/raft/blob/v1.2.4/log.go
cluster:
  runtime: process
  binary: ./kv
  name: seaweedfs/raft
  version: 1.2.4
  nodes: 3
  ports: [client, peer]
  command: >-
    --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    --nodes {{list .Nodes "{peer}"}}
client:
  read: {http: "GET /{{.Key}}", absent: 404}
  write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: 200}
  fail: /Not current leader/
workload: {clients: 12, rate: 30/s, write-once: 50%, duration: 10m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - times: 8
        sequence:
          - {until: written, within: 30s}
          - {wait: 500ms}
          - {until: {after: write, files: log}, within: 10s} # the leader has written only a length
          - {kill: all, for: 10ms}
    expect: {verdict: invalid, allow: [lost-write, stale-read]}
  control:
    nemesis:
      - times: 8
        sequence:
          - {until: written, within: 30s}
          - {wait: 500ms}
          - {load: 0/s, meanwhile: [{wait: 1s}, {kill: all, for: 10ms}]}
