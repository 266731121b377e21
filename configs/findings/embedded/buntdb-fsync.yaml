# The power fails. The variants differ in a failed fsync before that.
name: buntdb-fsync
description: >-
  BuntDB 1.3.2 ignores the error of fsync, even with SyncPolicy Always, and acknowledges the write.
  After a power loss the file has a hole, and Open fails. The control has no disk error.
source: https://github.com/tidwall/buntdb/issues/122
cluster:
  runtime: process
  binary: ./kv
  name: BuntDB
  version: 1.3.2
  env: {STORE: buntdb}
  nodes: 1
  ports: [client]
  command: '{{.Data}} {{.Addr "client"}}'
client:
  read: {http: "GET /kv/{{.Key}}", absent: '200 and ""'}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: 200}
workload: {rate: 80/s, value-size: 60000, mix: {read: 1, write: 2}, duration: 2m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - {at: 1s, sequence: [{disk-error: {at: n1, call: fsync}}, {power-loss: n1, for: 10ms}, {wait: 1s}]}
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    nemesis:
      - {at: 2s, sequence: [{power-loss: n1, for: 10ms}, {wait: 1s}]}
