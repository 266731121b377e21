# Data that a majority has acknowledged must survive. These nodes acknowledge a lock before they
# write it to disk. When all nodes are killed at once they forget the holder, and another client
# acquires the same lock.
name: mutex-two-holders
description: Locks on nodes that acknowledge before they write have two holders after all nodes are killed at once.
cluster:
  nodes: 5
  system: raft-kv
  options:
    reads: read-index
    election-timeout: 1s # so that no node is elected, and writes to disk, while the others are being killed
    defects: [ack-before-fsync]
workload:
  name: mutex
  clients: 10
  rate: 200/s
  keys: 30 # more than the clients, whose unanswered releases could each explain one free lock
  duration: 2m # maximum
  stop: after-faults
  timeout: 300ms
  mix: {acquire: 2, release: 1} # held most of the time
  retry: same-identity # clients find the new leader
nemesis:
  - at: 0s
    sequence:
      - {until: written, within: 20s}
      - {wait: 1s} # clients take most locks
      - {kill: all, for: 500ms}
      - {until: written, within: 20s}
      - {wait: 1s} # clients try every lock many times
require:
  ok-rate: 5/s # most attempts find the lock held
expect:
  verdict: invalid
  anomalies: [split-brain]
