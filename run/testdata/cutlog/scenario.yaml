# Build the store first: go build -o cutlog .
name: cutlog
cluster:
  binary: ./cutlog
  nodes: 1
  ports: [client]
  command: -listen {{.Addr "client"}} # with -safe, the run is valid
client:
  read: {send: "GET {{.Key}}", value: /^VALUE (.*)/, absent: NONE}
  write: {send: "PUT {{.Key}} {{.Value}}", ok: OK}
workload: {clients: 4, rate: 400/s, keys: 20, duration: 2m, stop: after-faults}
nemesis:
  - at: 0s
    sequence:
      - {until: {after: truncate, files: wal}, within: 1m, name: cut}
      - {kill: nodes of cut, for: 100ms}
      - {wait: 500ms}
