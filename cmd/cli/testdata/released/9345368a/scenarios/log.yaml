# Each send gets an offset. These nodes acknowledge before they write, and all are killed at once.
# The next sends get offsets that other values had before.
name: log
description: A log that loses acknowledged records gives their offsets to other values.
cluster:
  nodes: 3
  system: raft-kv
  options: {election-timeout: 1s}
workload:
  name: log
  clients: 6
  rate: 200/s
  keys: 2
  duration: 1m # maximum
  stop: after-faults
nemesis:
  - at: 1500ms
    sequence:
      - {kill: all, for: 200ms}
      - {until: written, within: 20s}
      - {wait: 2s}
variants:
  anomaly:
    cluster: {options: {defects: [ack-before-fsync]}}
    expect: {verdict: invalid, anomalies: [offset-conflict], allow: [lost-write, out-of-order, skipped-record]}
  control: {}
