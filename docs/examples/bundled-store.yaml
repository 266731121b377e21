# The bundled store as any other binary. For stale reads, add --defects reads-local to its command.
name: bundled-store
cluster:
  binary: schism
  nodes: 3
  ports: [client, peer]
  command: >-
    node --name {{.Node}} --data {{.Data}} --listen-client {{.Addr "client"}}
    --listen-peer {{.Addr "peer"}} --peers {{list .Nodes "{name}={peer}"}}
  leader: {http: GET /status, value: .leader}
  settled: {http: GET /status, same: .applied}
  state: {http: GET /v1/state, value: .state}
client:
  read:
    http: POST /v1/op
    body: '{"op": "get", "key": {{.Key}}}'
    value: .value
    absent: .value == null
  write:
    http: POST /v1/op
    body: '{"op": "put", "key": {{.Key}}, "value": {{.Value}}}'
    ok: .ok == true
  cas:
    http: POST /v1/op
    body: '{"op": "cas", "key": {{.Key}}, "from": {{.From}}, "to": {{.Value}}}'
    ok: .ok == true
    mismatch: .error == mismatch
  fail: 421
  follow: .leader
workload: {rate: 200/s, duration: 10s}
nemesis:
  - {at: 2s, for: 3s, partition: [leader, rest]}
  - {at: 7s, for: 1s, kill: leader}
