name: pysyncobj
cluster:
  runtime: process
  binary: ./image/server.py
  ports: [client, peer]
  command: --http {{.Addr "client"}} --raft {{.Addr "peer"}} --peers {{list .Peers "{peer}"}} --compact 200
  leader: {http: GET /status, value: .leader}
client:
  read: {http: POST /, body: '{"f":"read","key":"{{.Key}}"}', value: .value, absent: .value == null}
  write: {http: POST /, body: '{"f":"write","key":"{{.Key}}","value":{{.Value}}}', ok: .value == null}
  append: {http: POST /, body: '{"f":"append","key":"{{.Key}}","value":{{.Value}}}', ok: .value == null}
  cas:
    http: POST /
    body: '{"f":"cas","key":"{{.Key}}","old":{{.From}},"value":{{.Value}}}'
    mismatch: .mismatch == true
    ok: .value == null
