# The leader is cut off, and goes on answering reads from its own state. These reads are stale, which
# ZooKeeper's promise allows as long as each client stays at its node. In the variant anomaly, clients
# take their writes to the new leader, and still read at the old one.
name: ordered-sequential
description: Stale reads are allowed, but a client's reads must not go back.
cluster:
  nodes: 3
  system: raft-kv
  options: {reads: local, check-quorum: false, election-timeout: 300ms, control: true}
workload:
  name: register
  clients: 6
  rate: 200/s
  keys: 2
  timeout: 500ms
  duration: 1m # maximum
  stop: after-faults
nemesis:
  - at: 300ms
    sequence:
      - transfer: n1
      - partition: [[n1], rest]
        meanwhile: [{until: written, within: 20s}, {wait: 1500ms}]
checks: [ordered-sequential, final-reads]
variants:
  anomaly:
    workload: {reads-at: n1, retry: same-identity}
    expect: {verdict: invalid, anomalies: [read-your-writes], allow: [monotonic-reads]}
  control: {}
