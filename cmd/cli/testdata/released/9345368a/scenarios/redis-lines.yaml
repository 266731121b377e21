# One Redis through its inline commands. With --appendonly no, the kill loses writes.
name: redis-lines
cluster:
  binary: sh # stands in for the database, which need not be installed
  nodes: 1
  ports: [client]
  command: --port {{.Port "client"}} --dir {{.Data}} --appendonly yes --protected-mode no
  leader: {send: ROLE, more: "/^[*$]/", leads: /^master/}
client:
  read: {send: "GET {{.Key}}", more: /^\$\d/, value: "/^[0-9,]+$/", absent: $-1}
  append: {send: "APPEND {{.Key}} {{.Value}},", ok: /^:\d+/}
  fail: /^-LOADING/
workload: {name: append, clients: 4, rate: 100/s, duration: 5s}
nemesis:
  - {at: 2s, for: 1s, kill: leader}
