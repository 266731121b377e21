# The power fails eight times. The variants differ in a shutdown before each failure.
name: pogreb-close
description: >-
  Close of Pogreb 0.10.2 removes the lock file, which marks the index as complete, but does not
  fsync the index. After a power loss, the next start fails. The control has no shutdown.
source: https://github.com/akrylysov/pogreb/blob/v0.10.2/db.go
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
workload: {rate: 20/s, duration: 2m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 8
        sequence:
          - {shutdown: n1, meanwhile: [{torn-power-loss: n1, for: 10ms}]}
          - {until: written, within: 10s}
          - {wait: 300ms}
    expect: {verdict: invalid, anomalies: [crashed-node], allow: [lost-write, stale-read]}
  control:
    nemesis:
      - at: 1s
        times: 8
        sequence:
          - {torn-power-loss: n1, for: 10ms}
          - {until: written, within: 10s}
          - {wait: 300ms}
