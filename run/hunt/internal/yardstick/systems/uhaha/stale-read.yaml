name: uhaha-stale-read
description: >-
  In uhaha 5ea7716, a leader that wakes up from a pause answers reads from its own state, although
  another node has taken over. The control has the same partitions and reads, but no pause.
source: https://github.com/tidwall/uhaha/blob/5ea7716/uhaha.go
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
workload:
  {name: register, clients: 30, rate: 100/s, keys: 1, watchers: true, mix: {read: 1, write: 2},
  duration: 6m, timeout: 500ms, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 5
        sequence:
          - pause: leader
            name: p
            meanwhile:
              - partition: [nodes of p, rest]
                meanwhile:
                  - {until: written, within: 20s}
                  - ask: {f: read, at: nodes of p, every-key: true, retry: none, timeout: 3s, background: true}
                  - ask: {f: read, at: nodes of p, every-key: true, retry: none, timeout: 3s, background: true}
                  - ask: {f: read, at: nodes of p, every-key: true, retry: none, timeout: 3s, background: true}
                  - {wait: 500ms}
                  - {end: p}
                  - {wait: 500ms}
          - {until: recovered, within: 15s}
    expect: {verdict: invalid, anomalies: [stale-read]}
  control:
    nemesis:
      - at: 1s
        times: 5
        sequence:
          - partition: [leader, rest]
            name: p
            meanwhile:
              - {until: leader changed, within: 20s}
              - {until: written, within: 20s}
              - ask: {f: read, at: nodes of p, every-key: true, retry: none, timeout: 3s, background: true}
              - {wait: 1s}
          - {until: recovered, within: 15s}
