# The leader is cut off six times. The variants differ in how often nodes take a snapshot.
# The bug needs a tick between two parts of a snapshot. Small parts stand for a large snapshot.
name: pysyncobj-snapshot
description: >-
  In PySyncObj 0.3.11, partitions alone lose writes. A deposed leader raises its commit index when
  the first part of a snapshot arrives, and acknowledges entries that the others never had. The
  control takes no snapshots.
source: https://github.com/bakwc/PySyncObj/blob/0.3.11/pysyncobj/syncobj.py
cluster:
  runtime: docker
  build: ./image
  name: PySyncObj
  version: 0.3.11
  nodes: 3
  ports: {client: 8000, peer: 4321}
  command: --http {{.Addr "client"}} --raft {{.Addr "peer"}} --peers {{list .Peers "{peer}"}} --part 8 --compact 20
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
workload: {name: append, clients: 30, rate: 150/s, keys: 5, duration: 3m, timeout: 6s, stop: after-faults}
nemesis:
  - at: 1s
    times: 6
    sequence:
      - {partition: [leader, rest], meanwhile: [{until: leader changed, within: 10s}, {wait: 1s}]}
      - {until: recovered, within: 15s}
variants:
  anomaly:
    expect:
      verdict: invalid
      allow: [lost-write, stale-read, dirty-read, reordered, diverged, non-linearizable]
  control:
    cluster:
      command: >-
        --http {{.Addr "client"}} --raft {{.Addr "peer"}} --peers {{list .Peers "{peer}"}} --part 8 --compact 1000000
