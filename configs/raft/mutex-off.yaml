# The control of mutex-two-holders: the same kills without the defect. A client that held a lock
# before the kills still holds it afterwards, and no other client gets it before it is released.
name: mutex-off
description: Locks have one holder at a time, even if all nodes are killed at once.
cluster:
  nodes: 5
  system: raft-kv
  options:
    reads: read-index
    election-timeout: 1s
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
  verdict: valid
