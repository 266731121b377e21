name: hashicorp-raft
cluster:
  runtime: process
  binary: ./kv-1.1.0
  nodes: 4
  env: {VOTERS: "3", READS: verify}
  ports: [client, peer]
  command: >-
    --id {{.Node}} --dir {{.Data}} --client {{.Addr "client"}} --peer {{.Addr "peer"}}
    --nodes {{list .Nodes "{name}={peer}"}}
  leader: {http: GET /leader}
client:
  read: {http: "GET /kv/{{.Key}}", absent: ""}
  write: {http: "PUT /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  append: {http: "POST /kv/{{.Key}}", body: "{{.Value}}", ok: done}
  fail: [/node is not the leader/, /leadership transfer in progress/]
