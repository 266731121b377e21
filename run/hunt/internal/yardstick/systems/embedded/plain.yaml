name: embedded
cluster:
  runtime: process
  binary: ./kv
  env: {STORE: buntdb}
  nodes: 1
  ports: [client]
  command: '{{.Data}} {{.Addr "client"}}'
client:
  read: {http: "GET /kv/{{.Key}}", absent: '200 and ""'}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: 200}
