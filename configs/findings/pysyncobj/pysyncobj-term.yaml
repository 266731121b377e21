# The leader is cut off five times. The variants differ in a restart of the other nodes.
name: pysyncobj-term
description: >-
  PySyncObj 0.3.11 does not save its term and its vote. So restarted nodes obey a deposed leader,
  which overwrites what they had committed. The control has the partition, but no kill.
source: https://github.com/bakwc/PySyncObj/issues/201
cluster:
  runtime: docker
  build: ./image
  name: PySyncObj
  version: 0.3.11
  nodes: 3
  ports: {client: 8000, peer: 4321}
  command: --http {{.Addr "client"}} --raft {{.Addr "peer"}} --peers {{list .Peers "{peer}"}}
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
workload: {name: append, clients: 15, rate: 50/s, keys: 2, duration: 4m, timeout: 2s, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 5
        sequence:
          # Without load, the old leader keeps the longer log. Otherwise the others may fail an
          # assertion before a read shows the loss.
          - load: 0/s
            meanwhile:
              - {wait: 500ms}
              - partition: [leader, rest]
                name: old
                meanwhile:
                  - ask: {f: append, key: x, at: nodes of old, background: true}
                  - ask: {f: append, key: x, at: nodes of old, background: true}
                  - ask: {f: append, key: x, at: nodes of old, background: true}
                  - {until: leader changed, within: 10s}
                  - ask: {f: append, key: x, at: leader}
                  - {kill: [leader, one-follower], meanwhile: [{end: old}, {wait: 1s}]}
          - {wait: 3s}
          - {until: recovered, within: 20s}
    expect:
      verdict: invalid
      anomalies: [lost-write]
      allow: [stale-read, dirty-read, reordered, diverged, non-linearizable]
  control:
    nemesis:
      - at: 1s
        times: 5
        sequence:
          - load: 0/s
            meanwhile:
              - {wait: 500ms}
              - partition: [leader, rest]
                name: old
                meanwhile:
                  - ask: {f: append, key: x, at: nodes of old, background: true}
                  - ask: {f: append, key: x, at: nodes of old, background: true}
                  - ask: {f: append, key: x, at: nodes of old, background: true}
                  - {until: leader changed, within: 10s}
                  - ask: {f: append, key: x, at: leader}
                  - {wait: 1s}
          - {wait: 3s}
          - {until: recovered, within: 20s}
