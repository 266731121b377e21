# A server joins while it is cut off. The variants differ in a periodic compaction.
name: ovsdb-compact
description: >-
  ovsdb-server 3.1.0 has a segmentation fault if it gets the command ovsdb-server/compact while it
  still joins its cluster. The control never sends that command.
source: https://github.com/openvswitch/ovs/blob/v3.1.0/ovsdb/ovsdb-server.c
cluster:
  runtime: docker
  build: ./image
  name: ovsdb-server
  version: 3.1.0
  nodes: 3
  spares: 1
  ports: {client: 6641, peer: 6643}
  env: {COMPACT: "3"}
  files:
    kv.ovsschema: >-
      {"name":"kv","version":"1.0.0","tables":{"tick":{"columns":{"n":{"type":"integer"} } },
      "kv":{"columns":{"k":{"type":"string"},"v":{"type":"string"} },"indexes":[["k"]]} } }
  command: >-
    {{.Host}} {{.Port "client"}} tcp:{{.Addr "peer"}} {{if not .Bootstraps}}{{list .Peers "tcp:{peer}" " "}}{{end}}
  leader: sh /ctl.sh leader
  members:
    remove: sh /ctl.sh kick tcp:{{.Member.Addr "peer"}}
    list: sh /ctl.sh list
    async: true
timeouts: {election: 1s}
client: {exec: python3 -S client.py, operations: [read, write, cas, delete]}
workload: {name: register, clients: 4, rate: 20/s, duration: 2m, stop: after-faults}
nemesis:
  - {at: 1s, sequence: [{partition: [n4, rest], meanwhile: [{add: n4}]}]}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {env: {COMPACT: "0"}}
