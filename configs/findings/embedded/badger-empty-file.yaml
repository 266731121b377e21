# The store is killed while it starts: after it creates a file, or before.
name: badger-empty-file
description: >-
  Badger 4.9.6 fails to open once if it was killed right after it had created the file of a
  memtable, because that file is empty. The control kills it just before that call.
source: https://github.com/dgraph-io/badger/issues/2207
cluster:
  runtime: process
  binary: ./kv
  name: Badger
  version: 4.9.6
  env: {STORE: badger}
  nodes: 1
  ports: [client]
  command: '{{.Data}} {{.Addr "client"}}'
client:
  read: {http: "GET /kv/{{.Key}}", absent: '200 and ""'}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: 200}
workload: {rate: 50/s, duration: 2m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        sequence:
          - kill: n1
            name: first
            meanwhile:
              - {until: {after: create, files: "*.mem"}, within: 10s, end: first}
              - {kill: n1, for: 10ms}
          - {wait: 1s}
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    nemesis:
      - at: 1s
        sequence:
          - kill: n1
            name: first
            meanwhile:
              - {until: {before: create, files: "*.mem"}, within: 10s, end: first}
              - {kill: n1, for: 10ms}
          - {wait: 1s}
