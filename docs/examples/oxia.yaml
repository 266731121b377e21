name: oxia # github.com/oxia-db/oxia over gRPC. Its compare-and-set takes a version
cluster:
  binary: oxia
  nodes: 4 # n4 is the coordinator
  clients-at: [n1, n2, n3]
  data-at: [[n1, n2, n3], [n4]]
  ports: [client, peer, metrics]
  command: '{{if eq .Number 4}}coordinator --cconfig cluster.yaml{{else}}server{{end}} -p {{.Addr "client"}} -i {{.Addr "peer"}} -m {{.Addr "metrics"}}'
  files:
    cluster.yaml: |
      namespaces: [{name: default, initialShardCount: 1, replicationFactor: 3}]
      servers: [{{range .Nodes}}{{if ne .Number 4}}{public: "{{.Addr "client"}}", internal: "{{.Addr "peer"}}"}, {{end}}{{end}}]
client:
  proto: oxia.proto
  read: {grpc: Read, take: 1, body: '{"shard": 0, "gets": [{"key": "{{.Key}}", "includeValue": true}]}', value: '.gets[0].value | base64', absent: '.gets[0].status == KEY_NOT_FOUND'}
  write: {grpc: Write, body: '{"shard": 0, "puts": [{"key": "{{.Key}}", "value": "{{base64 .Value}}"}]}', ok: '.puts[0].status == OK'}
  cas:
    - {grpc: Read, take: 1, body: '{"shard": 0, "gets": [{"key": "{{.Key}}", "includeValue": true}]}', value: '.gets[0].value | base64', absent: '.gets[0].status == KEY_NOT_FOUND', keep: {version: '.gets[0].version.versionId'}}
    - {grpc: Write, body: '{"shard": 0, "puts": [{"key": "{{.Key}}", "value": "{{base64 .Value}}", "expectedVersionId": {{or .Kept.version -1}}}]}', ok: '.puts[0].status == OK', mismatch: '.puts[0].status == UNEXPECTED_VERSION_ID'}
  fail: ['.details[0].metadata.leader != null', '.details[0].reason == NOT_INITIALIZED']
  follow: '.details[0].metadata.leader'
workload: {rate: 100/s, duration: 20s}
nemesis: [{at: 2s, for: 6s, partition: [n1, rest]}, {at: 12s, for: 1s, kill: all}]
