# The power fails. The variants differ in a failed fsync before that.
name: pogreb-fsync
description: >-
  Pogreb 0.10.2 reports a failed fsync, but then appends behind the record that was not saved. After
  a power loss, the recovery stops at that hole, and drops all later writes. The control has no disk
  error.
source: https://github.com/akrylysov/pogreb/blob/v0.10.2/datalog.go
cluster:
  runtime: process
  binary: ./kv
  name: Pogreb
  version: 0.10.2
  env: {STORE: pogreb}
  nodes: 1
  ports: [client]
  command: '{{.Data}} {{.Addr "client"}}'
client:
  read: {http: "GET /kv/{{.Key}}", absent: '200 and ""'}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: 200}
workload: {rate: 50/s, value-size: 20000, write-once: 30%, duration: 3m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        sequence:
          - {disk-error: {at: n1, call: fsync}}
          - {wait: 1s}
          - {power-loss: n1, for: 10ms}
          - {until: written, within: 10s}
    expect: {verdict: invalid, anomalies: [lost-write, stale-read], allow: [reordered]}
  control:
    nemesis:
      - at: 3s
        sequence:
          - {power-loss: n1, for: 10ms}
          - {until: written, within: 10s}
