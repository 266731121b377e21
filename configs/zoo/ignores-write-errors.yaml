# One write to the log of each node fails. A correct node exits, and starts again with what its disk has.
# With the defect it goes on, and its log has a hole when it restarts.
name: ignores-write-errors
description: Nodes that ignore a failed write to their log cannot start again.
cluster:
  nodes: 3
  system: raft-kv
  options:
    reads: read-index
    defects: [ignores-write-errors]
workload:
  name: append
  clients: 5
  rate: 100/s
  keys: 10
  duration: 4m # maximum
  stop: after-faults
  timeout: 500ms
  mix: {read: 1, append: 1}
nemesis:
  - at: 500ms
    sequence:
      - {until: written, within: 1m}
      - {disk-error: {at: all, call: write}}
      - {until: written, within: 1m}
      - {restart: all}
      - {until: written, within: 1m}
require:
  ok-rate: 5/s
expect:
  verdict: invalid
  anomalies: [crashed-node]
