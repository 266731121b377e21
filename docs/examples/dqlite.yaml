# The demo of dqlite, from Debian's package go-dqlite. It reports errors with the status 200.
name: dqlite
cluster:
  binary: dqlite-demo
  nodes: 3
  ports: [client, peer]
  start: in-order # nodes that start together may find the database locked, and exit
  command: >-
    --api {{.Addr "client"}} --db {{.Addr "peer"}} --dir {{.Data}}
    {{if .Joins}}--join {{.First.Addr "peer"}}{{end}}
client:
  read: {http: "GET /{{.Key}}", absent: /no rows in result set/}
  write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: done}
  fail: /database is locked/
workload: {rate: 60/s, duration: 30s}
nemesis:
  - {at: 5s, for: 8s, partition: [n1, rest]}
  - {at: 20s, for: 1s, kill: all}
