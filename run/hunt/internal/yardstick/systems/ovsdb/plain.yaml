name: ovsdb
cluster:
  runtime: process
  binary: ./image/node.sh
  ports: [client, peer]
  env: {COMPACT: "0"}
  files:
    kv.ovsschema: >-
      {"name":"kv","version":"1.0.0","tables":{"tick":{"columns":{"n":{"type":"integer"} } },
      "kv":{"columns":{"k":{"type":"string"},"v":{"type":"string"} },"indexes":[["k"]]} } }
  command: >-
    {{.Host}} {{.Port "client"}} tcp:{{.Addr "peer"}} {{if not .Bootstraps}}{{list .Peers "tcp:{peer}" " "}}{{end}}
  leader: ./image/ctl.sh leader
  members:
    remove: ./image/ctl.sh kick tcp:{{.Member.Addr "peer"}}
    list: ./image/ctl.sh list
vary: {cluster.env.COMPACT: ["0", "3"]}
timeouts: {election: 1s}
client: {exec: python3 -S client.py, operations: [read, write, cas, delete]}
