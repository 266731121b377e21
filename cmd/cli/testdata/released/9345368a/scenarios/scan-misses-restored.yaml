# All nodes restart from their snapshots. They have the rows, and their states agree, but scans do
# not find them.
name: scan-misses-restored
description: After a restart, scans miss the rows that came from a snapshot.
cluster:
  nodes: 3
  system: raft-kv
  options: {election-timeout: 300ms, snapshot-entries: 20, defects: [scan-misses-restored]}
workload: {name: scan, clients: 6, rate: 200/s, duration: 3s, mix: {scan: 2, insert: 4, delete: 1}}
nemesis:
  - {at: 2s, for: 300ms, kill: all}
expect: {verdict: invalid, anomalies: [lost-write], allow: [stale-read]}
