name: oxia-skipped-entry
description: >-
  If an fsync of its log fails, a leader of Oxia 13900efe never applies that entry, but its followers
  do. They then refuse the conditional writes that it acknowledges, so a failover loses those. In the
  control, no fsync fails. A hunt has found this bug.
source: https://github.com/oxia-db/oxia/blob/13900efe/oxiad/dataserver/controller/lead/leader_controller.go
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
workload: {name: append, rate: 50/s, duration: 2m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 4s
        sequence:
          - {until: recovered, within: 30s}
          - {disk-error: {at: leader, call: fsync}, name: error, for: 2s}
          - {kill: nodes of error, meanwhile: [{until: written, within: 40s}, {wait: 1s}]}
    expect: {verdict: invalid, allow: [lost-write, stale-read, incompatible-order, dirty-read]}
  control:
    nemesis:
      - at: 4s
        sequence:
          - {until: recovered, within: 30s}
          - {wait: 2s}
          - {kill: leader, meanwhile: [{until: written, within: 40s}, {wait: 1s}]}
