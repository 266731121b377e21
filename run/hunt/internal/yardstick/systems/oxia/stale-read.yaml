name: oxia-stale-read
description: >-
  A deposed leader of Oxia 13900efe still answers reads over plain gRPC. In the control, the client
  confirms each read by a write at the same node.
source: https://github.com/oxia-db/oxia/tree/13900efe/oxiad/dataserver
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
workload: {name: register, rate: 100/s, duration: 24s, watchers: true}
nemesis: [{at: 4s, for: 19s, partition: [leader, rest]}]
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [stale-read]}
  control:
    client: {env: {READS: confirmed}}
