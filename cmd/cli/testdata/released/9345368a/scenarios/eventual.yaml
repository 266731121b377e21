# A leader that is cut off answers reads from its own state, so a counter may be stale. Only the final
# reads must have every acknowledged add. Nodes that acknowledge before they write lose some in a kill.
name: eventual
description: Counters may be stale, but must have every acknowledged add at the end.
cluster:
  nodes: 3
  system: raft-kv
  options: {reads: local, check-quorum: false, election-timeout: 500ms}
workload: {name: counter, clients: 9, rate: 200/s, keys: 2, timeout: 300ms, duration: 4s}
nemesis:
  - {at: 500ms, for: 2s, partition: [[leader], rest]}
  - {at: 3500ms, for: 500ms, kill: all}
checks: [eventual]
variants:
  anomaly:
    cluster: {options: {defects: [ack-before-fsync]}}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control: {}
