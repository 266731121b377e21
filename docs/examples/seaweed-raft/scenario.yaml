# Two bugs of github.com/seaweedfs/raft v1.2.4 that lose acknowledged writes. See README.md.
name: seaweed-raft
cluster:
  runtime: process
  binary: ./kv
  nodes: 3
  ports: [client, peer]
  command: >-
    --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    --nodes {{list .Nodes "{peer}"}}
client:
  read: {http: "GET /{{.Key}}", absent: 404}
  write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: 200}
  fail: /Not current leader/
variants:
  # Control: --set nemesis.0.sequence.1.meanwhile.0.wait=10ms
  old-snapshot:
    workload: {clients: 30, rate: 400/s, write-once: 10%, duration: 5m, stop: after-faults}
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
  # Control: --set 'nemesis.0.sequence.3={load: 0/s, meanwhile: [{wait: 1s}, {restart: all}]}'
  half-entry:
    workload: {clients: 12, rate: 30/s, write-once: 50%, duration: 5m, stop: after-faults}
    nemesis:
      - times: 6
        sequence:
          - {until: written, within: 30s}
          - {wait: 500ms}
          - {until: {after: write, files: log}, within: 10s} # the leader has written only a length
          - {kill: all, for: 10ms}
