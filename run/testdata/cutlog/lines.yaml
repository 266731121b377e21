# Measures how long after a line a fault strikes: read the proofs.
name: cutlog-lines
cluster:
  binary: ./cutlog
  nodes: 1
  ports: [client]
  command: -listen {{.Addr "client"}} -safe
client:
  read: {send: "GET {{.Key}}", value: /^VALUE (.*)/, absent: NONE}
  write: {send: "PUT {{.Key}} {{.Value}}", ok: OK}
workload: {clients: 4, rate: 800/s, duration: 2m, stop: after-faults}
nemesis:
  - at: 0s
    sequence:
      - {until: {log: taking a snapshot}, within: 30s, name: a}
      - {pause: nodes of a, for: 50ms}
      - {until: {log: taking a snapshot}, within: 30s, name: b}
      - {kill: nodes of b, for: 50ms}
