name: uhaha-manifest
description: >-
  uhaha 5ea7716 keeps its log in goleveldb 1.0.0, which writes a new MANIFEST at each start and does
  not fsync it. So no node starts after a restart and a power loss. The control has a second kill
  instead of the power loss.
source: https://github.com/syndtr/goleveldb/issues/335
cluster:
  runtime: process
  binary: ./uhaha-kvdb
  nodes: 3
  ports: [client]
  start: in-order
  command: >-
    --localtime -n {{.Number}} -d {{.Data}} -a {{.Addr "client"}}
    {{if .Joins}}--join {{.First.Addr "client"}}{{end}}
  leader: {send: RAFT LEADER, more: /^\$\d/, value: "/[0-9.]+:[0-9]+/"}
client:
  read: {send: "GET {{.Key}}", more: /^\$\d/, value: "/\\n(.*)/", absent: $-1}
  write: {send: "SET {{.Key}} {{.Value}}", ok: +OK}
  delete: {send: "DEL {{.Key}}", ok: /^:\d/}
  fail: [/^-MOVED/, /node is not the leader/]
  follow: /^-MOVED 0 (\S+)/
workload: {name: register, clients: 12, rate: 100/s, keys: 1, duration: 4m, timeout: 2s, stop: after-faults}
variants:
  anomaly:
    nemesis: [{at: 1s, for: 10ms, kill: all}, {at: 8s, for: 10ms, power-loss: all}]
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    nemesis: [{at: 1s, for: 10ms, kill: all}, {at: 8s, for: 10ms, kill: all}]
