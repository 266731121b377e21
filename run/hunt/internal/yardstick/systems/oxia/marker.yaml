name: oxia-marker
description: >-
  Oxia 13900efe rewrites the file oxia-key-encoding-format at each start, and does not fsync it. A
  power loss empties the file, and ruins the replica. The control has a kill instead.
source: https://github.com/oxia-db/oxia/blob/13900efe/oxiad/dataserver/database/kvstore/kv_pebble_formats.go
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
workload: {name: register, rate: 100/s, duration: 8s, watchers: true}
checks: [linearizable, recovery]
variants:
  anomaly:
    nemesis: [{at: 4s, for: 1s, power-loss: [n1, n2, n3]}]
    expect: {verdict: invalid, anomalies: [no-recovery]}
  control:
    nemesis: [{at: 4s, for: 1s, kill: [n1, n2, n3]}]
