# A node that restarts from a snapshot has no changes from before it. It must refuse a watch that
# begins there. This one returns the later changes, so the consumer misses some without an error.
name: watch-hides-gap
description: After a restart, a watch from an old revision skips changes.
cluster:
  nodes: 3
  system: raft-kv
  options: {election-timeout: 300ms, snapshot-entries: 20, defects: [watch-hides-gap]}
workload:
  name: watch
  clients: 6
  rate: 200/s
  keys: 2
  duration: 1m # maximum
  stop: after-faults
nemesis:
  - at: 1500ms
    sequence:
      - {kill: followers, for: 300ms}
      - {until: written, within: 20s}
      - {wait: 2s}
expect: {verdict: invalid, anomalies: [skipped-record]}
