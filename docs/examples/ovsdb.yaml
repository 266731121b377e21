# A cluster of ovsdb-server, from Debian's openvswitch-common, which speaks JSON-RPC. Only
# transactions that write are linearizable, so a read also counts up a row.
name: ovsdb
cluster:
  binary: sh
  nodes: 3
  ports: [client, peer]
  files: {kv.schema: '{"name":"kv","version":"1.0.0","tables":{"tick":{"columns":{"n":{"type":"integer"}}},"kv":{"columns":{"k":{"type":"string"},"v":{"type":"string"}},"indexes":[["k"]]}}}'}
  command: >-
    -c '{{if .Bootstraps}}ovsdb-tool create-cluster kv.db kv.schema tcp:{{.Addr "peer"}};{{end}}
    {{if .Joins}}ovsdb-tool join-cluster kv.db kv tcp:{{.Addr "peer"}} {{list .Peers "tcp:{peer}" " "}};{{end}}
    exec ovsdb-server -vsyslog:off --unixctl={{.Data}}/ctl --remote=ptcp:{{.Port "client"}}:{{.Host}} kv.db'
  leader: {json: '{"id":1,"method":"transact","params":["_Server",{"op":"select","table":"Database","columns":["leader"],"where":[["name","==","kv"]]}]}', leads: '.result[0].rows[0].leader == true'}
client:
  setup: {json: '{"id":1,"method":"transact","params":["kv",{"op":"delete","table":"tick","where":[]},{"op":"insert","table":"tick","row":{}}]}', ok: .error == null}
  read:
    json: '{"id":1,"method":"transact","params":["kv",{"op":"select","table":"kv","where":[["k","==","{{.Key}}"]]},{"op":"mutate","table":"tick","where":[],"mutations":[["n","+=",1]]}]}'
    ok: .result[1].count == 1 and .result[2] == null
    value: .result[0].rows[0].v
    absent: .result[1].count == 1 and .result[2] == null and .result[0].rows == []
  write: {json: '{"id":1,"method":"transact","params":["kv",{"op":"delete","table":"kv","where":[["k","==","{{.Key}}"]]},{"op":"insert","table":"kv","row":{"k":"{{.Key}}","v":"{{.Value}}"}}]}', ok: .error == null}
  fail: /unknown database|not completed joining/
workload: {rate: 100/s, duration: 20s}
nemesis: [{at: 2s, for: 6s, partition: [leader, rest]}, {at: 12s, for: 1s, kill: all}]
