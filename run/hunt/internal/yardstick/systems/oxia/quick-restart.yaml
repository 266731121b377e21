name: oxia-quick-restart
description: >-
  The coordinator of Oxia 13900efe elects a leader only when it sees a node fail. If the leader is
  back before that, it no longer leads, and its shard stays without a leader. In the control, the
  leader stays down until the coordinator has noticed.
source: https://github.com/oxia-db/oxia/tree/13900efe/oxiad/coordinator/runtime/controller/dataserver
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
      - {at: 12s, pause: n4, meanwhile: [{kill: leader, for: 10ms}, {wait: 1s}]}
    expect: {verdict: invalid, anomalies: [no-recovery]}
  control:
    nemesis:
      - at: 12s
        pause: n4
        name: blind
        meanwhile: [{kill: leader, meanwhile: [{end: blind}, {until: written, within: 40s}]}]
