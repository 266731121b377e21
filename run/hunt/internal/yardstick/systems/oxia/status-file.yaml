name: oxia-status-file
description: >-
  The coordinator of Oxia 13900efe rewrites cluster-status.json in place. A kill at that moment ends
  the cluster. That provider is the default, but meant for tests. The control kills the coordinator
  at another moment.
source: https://github.com/oxia-db/oxia/tree/13900efe/oxiad/coordinator/metadata
cluster:
  runtime: process
  binary: ./oxia
  nodes: 4 # n4 is the coordinator
  clients-at: [n1, n2, n3]
  data-at: [[n1, n2, n3], [n4]]
  ports: [client, peer, metrics]
  command: >-
    {{if eq .Number 4}}coordinator --cconfig cluster.yaml{{else}}server{{end}}
    -p {{.Addr "client"}} -i {{.Addr "peer"}} -m {{.Addr "metrics"}}
  guess-leader: true
  ready: {within: 20s}
  files:
    cluster.yaml: |
      namespaces: [{name: default, initialShardCount: 1, replicationFactor: 3}]
      servers:
      {{range .Nodes}}{{if ne .Number 4}}- {public: "{{.Addr "client"}}", internal: "{{.Addr "peer"}}"}
      {{end}}{{end}}
client: {exec: ./client, operations: [read, write, cas, delete, append]}
timeouts: {slowest: 20s}
workload: {name: register, rate: 100/s, duration: 2m, watchers: true, stop: after-faults}
checks: [linearizable, recovery]
variants:
  anomaly:
    nemesis:
      - at: 4s
        sequence:
          - kill: leader
            meanwhile:
              - {until: {after: truncate, files: cluster-status.json, at: n4}, within: 30s}
              - {kill: n4, for: 1s}
    expect: {verdict: invalid, anomalies: [no-recovery]}
  control:
    nemesis:
      - at: 4s
        sequence:
          - {kill: leader, meanwhile: [{until: written, within: 40s}, {wait: 2s}, {kill: n4, for: 1s}]}
