name: uhaha-wal
description: >-
  With --backend wal, a deposed leader of uhaha 5ea7716 never follows again. It must drop the end of
  its log, but DeleteRange always cuts the front. The control has the default backend.
source: https://github.com/tidwall/uhaha/tree/5ea7716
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
checks: [linearizable, recovery]
nemesis: [{at: 2s, sequence: [{partition: [leader, rest], for: 5s}, {wait: 8s}]}]
variants:
  anomaly:
    cluster:
      command: >-
        --localtime --backend wal -n {{.Number}} -d {{.Data}} -a {{.Addr "client"}}
        {{if .Joins}}--join {{.First.Addr "client"}}{{end}}
    expect: {verdict: invalid, anomalies: [no-recovery]}
  control: {}
