name: etcd-raft-repeated-read
description: >-
  Up to version 3.6.0, a leader takes old answers to its heartbeats as the proof for a read that is
  repeated with the same identifier, and for all reads before it. So a deposed leader answers with
  old values. In the control, each attempt has a new identifier.
source: https://github.com/etcd-io/raft/pull/397
cluster:
  runtime: process
  binary: ./kv-3.6.0
  nodes: 3
  network: proxies
  env: {PREVOTE: "true", READ_ID: same}
  ports: [client, peer]
  command: >-
    --id {{.Number}} --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    --nodes {{list .Nodes "{peer}"}}
  leader: {http: GET /leader, id: "{{.Number}}"}
client:
  read: {http: "GET /kv/{{.Key}}", absent: ""}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  append: {http: "POST /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  fail: /refused/
workload: {name: append, clients: 30, reads-at: n2, rate: 60/s, keys: 1, timeout: 5s, duration: 3m, stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - {until: written, within: 30s}
      - {run: 'curl -sX POST {{.Addr "client"}}/transfer/1', at: leader}
      - {until: leader == n1, within: 10s}
      - cut: n3->n1 # holds the answers to heartbeats
        name: answers
        meanwhile:
          - delay: {by: 250ms, links: n1->n2}
            meanwhile:
              - {wait: 1s}
              - cut: [n2->n1, n1->n2] # n2 repeats the reads whose answers were on their way
                name: repeats
                meanwhile:
                  - ask: {f: append, key: x, at: n1, timeout: 100ms} # n3 gets the longer log
                  - cut: [n1->n2, n1->n3]
                    meanwhile:
                      - {until: leader == n3, within: 15s}
                      - ask: {f: append, key: x, at: n3, expect: ok}
                      - ask: {f: read, key: x, at: n1, background: true}
                      - {wait: 50ms}
                      - {end: repeats}
                      - {end: answers}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [stale-read]}
  control:
    cluster: {env: {READ_ID: new}}
