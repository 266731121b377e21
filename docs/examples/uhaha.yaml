# The example kvdb of github.com/tidwall/uhaha, which speaks RESP.
name: uhaha
cluster:
  binary: uhaha-kvdb
  nodes: 3
  ports: [client]
  start: in-order
  command: >-
    --localtime -n {{.Number}} -d {{.Data}} -a {{.Addr "client"}}
    {{if .Joins}}--join {{.First.Addr "client"}}{{end}}
  leader: {resp: RAFT LEADER}
client:
  read: {resp: "GET {{.Key}}"}
  write: {resp: "SET {{.Key}} {{.Value}}", ok: OK}
  delete: {resp: "DEL {{.Key}}", ok: [0, 1]}
  fail: /node is not the leader/
  follow: true
workload: {rate: 100/s, duration: 20s}
nemesis:
  - {at: 2s, for: 6s, partition: [leader, rest]}
  - {at: 12s, for: 1s, kill: all}
