# A follower forwards a write, but hears no answer. The variants cut opposite directions.
name: ovsdb-twice
description: >-
  A follower of ovsdb-server 3.1.0 executes a transaction again when the answer of the leader is
  late, although the client's connection is unbroken. In the control, the cut delays the request
  instead of its answer.
source: https://github.com/openvswitch/ovs/blob/v3.1.0/ovsdb/trigger.c
cluster:
  runtime: docker
  build: ./image
  name: ovsdb-server
  version: 3.1.0
  nodes: 3
  ports: {client: 6641, peer: 6643}
  env: {COMPACT: "0"}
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
workload: {name: register, clients: 3, rate: 20/s, keys: 1, mix: {read: 1, write: 1}, duration: 10m, timeout: 10s,
  stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 3
        sequence:
          - {until: recovered, within: 30s}
          - load: 0/s # the leader refuses a transaction if another one comes between
            meanwhile:
              - {wait: 300ms}
              - one-way: {from: rest, to: n3}
                name: cut
                at-once: true
                meanwhile:
                  - {ask: {f: write, key: x, at: n3, name: old, background: true}}
                  - {wait: 700ms}
                  - {ask: {f: read, key: x, at: n1}}
                  - {ask: {f: write, key: x, at: n1}}
                  - {ask: {f: read, key: x, at: n1}}
                  - {wait: 1s}
                  - {end: cut}
                  - {until: answered old, within: 15s} # n3 sends the write again
                  - {ask: {f: read, key: x, at: n1}}
    expect: {verdict: invalid, anomalies: [duplicate-apply], allow: [stale-read, non-linearizable]}
  control:
    nemesis:
      - at: 1s
        times: 3
        sequence:
          - {until: recovered, within: 30s}
          - load: 0/s
            meanwhile:
              - {wait: 300ms}
              - one-way: {from: n3, to: rest}
                name: cut
                at-once: true
                meanwhile:
                  - {ask: {f: write, key: x, at: n3, name: old, background: true}}
                  - {wait: 700ms}
                  - {ask: {f: read, key: x, at: n1}}
                  - {ask: {f: write, key: x, at: n1}}
                  - {ask: {f: read, key: x, at: n1}}
                  - {wait: 1s}
                  - {end: cut}
                  - {until: answered old, within: 15s}
                  - {ask: {f: read, key: x, at: n1}}
