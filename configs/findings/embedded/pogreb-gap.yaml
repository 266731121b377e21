# The power fails twelve times during a write. The variants differ in whether some pages survive.
name: pogreb-gap
description: >-
  Pogreb 0.10.2 cuts half a record off its log, but then appends at the old end of the file. The
  next recovery stops at that gap, and drops all later writes. The control leaves no half record.
source: https://github.com/akrylysov/pogreb/blob/v0.10.2/recovery.go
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
workload: {rate: 50/s, value-size: 60000, write-once: 30%, duration: 5m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 12
        sequence:
          - {until: {before: fsync}, within: 10s}
          - {torn-power-loss: n1, for: 10ms}
          - {until: written, within: 10s}
          - {wait: 300ms}
    expect: {verdict: invalid, anomalies: [lost-write, stale-read], allow: [reordered]}
  control:
    nemesis:
      - at: 1s
        times: 12
        sequence:
          - {until: {before: fsync}, within: 10s}
          - {power-loss: n1, for: 10ms}
          - {until: written, within: 10s}
          - {wait: 300ms}
