name: ovsdb-twice
description: >-
  A follower of ovsdb-server 3.1.0 executes a transaction again when the answer of the leader is
  late, although the client's connection is unbroken. That is rare, so there are many cuts. The control
  has no fault.
source: https://github.com/openvswitch/ovs/blob/v3.1.0/ovsdb/trigger.c
cluster:
  runtime: process
  binary: ./image/node.sh
  nodes: 3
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
timeouts: {election: 1s}
client: {exec: python3 -S client.py, operations: [read, write, cas, delete]}
workload: {name: register, rate: 100/s, keys: 1, mix: {read: 1, write: 1}, duration: 10m, timeout: 10s, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 25
        sequence:
          - {one-way: {from: leader, to: one-follower}, for: 1800ms}
          - {until: recovered, within: 15s}
    expect: {verdict: invalid, allow: [duplicate-apply, stale-read, non-linearizable]}
  control:
    nemesis: [{at: 1s, sequence: [{wait: 20s}]}]
