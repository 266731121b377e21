# etcd through its JSON gateway, which has keys and values in base64.
# Debian's package is etcd-server. Its nodes need network namespaces or containers, not proxies.
name: etcd-gateway
cluster:
  binary: etcd
  nodes: 3
  ports: [client, peer]
  command: >-
    --name {{.Node}} --data-dir {{.Data}}/etcd --initial-cluster {{list .Nodes "{name}=http://{peer}"}}
    --listen-client-urls http://{{.Addr "client"}} --advertise-client-urls http://{{.Addr "client"}}
    --listen-peer-urls http://{{.Addr "peer"}}
    --initial-advertise-peer-urls http://{{.Self.Addr "peer"}}
  leader: {http: POST /v3/maintenance/status, body: "{}", leads: .leader == .header.member_id}
  transfer: # move-leader takes the ID of a member
    lookup:
      http: POST /v3/cluster/member/list
      body: "{}"
      value: '/"ID":\s*"(\d+)",\s*"name":\s*"{{.Member.Name}}"/'
    http: POST /v3/maintenance/transfer-leadership
    body: '{"targetID": "{{.Answer}}"}'
  maintenance:
    compact:
      lookup: {http: POST /v3/maintenance/status, body: "{}", value: .header.revision}
      http: POST /v3/kv/compaction
      body: '{"revision": "{{.Answer}}", "physical": true}'
    defragment: {http: POST /v3/maintenance/defragment, body: "{}"}
client:
  read:
    http: POST /v3/kv/range
    body: '{"key": "{{base64 .Key}}"}'
    value: .kvs[0].value | base64
    absent: .kvs == null
  write:
    http: POST /v3/kv/put
    body: '{"key": "{{base64 .Key}}", "value": "{{base64 .Value}}"}'
    ok: 200
  cas:
    http: POST /v3/kv/txn
    body: >-
      {"compare": [{"key": "{{base64 .Key}}",
      {{if .From}}"target": "VALUE", "value": "{{base64 .From}}"{{else}}"target": "VERSION", "version": 0{{end}}}],
      "success": [{"request_put": {"key": "{{base64 .Key}}", "value": "{{base64 .Value}}"}}]}
    ok: .succeeded == true
    mismatch: .succeeded == null
workload: {rate: 100/s, duration: 20s}
nemesis:
  - {at: 2s, for: 4s, partition: [leader, rest]}
  - {at: 10s, for: 2s, kill: leader}
  - {at: 15s, sequence: [{transfer: one-follower}, {maintain: {at: all}}]}
