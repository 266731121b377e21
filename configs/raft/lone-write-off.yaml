# The control for lone-write: the same write reaches a leader that waits for a majority.
name: lone-write-off
description: A leader acknowledges no write right after it is cut off.
cluster:
  nodes: 3
  system: raft-kv
  options:
    reads: read-index
workload:
  name: append
  clients: 3
  rate: 30/s
  keys: 3
  duration: 10m # maximum
  stop: after-faults
  timeout: 1s
  mix: {read: 1, append: 1}
nemesis:
  - at: 500ms
    sequence:
      - {until: written, within: 1m}
      - partition: [leader, rest]
        name: alone
        at-once: true
        meanwhile:
          - ask: {f: append, key: alone, at: nodes of alone}
          - kill: nodes of alone
            meanwhile:
              - {until: leader changed, within: 1m}
              - {until: written, within: 1m}
              - ask: {f: read, key: alone, at: leader}
      - {until: written, within: 1m}
require:
  ok-rate: 1/s
expect:
  verdict: valid
