# A paused leader wakes up after a failover. The variants differ in how far a follower was behind.
name: seaweed-old-snapshot
description: >-
  A follower of seaweedfs/raft 1.2.4 installs the snapshot of a deposed leader, and lacks all later
  writes when it leads. In the control, the follower misses too little to need a snapshot.
source: https://github.com/seaweedfs/raft/blob/v1.2.4/server.go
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
workload: {clients: 30, rate: 400/s, write-once: 10%, duration: 5m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - sequence:
          - {until: written, within: 30s}
          - kill: n2
            name: behind
            meanwhile:
              - {wait: 3s} # n1 leads, and has only a snapshot for n2
              - pause: n1
                name: frozen
                meanwhile:
                  - {end: behind}
                  - {wait: 4s} # n3 leads, and n2 gets far beyond that snapshot
                  - cut: n1<->n3
                    meanwhile:
                      - {end: frozen}
                      - {wait: 500ms} # n1 sends it, and n2 installs it
                      - {kill: n3, for: 3s} # n2 leads
    expect: {verdict: invalid, allow: [lost-write, stale-read]}
  control:
    nemesis:
      - sequence:
          - {until: written, within: 30s}
          - kill: n2
            name: behind
            meanwhile:
              - {wait: 10ms}
              - pause: n1
                name: frozen
                meanwhile:
                  - {end: behind}
                  - {wait: 4s}
                  - cut: n1<->n3
                    meanwhile:
                      - {end: frozen}
                      - {wait: 500ms}
                      - {kill: n3, for: 3s}
