# The power fails eight times. The variants differ in a compaction before each failure.
name: buntdb-shrink
description: >-
  BuntDB 1.3.2 can lose all its keys in a power loss, even with SyncPolicy Always. Shrink renames a
  new file over the database without an fsync. The control has the same power loss without Shrink.
source: https://github.com/tidwall/buntdb/blob/v1.3.2/buntdb.go
cluster:
  runtime: process
  binary: ./kv
  name: BuntDB
  version: 1.3.2
  env: {STORE: buntdb}
  nodes: 1
  ports: [client]
  command: '{{.Data}} {{.Addr "client"}}'
  maintenance: {compact: {http: POST /compact}}
client:
  read: {http: "GET /kv/{{.Key}}", absent: '200 and ""'}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: 200}
workload: {rate: 100/s, write-once: 20%, duration: 2m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 8
        sequence:
          - load: 0/s
            meanwhile: [{wait: 100ms}, {maintain: {at: n1}}, {torn-power-loss: n1, for: 10ms}]
          - {wait: 500ms}
    expect: {verdict: invalid, anomalies: [lost-write, stale-read]}
  control:
    nemesis:
      - at: 1s
        times: 8
        sequence:
          - {load: 0/s, meanwhile: [{wait: 100ms}, {torn-power-loss: n1, for: 10ms}]}
          - {wait: 500ms}
