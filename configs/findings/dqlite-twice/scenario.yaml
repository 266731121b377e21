# The leader replicates a write, but hears no answer. The variants cut opposite directions.
name: dqlite-twice
description: >-
  go-dqlite 1.11.5 sends a write again if its leader steps down, although the next leader may have
  committed it. So an old value replaces a newer one. In the control, the first attempt reaches no
  other node.
source: https://github.com/canonical/go-dqlite/blob/v1.11.5/driver/driver.go
cluster:
  runtime: docker
  build: ./image
  name: go-dqlite
  version: 1.11.5
  nodes: 3
  ports: {client: 8000, peer: 9000}
  start: in-order
  command: >-
    --api {{.Addr "client"}} --db {{.Addr "peer"}} --dir {{.Data}}
    {{if .Joins}}--join {{.First.Addr "peer"}}{{end}}
client:
  read: {http: "GET /{{.Key}}", absent: /no rows in result set/}
  write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: done}
  fail: /database is locked/
workload:
  clients: 2
  rate: 5/s
  keys: 1
  mix: {read: 1} # these reads also use up the connections of n3 to the first leader, n1
  reads-at: n3
  duration: 5m # maximum
  stop: after-faults
variants:
  anomaly:
    nemesis:
      - at: 1s
        one-way: {from: rest, to: n1} # the others get a write, but n1 does not hear that
        name: cut
        meanwhile:
          - {ask: {f: write, key: x, at: n1, name: old, background: true, timeout: 2m}}
          - {wait: 10s} # they elect a leader, which commits the write
          - {ask: {f: read, key: x, at: n3, timeout: 30s, expect: ok}}
          - {ask: {f: write, key: x, at: n3, timeout: 30s, expect: ok}}
          - {end: cut}
          - {until: answered old, within: 2m} # n1 finds that leader, and sends the write again
          - {ask: {f: read, key: x, at: n3, timeout: 30s, expect: ok}}
    expect: {verdict: invalid, anomalies: [duplicate-apply]}
  control:
    nemesis:
      - at: 1s
        one-way: {from: n1, to: rest}
        name: cut
        meanwhile:
          - {ask: {f: write, key: x, at: n1, name: old, background: true, timeout: 2m}}
          - {wait: 10s}
          - {ask: {f: read, key: x, at: n3, timeout: 30s, expect: ok}}
          - {ask: {f: write, key: x, at: n3, timeout: 30s, expect: ok}}
          - {end: cut}
          - {until: answered old, within: 2m}
          - {ask: {f: read, key: x, at: n3, timeout: 30s, expect: ok}}
