# etcd through gRPC, where keys and values are bytes. Debian's package is etcd-server.
name: etcd-grpc
cluster:
  binary: etcd
  nodes: 3
  ports: [client, peer]
  command: >-
    --name {{.Node}} --data-dir {{.Data}}/etcd --initial-cluster {{list .Nodes "{name}=http://{peer}"}}
    --listen-client-urls http://{{.Addr "client"}} --advertise-client-urls http://{{.Addr "client"}}
    --listen-peer-urls http://{{.Addr "peer"}} --initial-advertise-peer-urls http://{{.Self.Addr "peer"}}
  leader: {grpc: Maintenance/Status, leads: .leader == .header.memberId}
client:
  proto: etcd.proto # or rpc.proto in a checkout of etcd
  read: {grpc: KV/Range, body: '{"key": "{{base64 .Key}}"}', value: '.kvs[0].value | base64', absent: .count == 0}
  write: {grpc: KV/Put, body: '{"key": "{{base64 .Key}}", "value": "{{base64 .Value}}"}', ok: OK}
  cas:
    grpc: KV/Txn
    body: >-
      {"compare": [{"key": "{{base64 .Key}}",
      {{if .From}}"target": "VALUE", "value": "{{base64 .From}}"{{else}}"target": "VERSION", "version": 0{{end}}}],
      "success": [{"requestPut": {"key": "{{base64 .Key}}", "value": "{{base64 .Value}}"}}]}
    ok: .succeeded == true
    mismatch: .succeeded == false
workload: {rate: 100/s, duration: 20s}
nemesis: [{at: 2s, for: 4s, partition: [leader, rest]}, {at: 10s, for: 2s, kill: leader}]
