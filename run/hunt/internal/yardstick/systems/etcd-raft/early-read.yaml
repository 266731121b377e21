name: etcd-raft-early-read
description: >-
  In version 3.1.0, a new leader answers ReadIndex before it has committed an entry of its own term.
  Its commit index may then be behind acknowledged writes. The control is version 3.2.0.
source: https://github.com/etcd-io/etcd/issues/7331
cluster:
  runtime: process
  binary: ./kv-3.1.0
  nodes: 3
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
workload:
  {name: append, clients: 15, rate: 100/s, mix: {read: 9, append: 1}, keys: 1, duration: 6m, stop: after-faults}
nemesis:
  - at: 1s
    times: 3
    sequence:
      - {until: written, within: 30s}
      - kill: n3 # it will answer heartbeats long before it has the new leader's entry
        name: behind
        meanwhile:
          - {until: written, within: 30s}
          - {wait: 500ms}
          - kill: n1 # its last commit index is not on its disk
            name: crash
            meanwhile:
              - kill: n2
                meanwhile:
                  - delay: {by: 100ms, links: n1<->n3}
                    meanwhile: [{end: behind}, {end: crash}, {wait: 4s}]
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [stale-read]}
  control:
    cluster: {binary: ./kv-3.2.0}
