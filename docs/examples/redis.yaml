# One Redis, with a compare-and-set of several commands. With --appendonly no, the kill loses writes.
name: redis
cluster:
  binary: redis-server
  nodes: 1
  ports: [client]
  command: --port {{.Port "client"}} --dir {{.Data}} --appendonly yes --protected-mode no
  leader: {resp: ROLE, leads: ".[0] == master"}
client:
  hello: [HELLO 3]
  read: {resp: "GET {{.Key}}"}
  write: {resp: "SET {{.Key}} {{.Value}}", ok: OK}
  cas:
    - {resp: "WATCH {{.Key}}"}
    - {resp: "GET {{.Key}}", absent: nil}
    - {resp: MULTI}
    - {resp: "SET {{.Key}} {{.Value}}", ok: QUEUED}
    - {resp: EXEC, ok: ".[0] == OK", mismatch: nil}
  fail: -LOADING
workload: {clients: 4, rate: 100/s, duration: 5s}
nemesis:
  - {at: 2s, for: 1s, kill: leader}
