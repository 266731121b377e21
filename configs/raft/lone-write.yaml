# The leader gets a write within milliseconds of being cut off. With the defect it takes itself for a
# majority, and the next leader lacks the write. The control is lone-write-off.
name: lone-write
description: A leader that acts alone right after a cut loses an acknowledged write.
cluster:
  nodes: 3
  system: raft-kv
  options:
    reads: read-index
    defects: [half-is-majority]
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
  verdict: invalid
  anomalies: [lost-write]
  allow: [fractured, stale-read, reordered] # each side keeps what it considers committed
